package tracediff

import (
	"slices"

	"6.824/labrpc/labtest/trace"
)

// A Row is one line of a side-by-side diff: an event of trace A, and the corresponding event of
// trace B. One of the two is nil if the other has no counterpart.
type Row struct{ A, B *trace.Event }

// The symbols that [Row.Mark] returns.
const (
	MarkEqual       = " "
	MarkTimeDiffers = "~"
	MarkDiffers     = "|"
	MarkOnlyInA     = "<"
	MarkOnlyInB     = ">"
)

// Mark returns the symbol to print between the row's two events.
func (r Row) Mark() string {
	switch {
	case r.B == nil:
		return MarkOnlyInA
	case r.A == nil:
		return MarkOnlyInB
	case !equalIgnoringTime(*r.A, *r.B):
		return MarkDiffers
	case r.A.At != r.B.At:
		return MarkTimeDiffers
	}
	return MarkEqual
}

// align pairs the events of a and b along their longest common subsequence (LCS). It ignores
// times, because one late event would otherwise make all following events differ.
func align(a, b []trace.Event) []Row {
	lcs := lcsLengths(a, b)

	var rows []Row
	i, j := 0, 0
	for i < len(a) && j < len(b) {
		// Two different events share a row if the LCS needs neither of them.
		neitherInLCS := lcs[i+1][j+1] == lcs[i][j]
		switch {
		case equalIgnoringTime(a[i], b[j]) || neitherInLCS:
			rows = append(rows, Row{A: &a[i], B: &b[j]})
			i++
			j++
		case lcs[i+1][j] >= lcs[i][j+1]:
			rows = append(rows, Row{A: &a[i]})
			i++
		default:
			rows = append(rows, Row{B: &b[j]})
			j++
		}
	}

	for ; i < len(a); i++ {
		rows = append(rows, Row{A: &a[i]})
	}
	for ; j < len(b); j++ {
		rows = append(rows, Row{B: &b[j]})
	}
	return rows
}

// lcsLengths returns a table whose entry [i][j] is the length of the longest common subsequence of
// a[i:] and b[j:].
func lcsLengths(a, b []trace.Event) [][]int {
	lcs := make([][]int, len(a)+1)
	for i := range lcs {
		lcs[i] = make([]int, len(b)+1)
	}

	for i, event := range slices.Backward(a) {
		for j := len(b) - 1; j >= 0; j-- {
			if equalIgnoringTime(event, b[j]) {
				lcs[i][j] = lcs[i+1][j+1] + 1
			} else {
				lcs[i][j] = max(lcs[i+1][j], lcs[i][j+1])
			}
		}
	}
	return lcs
}
