// Package words, for tools, has the short texts of pages and commands in English and Chinese.
//
// Texts are data. A file NAME.words lies beside the code that embeds it:
//
//	# A comment.
//	play.waiting 5f0c11d2a9e3
//	  en: {n} {n|message is|messages are} on the way. A long text
//	    continues on lines that are indented further.
//	  zh: {n} 条消息正在路上。
//
// {n} is a placeholder, and {n|one|many} depends on whether n is 1. The stamp after the key says
// which English text was translated; main/lab/translate writes it.
//
// Go calls [Catalog.Say]. A page has [Program] and [Catalog.Script], and calls say.
package words

import (
	"flag"
	"fmt"
	"os"
	"regexp"
	"strings"
)

// Language is a language of the texts. The zero value means that none was chosen: commands print
// English, and pages follow the browser.
type Language string

// The languages. Chinese is Simplified Chinese.
const (
	English Language = "en"
	Chinese Language = "zh"
)

// Variable is the environment variable that stands in for the flag -lang.
const Variable = "LAB_LANG"

var locale = regexp.MustCompile(`^(en|zh)([-_][a-z0-9]{2,8})*(\.[a-z0-9-]+)?$`)

// ParseLanguage returns the language of a tag or locale, such as zh, zh-CN or zh_CN.UTF-8.
func ParseLanguage(name string) (Language, error) {
	tag := strings.ToLower(strings.TrimSpace(name))
	if tag == "" {
		return "", nil
	}
	m := locale.FindStringSubmatch(tag)
	if m == nil {
		return "", fmt.Errorf("unknown language %q; known: en (English), zh (简体中文)", name)
	}
	return Language(m[1]), nil
}

// Flag adds -lang to a command. Once the flags are parsed, the result returns the language that
// the flag names, or else [Variable].
func Flag(f *flag.FlagSet) func() (Language, error) {
	given := f.String("lang", "", "explain in `LANGUAGE`: en or zh (default: $"+Variable+")")
	return func() (Language, error) {
		name, source := *given, "-lang"
		if name == "" {
			name = os.Getenv(Variable)
			source = Variable
		}
		lang, err := ParseLanguage(name)
		if err != nil {
			return "", fmt.Errorf("%s: %s: %w", f.Name(), source, err)
		}
		return lang, nil
	}
}
