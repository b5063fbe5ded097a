package shardkv

import (
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/raft/rsm/service"
	"6.824/shardctrler"
)

func TestAddressMustMatchWhereBothSidesKnowIt(t *testing.T) {
	g := &guard{ShardKV: &ShardKV{gid: 2}}
	combinations(func(n []int) {
		gid, ctrler, own := n[0], uint64(n[1]), uint64(2*n[2])
		want := gid%2 == 1 || own == 2 && ctrler%2 == 1
		require.Equal(t, want, g.misaddressed(service.Addressee{Cluster: ctrler, Group: gid},
			&view{guardState: guardState{ctrler: own}}), "%v", n)
	}, 4, 4, 2)
}

// A group learns its controller with its first configuration or, after an upgrade, from a
// controller that has exactly the group's configuration. It never learns another.
func TestControllerIsLearnedOnce(t *testing.T) {
	own := assigns(2, 2).Config
	renamed := own
	renamed.Groups = map[int][]string{1: {"a"}, 2: {"c"}}
	offers := []shardctrler.Config{own, renamed, assigns(2, 1).Config, assigns(1, 2).Config,
		assigns(3, 2).Config}
	combinations(func(n []int) {
		upgraded, known, offered := n[0] == 1, uint64(2*n[1]), uint64(n[2])
		m := newReplica(0)
		if m.ctrler = known; upgraded {
			m.config = own
		}
		m.publish(m.view())
		require.Equal(t, upgraded && known == 0, m.published.lacksController())
		want := known
		if known == 0 && (!upgraded || n[3] == 0) {
			want = offered
		}
		m.learnController(offered, offers[n[3]])
		require.Equal(t, want, m.published.ctrler, "%v", n)
	}, 2, 2, 4, len(offers))
}

func TestEachProblemIsLoggedOncePerConfiguration(t *testing.T) {
	withRig(t, 1, func(r *rig) {
		for num := range 3 {
			r.place(num)
			for _, problem := range []string{"a", "b", "a", "b"} {
				r.kv.logOnce(problem, errWiped)
			}
			require.Len(r, r.logs, 2*(num+1))
		}
	})
}
