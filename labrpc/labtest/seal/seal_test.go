package seal

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestOnlyTheNextSignedLineOpens(t *testing.T) {
	checker := NewChecker()
	suite := sequence{key: checker.lines.key}
	var signed []string
	for _, line := range []string{"first", "second\twith a tab", "third"} {
		signed = append(signed, line+"\t"+suite.signature(line))
		suite.next++
	}
	accepts := func(c *Checker, line string) bool {
		_, ok := c.Open(line)
		return ok
	}

	require.False(t, accepts(NewChecker(), signed[0]), "it is another process's")
	require.False(t, accepts(checker, "first"), "it is not signed")
	require.False(t, accepts(checker, strings.Replace(signed[0], "first", "best", 1)))
	require.True(t, accepts(checker, signed[0]))
	require.False(t, accepts(checker, signed[0]), "it is repeated")
	require.False(t, accepts(checker, signed[2]), "a line is left out")
	line, _ := checker.Open(signed[1])
	require.Equal(t, "second\twith a tab", line)
}
