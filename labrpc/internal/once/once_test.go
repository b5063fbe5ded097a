package once

import (
	"strconv"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/internal/contendtest"
)

func TestOnlyTheFirstTextsAreNewAndOnlyOnce(t *testing.T) {
	var s Set
	for i := range Most + 2 {
		require.Equal(t, i < Most, s.First(strconv.Itoa(i)), i)
		require.False(t, s.First(strconv.Itoa(i)) || s.First("0"), i)
	}
}

func TestContendedTextIsNewOnce(t *testing.T) {
	var s Set
	var first [2]bool
	contendtest.Run(&s.mu, func() { first[0] = s.First("") }, func() { first[1] = s.First("") })
	require.NotEqual(t, first[0], first[1])
}
