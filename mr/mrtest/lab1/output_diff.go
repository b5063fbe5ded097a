package lab1

import (
	"slices"
	"strings"

	"6.824/labrpc/labtest/contract"
)

// A mismatch is a line of the job's output that is wrong, duplicated or missing.
type mismatch struct {
	key  string
	file string // the file that contains the line; "" if the line is missing
	text contract.Message
}

// describeDiff summarizes how the output differs from the sorted lines want, as in
// `mr-out-9 has "A 1" instead of "A 10" (3 lines differ)`. It returns the zero Message if there is
// no difference.
func (o output) describeDiff(want []string) contract.Message {
	switch {
	case o.unreadableFile != "":
		return contract.Say("%s can't be read by its owner: permission denied", o.unreadableFile)
	case slices.Equal(o.lines, want):
		return contract.Message{}
	case len(o.files) == 0:
		return contract.Say("the workers' directory has no file %s", o.pattern)
	}

	mismatches := o.diff(want)
	if len(mismatches) == 1 {
		return mismatches[0].text
	}
	return contract.Say("%s (%d lines differ)", mismatches[0].text, len(mismatches))
}

// diff compares the output with the sorted lines want. It returns the unexpected lines first, and
// then the missing ones. An unexpected and a missing line with the same key are one mismatch.
func (o output) diff(want []string) []mismatch {
	var mismatches []mismatch
	missing := subtractSorted(want, o.lines)
	for _, line := range subtractSorted(o.lines, want) {
		m := mismatch{key: keyOf(line), file: o.fileOfLine[line]}
		expected := indexOfKey(missing, m.key)
		switch {
		case expected >= 0:
			m.text = contract.Say("%s has %.60q instead of %.60q", m.file, line, missing[expected])
			missing = slices.Delete(missing, expected, expected+1)
		case slices.Contains(want, line):
			m.text = contract.Say("%.60q is there once more, in %s", line, m.file)
		default:
			m.text = contract.Say("%s has the wrong line %.60q", m.file, line)
		}
		mismatches = append(mismatches, m)
	}

	for _, line := range missing {
		text := contract.Say("the line %.60q is missing", line)
		mismatches = append(mismatches, mismatch{key: keyOf(line), text: text})
	}
	return mismatches
}

// indexOfKey returns the index of the first line that begins with key and a space, or -1.
func indexOfKey(lines []string, key string) int {
	prefix := key + " "
	return slices.IndexFunc(lines, func(line string) bool {
		return strings.HasPrefix(line, prefix)
	})
}

// subtractSorted returns the multiset difference of two sorted slices. For example, [a a b] minus
// [a c] is [a b].
func subtractSorted(lines, remove []string) []string {
	var rest []string
	for _, line := range lines {
		for len(remove) > 0 && remove[0] < line {
			remove = remove[1:]
		}
		if len(remove) > 0 && remove[0] == line {
			remove = remove[1:]
		} else {
			rest = append(rest, line)
		}
	}
	return rest
}
