package roster

import (
	"regexp"
	"slices"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"
)

// This file compares names and IDs loosely, since file names rarely keep their case, accents or
// punctuation.

// wordPattern matches one Chinese character, a run of other letters, or a run of digits.
var wordPattern = regexp.MustCompile(`\p{Han}|[^\P{L}\p{Han}]+|\pN+`)

// splitWords returns the words and numbers of text in lower case and without accents. For example,
// "José_lab2" yields "jose", "lab" and "2".
func splitWords(text string) []string {
	dropAccent := func(r rune) rune {
		if unicode.Is(unicode.Diacritic, r) && unicode.Is(unicode.Mn, r) {
			return -1
		}
		return r
	}
	decomposed := norm.NFKD.String(strings.ToLower(text))
	unaccented := norm.NFC.String(strings.Map(dropAccent, decomposed))
	return wordPattern.FindAllString(unaccented, -1)
}

// normalize reduces text to lower-case letters and digits: "O'Brien, José" becomes "obrienjose".
func normalize(text string) string { return strings.Join(splitWords(text), "") }

// normalizeID is like [normalize], but also removes leading zeros, which spreadsheets drop.
func normalizeID(id string) string { return strings.TrimLeft(normalize(id), "0") }

// nameRotations returns every rotation of the words of the student's name, in normalized form,
// since the family name may come first or last. "Doe, Jane" yields "doejane" and "janedoe".
func (s *student) nameRotations() []string {
	isSeparator := func(r rune) bool { return r == ',' || unicode.IsSpace(r) }
	words := strings.FieldsFunc(s.name, isSeparator)

	var rotations []string
	for i := range words {
		rotated := slices.Concat(words[i:], words[:i])
		rotations = append(rotations, normalize(strings.Join(rotated, "")))
	}
	return rotations
}

// isNamedIn reports whether text contains the student's full name.
func (s *student) isNamedIn(text string) bool {
	return phrasesIn(text).longestOf(s.nameRotations()) != ""
}

// A phraseSet holds every sequence of consecutive words of a text, concatenated and without
// leading zeros. For "li_wei_07" it holds "li", "liwei", "liwei07", "wei", "wei07" and "7".
type phraseSet map[string]bool

// phrasesIn returns the phrases of text.
func phrasesIn(text string) phraseSet {
	phrases := phraseSet{}
	words := splitWords(text)
	for start := range words {
		for end := start + 1; end <= len(words); end++ {
			phrase := strings.TrimLeft(strings.Join(words[start:end], ""), "0")
			if phrase != "" {
				phrases[phrase] = true
			}
		}
	}
	return phrases
}

// longestOf returns the longest of candidates that is in the set, or "" if none is.
func (p phraseSet) longestOf(candidates []string) string {
	longest := ""
	for _, candidate := range candidates {
		if p[candidate] && len(candidate) > len(longest) {
			longest = candidate
		}
	}
	return longest
}
