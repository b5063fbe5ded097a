// Package words provides the short texts of web pages and commands in English and Chinese. This
// package is not a stable API.
//
// The texts are stored in files named NAME.words, next to the code that embeds them:
//
//	# A comment.
//	play.waiting 5f0c11d2a9e3
//	  en: {n} {n|message is|messages are} on the way. A long text
//	    continues on lines that are indented further.
//	  zh: {n} 条消息正在路上。
//
// {n} is a placeholder for the value named n. {n|one|many} expands to "one" if n is 1, and to
// "many" otherwise. The hexadecimal stamp after the key identifies the version of the English text
// that was translated. The command main/lab/translate writes the stamps.
//
// Go code formats a text with [Catalog.Say]. A web page includes the scripts [Program] and
// [Catalog.Script], and calls the JavaScript function say.
package words
