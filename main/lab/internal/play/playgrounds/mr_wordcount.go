//go:build !part || part_mr

package playgrounds

import (
	"cmp"
	"fmt"
	"iter"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"6.824/mr"
)

// wordCountApp counts the words in the inputs that [splitInput] produces.
var wordCountApp = mr.App{
	Map: func(task *mr.Task, _, input string) {
		for word := range strings.FieldsSeq(input) {
			task.Emit(word, "1")
			task.Count("words", 1)
		}
	},
	Reduce: func(_ *mr.Task, _ string, values iter.Seq[string]) string {
		return strconv.Itoa(len(slices.Collect(values)))
	},
}

// splitInput divides the words of text evenly into inputs for the map tasks. Within each input,
// the words are separated by spaces.
func splitInput(text string) []string {
	const maxMapTasks = 6
	words := splitWords(text)
	inputs := make([]string, min(maxMapTasks, len(words)))
	for i := range inputs {
		start := i * len(words) / len(inputs)
		end := (i + 1) * len(words) / len(inputs)
		inputs[i] = strings.Join(words[start:end], " ")
	}
	return inputs
}

// splitWords returns the words of text in lower case. A word is a sequence of letters and digits,
// or a single Chinese character. For example, "Hi, 世界!" has the words "hi", "世" and "界".
func splitWords(text string) []string {
	var spaced strings.Builder
	for _, r := range strings.ToLower(text) {
		switch {
		case unicode.Is(unicode.Han, r):
			fmt.Fprintf(&spaced, " %c ", r)
		case unicode.In(r, unicode.Letter, unicode.Digit, unicode.Mark):
			spaced.WriteRune(r)
		default:
			spaced.WriteByte(' ')
		}
	}
	return strings.Fields(spaced.String())
}

// A wordCount is a word and its number of occurrences.
type wordCount struct {
	word  string
	count int
}

// parseCounts parses output lines such as "the 5", and sorts them by descending count.
func parseCounts(output []string) []wordCount {
	var counts []wordCount
	for _, line := range output {
		word, number, _ := strings.Cut(line, " ")
		count, _ := strconv.Atoi(number) // the test suite has already validated the output
		counts = append(counts, wordCount{word: word, count: count})
	}
	slices.SortStableFunc(counts,
		func(a, b wordCount) int { return cmp.Compare(b.count, a.count) })
	return counts
}

// lookUpCount returns the count of word in the sorted output lines, or "" if word is not in them.
func lookUpCount(output []string, word string) string {
	prefix := word + " "
	i, _ := slices.BinarySearch(output, prefix)
	if i == len(output) || !strings.HasPrefix(output[i], prefix) {
		return ""
	}
	return output[i][len(prefix):]
}
