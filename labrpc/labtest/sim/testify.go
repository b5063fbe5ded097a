package sim

import (
	"path"
	"regexp"
	"slices"
	"strings"
)

// testifyRow matches a row of testify's failure message, and captures its label and its text. The
// label is empty if the row continues the previous one.
var testifyRow = regexp.MustCompile(`(?m)^\t(?:([A-Za-z ]+):)? *\t(.*)$`)

// summarizeAssertion reduces testify's failure message to the error, the caller's own message, and
// the position of the assertion. It returns false if text is not from testify.
func summarizeAssertion(text string) (summary string, ok bool) {
	sections := map[string][]string{}
	label := ""
	for _, match := range testifyRow.FindAllStringSubmatch(text, -1) {
		if match[1] != "" {
			label = match[1]
		}
		if row := strings.TrimRight(match[2], " "); row != "" {
			sections[label] = append(sections[label], row)
		}
	}
	frames := sections["Error Trace"]
	if len(frames) == 0 || len(sections["Error"]) == 0 {
		return "", false
	}

	// A diff can be long, so it comes last, where a short report may cut it.
	problem := sections["Error"]
	var diff []string
	if i := slices.Index(problem, "Diff:"); i >= 0 {
		problem, diff = problem[:i], problem[i:]
	}
	position := []string{"(" + assertionPosition(frames) + ")"}
	return strings.Join(slices.Concat(problem, sections["Messages"], position, diff), "\n"), true
}

// assertionPosition returns the file and line of a failed assertion. The assertion may be in a
// helper, so its callers in the same package follow. frames is the stack, innermost call first.
func assertionPosition(frames []string) string {
	var positions []string
	for _, frame := range frames {
		frame = strings.TrimSpace(frame)
		if path.Dir(frame) == path.Dir(frames[0]) {
			positions = append(positions, path.Base(frame))
		}
	}
	return strings.Join(positions, ", called at ")
}
