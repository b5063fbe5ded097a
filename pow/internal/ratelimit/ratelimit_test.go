package ratelimit

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestEachLimitHoldsAndRecovers(t *testing.T) {
	// admitted returns how many of a flood of 100 tries succeed.
	admitted := func(try func() bool) (k int) {
		for range 100 {
			if try() {
				k++
			}
		}
		return k
	}
	b, other := New(3, 5), New(3, 5)
	require.Equal(t, 3, admitted(b.TryEnqueue))
	require.Equal(t, MaxReplies, admitted(b.TryBeginReply))
	require.Equal(t, 5, admitted(func() bool { return b.CountAnnouncement(0) }))
	require.False(t, b.CountAnnouncement(Window-1), "the window ended early")
	require.True(t, other.TryEnqueue() && other.TryBeginReply() && other.CountAnnouncement(0),
		"a flood used up another sender's budget")

	b.Dequeue()
	b.EndReply()
	require.Equal(t, 1, admitted(b.TryEnqueue))
	require.Equal(t, 1, admitted(b.TryBeginReply))
	require.Equal(t, 5, admitted(func() bool { return b.CountAnnouncement(Window) }))
	require.False(t, b.CountAnnouncement(2*Window-1), "the second window ended early")
}
