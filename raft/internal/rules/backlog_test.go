package rules

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestOnlyEntriesThatHaveLongWaitedAreABacklog(t *testing.T) {
	o := play(t, false, func(c *cluster) {
		l := c.elect(0, 1, 1)
		l.replicate(1, 1, 1)
		l.send(1, 2, 1, yes, 1, 1)
		require.Zero(c, c.monitor.describeBacklog("raft/0"))
		c.Sleep(time.Second)
		l.send(1, 2, 1, yes, 1, 1)
		require.Equal(c, "raft/0 leads term 1 and has logged entry 2 of term 1, but has "+
			"committed only up to 1.", c.monitor.describeBacklog("raft/0").String())
		require.Zero(c, c.monitor.describeBacklog("raft/1"))
		l.send(1, 2, 2, yes, 1, 1)
		require.Zero(c, c.monitor.describeBacklog("raft/0"))
	})
	require.Nil(t, o.Violation)
}
