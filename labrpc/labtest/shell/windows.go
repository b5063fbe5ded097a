package shell

import (
	"regexp"
	"strings"
)

// This file quotes words for the three shells that are common on Windows: cmd, PowerShell and Git
// Bash. Double quotes are the only quotes that cmd understands, but each of the shells still
// interprets some characters inside double quotes.

// unsafeInQuotes matches text that at least one of the shells changes between double quotes.
var unsafeInQuotes = regexp.MustCompile(strings.Join([]string{
	"[`\"“”„\n]",             // a backtick, any kind of double quote, or a newline
	`\$[\pL\d_({[?$^!#*@:-]`, // a substitution in bash or PowerShell, such as $HOME
	`%.*%`,                   // a variable in cmd, such as %PATH%
	`!.`,                     // a history expansion in bash, such as !1
	`\\([\\$]|$)`,            // a backslash that escapes a backslash, a $ or the closing quote
}, "|"))

// specialRun matches consecutive characters that may have a special meaning to a shell.
var specialRun = regexp.MustCompile(`[^\pL\p{Nd}+\-./:=_]+`)

// quoteWindows quotes text so that all three shells read it as one literal word. If that is
// impossible, as for text with a backtick, the result suits only PowerShell and bash.
func quoteWindows(text string) string {
	// PowerShell splits an unquoted -lab.seed=1 at the dot.
	wouldBeSplit := strings.HasPrefix(text, "-") && strings.ContainsAny(text, ".:")
	switch {
	case isBareWord(text) && !wouldBeSplit:
		return text
	case !unsafeInQuotes.MatchString(text):
		return `"` + text + `"`
	}
	return quoteSpecialRuns(text)
}

// quoteSpecialRuns quotes only the special characters of text, as in C:/Program" "Files/a"$"b. The
// quotes separate $, % and ! from the name that follows, which prevents their expansion. This form
// also works as the first word of a command. A fully quoted word does not, because PowerShell
// would treat it as a string expression.
//
// If text begins with a special character, or would still be expanded, the whole text is put in
// single quotes instead.
func quoteSpecialRuns(text string) string {
	for _, match := range specialRun.FindAllStringIndex(text, -1) {
		start, end := match[0], match[1]
		if start == 0 || unsafeInQuotes.MatchString(text[start:end]) {
			return quotePOSIX(text)
		}
	}
	return specialRun.ReplaceAllString(text, `"$0"`)
}
