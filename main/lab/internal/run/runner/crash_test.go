package runner

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// Code under test prints a lot, and the reason of its death must not drown in that.
func TestLastWords(t *testing.T) {
	chatter := strings.Repeat("server 1 votes\n", 1000)
	require.Equal(t, "no leader", crashExcerpt("no leader\n").String())
	text := crashExcerpt(chatter + "impossible term\n").String()
	require.Regexp(t, `^impossible term\nBefore that it wrote:\nserver 1 votes\n`, text)
	require.Equal(t, 11, strings.Count(text, "\n"))
	text = crashExcerpt(chatter + "panic: index out of range\n\ngoroutine 7:\n" + chatter).String()
	require.Regexp(t, `^panic: index out of range\n\ngoroutine 7:\nserver 1 votes\n`, text)
	require.Regexp(t, `\n… 943 more lines$`, text)
}
