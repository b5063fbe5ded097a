package contract

import (
	"fmt"
	"strconv"
	"strings"
)

// Difference returns a line that shows where two values first differ, as [fmt.Sprint] prints them.
// It goes before a text that has both values, since a short report cuts such a text. It is empty
// if the values are equal, or short enough to be compared at a glance.
func Difference(got, want any) Message {
	const long = 40
	a := fmt.Sprint(got)
	b := fmt.Sprint(want)
	if a == b || max(len(a), len(b)) <= long {
		return Message{}
	}
	at := 0
	for at < min(len(a), len(b)) && a[at] == b[at] {
		at++
	}
	return Say("First difference (offset %d): %s instead of %s.\n", at, around(a, at),
		around(b, at))
}

// around quotes the part of a text around an offset, in whole characters.
func around(text string, at int) string {
	const before, after = 10, 12
	from := 0
	to := len(text)
	for i := range text {
		if i <= at-before {
			from = i
		} else if i >= at+after {
			to = i
			break
		}
	}
	part := text[from:to]
	if from > 0 {
		part = "…" + part
	}
	if to < len(text) {
		part += "…"
	}
	if strings.Contains(part, `"`) && strconv.CanBackquote(part) {
		return "`" + part + "`"
	}
	return strconv.Quote(part)
}
