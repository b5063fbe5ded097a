// Package shell quotes the commands that reports print, so that a user can paste them into a
// shell. On Windows it targets cmd, PowerShell and Git Bash, and elsewhere POSIX shells. This
// package is not a stable API.
package shell

import (
	"path/filepath"
	"runtime"
	"strings"
	"unicode"
)

// Quote quotes text, if necessary, so that a shell reads it as one literal word.
func Quote(text string) string {
	if runtime.GOOS == "windows" {
		return quoteWindows(text)
	}
	return quotePOSIX(text)
}

// quotePOSIX puts text in single quotes, unless it needs none.
func quotePOSIX(text string) string {
	if isBareWord(text) {
		return text
	}
	return "'" + strings.ReplaceAll(text, "'", `'\''`) + "'"
}

// Path quotes a file name. A name that begins with "-" gets the prefix "./", so that it is not
// mistaken for a flag. On Windows, backslashes become slashes, since bash treats them as escapes.
func Path(name string) string {
	if strings.HasPrefix(name, "-") {
		name = "./" + name
	}
	return Quote(filepath.ToSlash(name))
}

// Program quotes the path of an executable for use as the first word of a command.
func Program(path string) string {
	if runtime.GOOS != "windows" {
		return Path(path)
	}
	// Use an absolute path, because cmd reads ./lab as the command "." with the option /lab.
	if abs, err := filepath.Abs(path); err == nil {
		path = abs
	}
	return quoteSpecialRuns(filepath.ToSlash(path))
}

// Join quotes each word and joins the results into a command line.
func Join(words ...string) string {
	quoted := make([]string, len(words))
	for i, word := range words {
		quoted[i] = Quote(word)
	}
	return strings.Join(quoted, " ")
}

// isBareWord reports whether text needs no quotes. Text that begins with "=" needs quotes, because
// zsh expands a word such as =ls to /bin/ls.
func isBareWord(text string) bool {
	return text != "" && text[0] != '=' && !strings.ContainsFunc(text, isSpecial)
}

// isSpecial reports whether r may have a special meaning to a shell.
func isSpecial(r rune) bool {
	return !unicode.IsLetter(r) && !unicode.IsDigit(r) && !strings.ContainsRune("+-./:=_", r)
}
