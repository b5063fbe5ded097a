package pow_test

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/pow"
)

// The rest of a slice that a new tip cuts short does not count.
func TestMinersTryAsManyNoncesAsTheirRateAllows(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		nodes, _ := town(t, 3, 2)
		time.Sleep(300 * time.Second)
		for _, n := range nodes {
			tried, err := n.Hashes()
			require.NoError(t, err)
			require.InDelta(t, 600, tried, 2)
		}
		nodes[0].Kill()
		_, err := nodes[0].Hashes()
		require.ErrorIs(t, err, pow.ErrDead)
	})
}
