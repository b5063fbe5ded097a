package contract

import (
	"fmt"
	"strconv"
	"strings"
)

// Difference returns a line that shows where two values, as printed by [fmt.Sprint], first differ:
//
//	First difference (offset 52): "…x 0 4 yx 0 6 y" instead of "…x 0 4 yx 0 5 y".
//
// In a failure's description, put this line before the complete values, because a report may cut
// off the end of a long description. The returned message is empty if the values are equal, or
// short enough to compare at a glance.
func Difference(got, want any) Message {
	const maxShortLength = 40
	gotText := fmt.Sprint(got)
	wantText := fmt.Sprint(want)
	if gotText == wantText || max(len(gotText), len(wantText)) <= maxShortLength {
		return Message{}
	}

	offset := 0
	for offset < min(len(gotText), len(wantText)) && gotText[offset] == wantText[offset] {
		offset++
	}
	return Say("First difference (offset %d): %s instead of %s.\n",
		offset, quoteAround(gotText, offset), quoteAround(wantText, offset))
}

// quoteAround returns a quoted excerpt of text around a byte offset. It does not split characters,
// and marks omitted text with an ellipsis.
func quoteAround(text string, offset int) string {
	const bytesBefore, bytesAfter = 10, 12
	start := 0
	end := len(text)
	for i := range text {
		if i <= offset-bytesBefore {
			start = i
		} else if i >= offset+bytesAfter {
			end = i
			break
		}
	}
	excerpt := text[start:end]
	if start > 0 {
		excerpt = "…" + excerpt
	}
	if end < len(text) {
		excerpt += "…"
	}
	if strings.Contains(excerpt, `"`) && strconv.CanBackquote(excerpt) {
		return "`" + excerpt + "`"
	}
	return strconv.Quote(excerpt)
}
