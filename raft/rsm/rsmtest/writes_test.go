package rsmtest

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestWritesFindWhatHappenedTwice(t *testing.T) {
	for name, c := range map[string]struct {
		writes, reads []string // only the last read may be wrong
		twice         string
		unknown       bool
	}{
		"once":            {writes: []string{"1 ", "2 "}, reads: []string{"", "1 ", "1 2 "}},
		"twice":           {writes: []string{"1 ", "2 "}, reads: []string{"1 2 1 "}, twice: "1 "},
		"in a later read": {writes: []string{"1 "}, reads: []string{"1 ", "1 1 "}, twice: "1 "},
		"written twice":   {writes: []string{"1 ", "1 "}, reads: []string{"1 1 "}},
		"inside another":  {writes: []string{"1 ", "11 "}, reads: []string{"1 11 "}},
		"after a put":     {writes: []string{"1 ", "2 "}, reads: []string{"1 ", "2 1 ", "1 "}},
		"no common end":   {writes: []string{"a", "aa"}, reads: []string{"aaa"}, unknown: true},
	} {
		t.Run(name, func(t *testing.T) {
			var ws Writes
			for _, text := range c.writes {
				ws.Begin("k", text)(Answer{Server: "by " + text})
			}
			for i, value := range c.reads {
				text, by, known := ws.twice("k", value)
				require.Equal(t, !c.unknown, known)
				if i < len(c.reads)-1 || c.twice == "" {
					require.Empty(t, text)
					continue
				}
				require.Equal(t, c.twice, text)
				require.Equal(t, "by "+text, by.Server)
			}
		})
	}
}
