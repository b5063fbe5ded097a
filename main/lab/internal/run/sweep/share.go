// Package sweep splits a run among independent processes, such as the tasks of a job array, and
// merges their results.
//
// Each process runs its [Share] of every scenario's seeds and writes a result [File]. [Merge] adds
// them up.
package sweep

import (
	"fmt"
	"strconv"
	"strings"
)

// Share is the I-th of N shares, counting from 1.
type Share struct {
	I int `json:"share"`
	N int `json:"of"`
}

func (s Share) String() string { return fmt.Sprintf("%d/%d", s.I, s.N) }

// ParseShare parses I/N.
func ParseShare(text string) (Share, error) {
	first, second, ok := strings.Cut(text, "/")
	i, err1 := strconv.Atoi(first)
	n, err2 := strconv.Atoi(second)
	switch {
	case !ok || err1 != nil || err2 != nil:
		return Share{}, fmt.Errorf("%q is not a share: 1/4 is the first of four, 4/4 the last",
			text)
	case n < 1 || i < 1 || i > n:
		return Share{},
			fmt.Errorf("invalid share %s: want I/N with 1 ≤ I ≤ N", text)
	}
	return Share{i, n}, nil
}

// Of returns the share's part of a range of seeds: the first seed and the number. The N parts
// cover the range without overlap, and their sizes differ by at most one. Which shares get the
// extra seed rotates with turn, so that the totals over many scenarios are even.
func (s Share) Of(first int64, seeds, turn int) (int64, int) {
	k := (s.I - 1 + turn) % s.N
	begin := cut(seeds, k, s.N)
	end := cut(seeds, k+1, s.N)
	return first + int64(begin), end - begin
}

// cut returns seeds*k/n without overflow.
func cut(seeds, k, n int) int { return seeds/n*k + seeds%n*k/n }
