package shardctrler

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestPinnedRequestsNeedTheirConfiguration(t *testing.T) {
	withJoins := func(servers ...string) *extended {
		m := newExtended()
		for i, name := range servers {
			m.Apply(op{Kind: join, Groups: map[int][]string{i + 1: {name}}})
		}
		return m
	}
	moved := withJoins("a", "b")
	moved.configs[2].Shards[0] = 2
	pinned := pinOf(withJoins("a", "b").latest()).encode()
	for name, c := range map[string]struct {
		machine *extended
		refusal string
	}{
		"the same":      {withJoins("a", "b"), ""},
		"longer":        {withJoins("a", "b", "c"), ""},
		"shorter":       {withJoins("a"), otherHistory},
		"other servers": {withJoins("a", "x", "c"), otherHistory},
		"other shards":  {moved, otherHistory},
	} {
		m := c.machine
		require.Equal(t, c.refusal, m.Read(op{Kind: query, Num: 3, GIDs: pinned}).Err, name)
		require.Equal(t, c.refusal, m.Read(op{Kind: standings, GIDs: pinned}).Err, name)
		r := m.Apply(op{Kind: report, GID: 1, Cluster: 7, Steps: 5, GIDs: pinned})
		require.Equal(t, c.refusal, r.Err, name)
		if c.refusal != "" {
			require.Empty(t, m.standings, name)
		}
	}
}

func TestChecksumOfALoggedPinIsStable(t *testing.T) {
	c := Config{Num: 2, Shards: [NShards]int{1, 2},
		Groups: map[int][]string{1: {"a", "b"}, 2: {"c"}}}
	require.Equal(t, []int{2, 673549354}, pinOf(c).encode())
}
