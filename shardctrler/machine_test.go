package shardctrler

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestInvalidRequests(t *testing.T) {
	m := newExtended()
	abc := []string{"a", "b", "c"}
	require.Equal(t, result{Num: 1}, m.Apply(op{Kind: join, Groups: map[int][]string{5: abc}}))
	for _, bad := range []struct {
		op
		result
	}{
		{op{Kind: join}, result{Err: "ErrBadGroup"}},
		{op{Kind: join, Groups: map[int][]string{0: abc}}, result{Err: "ErrBadGroup"}},
		{op{Kind: join, Groups: map[int][]string{6: abc, -1: abc}},
			result{Err: "ErrBadGroup", About: -1}},
		{op{Kind: join, Groups: map[int][]string{6: {}}}, result{Err: "ErrBadGroup", About: 6}},
		{op{Kind: join, Groups: map[int][]string{5: abc, 6: abc}},
			result{Err: "ErrGroupExists", About: 5}},
		{op{Kind: leave}, result{Err: "ErrBadGroup"}},
		{op{Kind: leave, GIDs: []int{5, 6}}, result{Err: "ErrNoGroup", About: 6}},
		{op{Kind: move, Shard: -1, GID: 5}, result{Err: "ErrBadShard", About: -1}},
		{op{Kind: move, Shard: NShards, GID: 5}, result{Err: "ErrBadShard", About: NShards}},
		{op{Kind: move, Shard: 3, GID: 6}, result{Err: "ErrNoGroup", About: 6}},
		{op{Kind: move, Shard: 3, GID: 0}, result{Err: "ErrNoGroup"}},
		{op{Kind: replace}, result{Err: "ErrBadGroup"}},
		{op{Kind: replace, Groups: map[int][]string{5: nil}},
			result{Err: "ErrBadGroup", About: 5}},
		{op{Kind: replace, Groups: map[int][]string{5: abc, 6: abc}},
			result{Err: "ErrNoGroup", About: 6}},
		{op{Kind: query}, result{Err: "ErrBadOp"}},
		{op{}, result{Err: "ErrBadOp"}},
	} {
		require.Equal(t, bad.result, m.Apply(bad.op))
		require.Len(t, m.configs, 2, "%+v", bad.op)
	}
	require.Equal(t, result{Num: 2}, m.Apply(op{Kind: leave, GIDs: []int{5, 5}}))
	require.Equal(t, [NShards]int{}, m.at(-1).Shards)
	require.Equal(t, result{Err: "ErrBadOp"}, m.Read(op{Kind: join}))
}

func TestReplace(t *testing.T) {
	m := newExtended()
	m.Apply(op{Kind: join, Groups: map[int][]string{5: {"a"}, 6: {"b"}}})
	before := m.at(-1)
	require.Equal(t, result{Num: 2},
		m.Apply(op{Kind: replace, Groups: map[int][]string{5: {"c", "d"}}}))
	require.Equal(t, Config{Num: 2, Shards: before.Shards,
		Groups: map[int][]string{5: {"c", "d"}, 6: {"b"}}}, m.at(-1))
	require.Equal(t, []string{"a"}, before.Groups[5], "configurations never change")
}

func TestSnapshot(t *testing.T) {
	m := newExtended()
	m.Apply(op{Kind: join, Groups: map[int][]string{5: {"a"}, 9: {"b", "c"}}})
	encode := m.Capture()
	m.Apply(op{Kind: leave, GIDs: []int{5}})
	b, err := encode()
	require.NoError(t, err)
	restored := newExtended()
	require.NoError(t, restored.Restore(b))
	require.Equal(t, m.configs[:2], restored.configs)
	require.Error(t, restored.Restore([]byte("x")))
}

func TestString(t *testing.T) {
	c := Config{Num: 7, Shards: [NShards]int{1, 1, 1, 22, 22, 0, 1, 22, 22, 22},
		Groups: map[int][]string{22: {"x", "y"}, 1: {"a"}, 300: {"p"}}}
	require.Equal(t,
		"config 7 | 1: 0-2,6 on a | 22: 3-4,7-9 on x y | 300: none on p | unassigned: 5",
		c.String())
	require.Equal(t, "config 0 | unassigned: 0-9", newExtended().at(0).String())
}

// A group that has left under an earlier release has never reported. Its gid is free once the new
// owners of its shards have.
func TestGroupRetiredBeforeTheUpgrade(t *testing.T) {
	m := newExtended()
	m.applyV2(op{Kind: join, Groups: map[int][]string{1: {"a"}, 2: {"b"}}})
	m.applyV2(op{Kind: claim, GID: 1, Cluster: 10})
	m.applyV2(op{Kind: leave, GIDs: []int{1}})
	require.Equal(t, "ErrClaimed", m.report(1, Standing{Cluster: 11, Steps: 1}).Err)
	m.report(2, Standing{Cluster: 20, Steps: 9, Done: 2})
	require.Empty(t, m.report(1, Standing{Cluster: 11, Steps: 1}).Err)
	require.Equal(t, Standing{11, 1, 2, 2}, m.standings[1])
}

func TestStandings(t *testing.T) {
	m := newExtended()
	dispensable := func(gid int) bool { return m.dispensable(gid).Dispensable }
	m.Apply(op{Kind: join, Groups: map[int][]string{1: {"a"}, 2: {"b"}, 3: {"c"}}})
	require.Empty(t, m.report(1, Standing{Cluster: 10, Steps: 5, Done: 1}).Err)
	m.Apply(op{Kind: leave, GIDs: []int{1, 3}})
	require.Equal(t, "ErrClaimed", m.report(1, Standing{Cluster: 11}).Err)
	require.False(t, dispensable(1))
	require.False(t, dispensable(3))

	m.report(2, Standing{Cluster: 20, Steps: 9, Done: 2})
	require.True(t, dispensable(3), "it has never reported, but its shards have arrived")
	m.report(1, Standing{Cluster: 10, Steps: 8, Done: 2})
	m.report(1, Standing{Cluster: 10, Steps: 5, Done: 1}) // late
	require.Equal(t, Standing{10, 8, 2, 0}, m.standings[1])
	require.True(t, dispensable(1))
	m.report(1, Standing{Cluster: 11, Steps: 1})
	require.Equal(t, Standing{11, 1, 2, 2}, m.standings[1])

	m.Apply(op{Kind: leave, GIDs: []int{2}})
	m.report(2, Standing{Cluster: 20, Steps: 10, Done: 3})
	require.False(t, dispensable(2), "it keeps all shards")
	require.Equal(t, "ErrClaimed", m.report(2, Standing{Cluster: 21}).Err)
	m.acceptLoss(2, 21)
	m.report(2, Standing{Cluster: 21, Steps: 50}) // from before the loss was accepted
	b, err := m.Capture()()
	require.NoError(t, err)
	m = newExtended()
	require.NoError(t, m.Restore(b))
	require.Equal(t, Standing{21, 1, 3, 3}, m.standings[2])
	require.Equal(t, "ErrNoGroup", m.dispensable(4).Err)
}
