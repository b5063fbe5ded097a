package presync

import (
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/pow/consensus"
	"6.824/pow/headers"
)

func TestRedownloadMustMatchThePresync(t *testing.T) {
	base := headers.NewTree(consensus.RegTest()).Genesis()
	target, _, _ := consensus.DecodeCompact(base.Header.Bits)
	var hs []consensus.Header
	prev, work := base.Hash, base.Work
	for i := range 4 {
		hs = append(hs, consensus.Header{Prev: prev, Bits: base.Header.Bits})
		prev, work = hs[i].Hash(), consensus.CumulativeWork(work, consensus.Work(target))
	}
	s := New(base)
	require.False(t, s.Redownloading() || s.Done())
	s.Add(hs[:2])
	s.Add(hs[2:])
	require.Equal(t, work, s.Work())
	require.Len(t, s.commitments, 2, "one hash per message")
	require.Equal(t, hs[3].Hash(), s.Position())

	s.BeginRedownload()
	require.Equal(t, base.Hash, s.Position())
	other := hs[1]
	other.Nonce++
	require.Nil(t, s.Redownload([]consensus.Header{hs[0], other}), "another chain was taken")
	require.Equal(t, hs[:2], s.Redownload(hs[:3]), "a message ends at its commitment")
	require.Equal(t, hs[1].Hash(), s.Position())
	require.False(t, s.Done())
	require.Equal(t, hs[2:], s.Redownload(hs[2:]))
	require.True(t, s.Done())
}
