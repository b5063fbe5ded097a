package flow

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// The sender goes on with the first byte that a reply shows to be missing, without a timeout.
func TestSenderResumesWhereAReplySays(t *testing.T) {
	at := func(offset int) Position { return Position{Index: 1, Offset: offset} }
	for name, tc := range map[string]struct {
		held          bool
		missing, want int
	}{
		"the peer has both fragments":     {true, 20, 20},
		"it had no room for the second":   {false, 10, 10},
		"it has lost the first, by crash": {true, 0, 0},
	} {
		s := NewSender(Config{Heartbeat: time.Second, ElectionTimeout: time.Minute,
			MaxInflight: 8, MaxInflightBytes: 1 << 20}, 0, 0)
		s.StartLog(1)
		s.Delivered(s.Answered(2, s.Send(1, Span{at(0), at(10)}, 10)), true, at(10))
		s.Delivered(s.Answered(4, s.Send(3, Span{at(10), at(20)}, 10)), tc.held, at(tc.missing))
		require.Equal(t, at(tc.want), s.First(), name)
		require.NoError(t, s.Check(), name)
	}
}
