package apps

import (
	"cmp"
	"fmt"
	"iter"
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"6.824/mr"
)

// wordCount counts the occurrences of each word. See [words] for what a word is.
var wordCount = mr.App{
	Map: func(t *mr.Task, _, contents string) {
		for word := range words(contents) {
			t.Emit(word, "1")
		}
	},
	Reduce:  func(_ *mr.Task, _ string, values iter.Seq[string]) string { return sum(values) },
	Combine: func(_ string, values iter.Seq[string]) string { return sum(values) },
	Pieces:  true, // no word spans lines
}

func sum(values iter.Seq[string]) string {
	n := 0
	for v := range values {
		if v == "1" {
			n++
			continue
		}
		i, err := strconv.Atoi(strings.TrimSpace(v))
		if err != nil { // a streaming reducer's input may come from anywhere
			panic(fmt.Sprintf("%.40q is not a count", v))
		}
		n += i
	}
	return strconv.Itoa(n)
}

// words iterates over the words of a text, which are its runs of letters, as in the course.
// Combining marks and invalid UTF-8 are not letters.
func words(s string) iter.Seq[string] {
	return func(yield func(string) bool) {
		start := -1
		for i := 0; i < len(s); {
			c := s[i]
			size, letter := 1, 'a' <= c|0x20 && c|0x20 <= 'z'
			if c >= utf8.RuneSelf {
				var r rune
				r, size = utf8.DecodeRuneInString(s[i:])
				letter = unicode.IsLetter(r)
			}
			switch {
			case letter && start < 0:
				start = i
			case !letter && start >= 0:
				if !yield(s[start:i]) {
					return
				}
				start = -1
			}
			i += size
		}
		if start >= 0 {
			yield(s[start:])
		}
	}
}

// indexer lists the files that contain each word: their number, and their names in order. See
// [listed].
var indexer = mr.App{
	Map: func(t *mr.Task, file, contents string) {
		file = listed(file)
		seen := map[string]bool{}
		for word := range words(contents) {
			if !seen[word] {
				seen[word] = true
				t.Emit(word, file)
			}
		}
	},
	Reduce: func(_ *mr.Task, _ string, values iter.Seq[string]) string {
		files := slices.SortedFunc(values, cmp.Compare[string])
		return fmt.Sprintf("%d %s", len(files), strings.Join(files, ","))
	},
}

// listed returns a file's name for a comma-separated list on one line: a name that would be
// ambiguous or break the line is quoted as in Go.
func listed(file string) string {
	if strings.ContainsAny(file, ",\n") || strings.HasPrefix(file, `"`) {
		return strconv.Quote(file)
	}
	return file
}
