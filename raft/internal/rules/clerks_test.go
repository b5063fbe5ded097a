package rules

import (
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/raft/internal/property"
)

// Until 2017, the course called the store's service RaftKV.
func TestAClerksCallLeavesTheRulesOn(t *testing.T) {
	type getArgs struct{ Key string }
	o := play(t, false, func(c *cluster) {
		c.Dial("client/0", "raft/0").Call("RaftKV.Get", &getArgs{Key: "k"}, &voteReply{})
		c.elect(0, 1, 1)
		stores()(c.servers[2])
		c.ask(2, 1, 1, savesAndSaysYes)
	})
	require.NotNil(t, o.Violation)
	require.Equal(t, property.OneVotePerTerm.Name, o.Violation.Check)
}
