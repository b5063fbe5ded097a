// Package shell, for tools, quotes the commands that reports print, so that they can be pasted
// into the shells of this system: POSIX shells, or on Windows cmd, PowerShell and Git Bash.
package shell

import (
	"path/filepath"
	"runtime"
	"strings"
	"unicode"
)

// Quote returns text as one word of a shell. Text that needs no quotes gets none.
func Quote(text string) string {
	if runtime.GOOS == "windows" {
		return quoteWindows(text)
	}
	return quotePOSIX(text)
}

func quotePOSIX(text string) string {
	if plain(text) {
		return text
	}
	return "'" + strings.ReplaceAll(text, "'", `'\''`) + "'"
}

// Path is [Quote] for a file name. It also keeps a command from taking the name for a flag. On
// Windows it writes slashes, which bash does not take for escapes.
func Path(name string) string {
	if strings.HasPrefix(name, "-") {
		name = "./" + name
	}
	return Quote(filepath.ToSlash(name))
}

// Program is [Path] for the first word of a command.
func Program(path string) string {
	if runtime.GOOS != "windows" {
		return Path(path)
	}
	if abs, err := filepath.Abs(path); err == nil { // cmd takes ./lab for "." with an option
		path = abs
	}
	return quoteWithin(filepath.ToSlash(path))
}

// Join returns the command line with these words.
func Join(words ...string) string {
	quoted := make([]string, len(words))
	for i, word := range words {
		quoted[i] = Quote(word)
	}
	return strings.Join(quoted, " ")
}

// plain reports whether text is a word without quotes. zsh replaces =name with the path of that
// command.
func plain(text string) bool {
	return text != "" && text[0] != '=' && !strings.ContainsFunc(text, special)
}

func special(r rune) bool {
	return !unicode.IsLetter(r) && !unicode.IsDigit(r) && !strings.ContainsRune("+-./:=_", r)
}
