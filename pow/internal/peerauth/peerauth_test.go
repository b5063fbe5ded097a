package peerauth

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestPassIsTheOneThatIsSealed(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	good, bad, next := New(r), New(r), New(r)
	var p Passes
	require.False(t, p.Missing(), "no seal has come")
	for part := range slices.Chunk(good.issued[:], 8) {
		require.NotEqual(t, make([]byte, 8), part, "a part of the pass is not random")
	}
	p.ReceivePass(bad.Issued())
	require.Zero(t, p.Held())
	p.ReceiveSeal(good.Seal())
	require.Zero(t, p.Held())
	require.True(t, p.Missing())
	p.ReceivePass(good.Issued())
	require.True(t, good.Verify(p.Held()))
	require.False(t, bad.Verify(p.Held()))
	require.False(t, p.Missing())
	p.ReceivePass(bad.Issued())
	p.ReceiveSeal(good.Seal())
	require.Equal(t, good.Issued(), p.Held(), "later false passes change nothing")
	p.ReceivePass(next.Issued()) // the peer has restarted
	p.ReceiveSeal(next.Seal())
	require.Equal(t, next.Issued(), p.Held())
}
