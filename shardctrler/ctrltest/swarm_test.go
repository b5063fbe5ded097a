package ctrltest

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/sim"
	"6.824/shardctrler"
)

// The cost of a request must not grow with the length of the load.
func TestLoadKeepsFewGroups(t *testing.T) {
	im := seenThrough(func(ck Clerk[Config]) Clerk[Config] { return ck })
	var c *Controller
	config := sim.Config{Seed: 1, Limit: 2 * time.Minute, Patience: time.Minute}
	outcome := sim.Run(t, config, func(w *sim.World) {
		c = newController(w, Suite(im), im, setup{}, servers)
		finish := c.startLoad()
		c.Sleep(30 * time.Second)
		finish()
	})
	require.Nil(t, outcome.Violation)
	most := 0
	for _, seen := range c.seen {
		most = max(most, len(seen.Groups))
	}
	require.Greater(t, most, shardctrler.NShards, "some groups must go without a shard")
	require.Less(t, most, 3*loadGroups)
	require.Less(t, len(c.joins.of), 3*loadGroups, "each query looks at all of these")
}
