// Package shell quotes the commands that reports print, so that they can be pasted.
//
// The quoting is that of POSIX shells, which Git Bash provides on Windows. PowerShell reads it in
// the same way, unless a word contains an apostrophe.
package shell

import (
	"strings"
	"unicode"
)

// Quote returns text as one word of a shell. Text that needs no quotes gets none.
func Quote(text string) string {
	// zsh replaces =name with the path of that command.
	if text != "" && text[0] != '=' && !strings.ContainsFunc(text, special) {
		return text
	}
	return "'" + strings.ReplaceAll(text, "'", `'\''`) + "'"
}

// Path is [Quote] for a file name. It also keeps a command from taking the name for a flag.
func Path(name string) string {
	if strings.HasPrefix(name, "-") {
		name = "./" + name
	}
	return Quote(name)
}

// Join returns the command line with these words.
func Join(words ...string) string {
	quoted := make([]string, len(words))
	for i, word := range words {
		quoted[i] = Quote(word)
	}
	return strings.Join(quoted, " ")
}

func special(r rune) bool {
	return !unicode.IsLetter(r) && !unicode.IsDigit(r) && !strings.ContainsRune("+-./:=_", r)
}
