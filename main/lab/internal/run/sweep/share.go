// Package sweep splits a run among independent processes, such as the tasks of a job array, and
// merges their results.
//
// Each process runs its [Share] of every scenario's seeds, and writes a result [File]. [Merge]
// then combines these files.
package sweep

import (
	"fmt"
	"strconv"
	"strings"
)

// A Share is one of several equal portions of a run.
type Share struct {
	Index int `json:"share"` // position of this share, counting from 1
	Count int `json:"of"`    // total number of shares
}

// String formats the share as in "2/4".
func (s Share) String() string { return fmt.Sprintf("%d/%d", s.Index, s.Count) }

// ParseShare parses a text such as "2/4", which means the second of four shares.
func ParseShare(text string) (Share, error) {
	indexText, countText, ok := strings.Cut(text, "/")
	index, indexErr := strconv.Atoi(indexText)
	count, countErr := strconv.Atoi(countText)
	if !ok || indexErr != nil || countErr != nil {
		return Share{}, fmt.Errorf(
			"%q is not a share: 1/4 is the first of four, 4/4 the last", text)
	}
	if index < 1 || index > count {
		return Share{}, fmt.Errorf("invalid share %s: want I/N with 1 ≤ I ≤ N", text)
	}
	return Share{Index: index, Count: count}, nil
}

// Portion divides the seeds in [first, first+total) among the shares, and returns this share's
// range. The portions of all shares cover the range without overlap, and their sizes differ by at
// most one.
//
// The rotation shifts which share gets which portion. With a different rotation for each scenario,
// the larger portions are spread evenly.
func (s Share) Portion(first int64, total, rotation int) (start int64, count int) {
	portion := (s.Index - 1 + rotation) % s.Count
	begin := mulDiv(total, portion, s.Count)
	end := mulDiv(total, portion+1, s.Count)
	return first + int64(begin), end - begin
}

// mulDiv returns x*k/n without computing x*k, which may overflow.
func mulDiv(x, k, n int) int { return (x/n)*k + (x%n)*k/n }
