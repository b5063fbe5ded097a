package main

import (
	"fmt"
	"go/token"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// A block is a range of statements in a coverage profile.
type block struct {
	from, to   [2]int // a line and a column
	statements int
	executed   bool
}

func (b block) has(p token.Position) bool {
	at := []int{p.Line, p.Column}
	return slices.Compare(b.from[:], at) <= 0 && slices.Compare(at, b.to[:]) < 0
}

// readProfile returns the blocks of a coverage profile, by file.
func readProfile(t *testing.T, profile string) map[string][]block {
	text, err := os.ReadFile(profile)
	require.NoError(t, err)
	blocks := map[string][]block{}
	for _, line := range strings.Split(strings.TrimSpace(string(text)), "\n")[1:] {
		file, rest, _ := strings.Cut(strings.TrimPrefix(line, "6.824/"), ":")
		var b block
		var count int
		_, err := fmt.Sscanf(rest, "%d.%d,%d.%d %d %d", &b.from[0], &b.from[1], &b.to[0], &b.to[1],
			&b.statements, &count)
		require.NoError(t, err, line)
		b.executed = count > 0
		blocks[file] = append(blocks[file], b)
	}
	return blocks
}
