package shardkv

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc"
	"6.824/raft/rsm/service"
)

func TestGroupWaitsForTheOtherSideOfEachMove(t *testing.T) {
	withRig(t, 1, func(r *rig) {
		waitsFor := func(states ...State) []int {
			r.place(4, states...)
			return r.kv.waitsFor(r.view(), minProbe)
		}
		require.Equal(r, []int{ctrlerGID}, waitsFor(Absent, Serving, Kept))
		require.Equal(r, []int{3}, waitsFor(Leaving, Serving))
		require.Equal(r, []int{1, 3}, waitsFor(Leaving, Awaiting, Leaving, Awaiting))
		r.asked()

		r.configs[3].Shards, r.configs[2].Shards = [nShards]int{}, [nShards]int{}
		queries := []string{"query 3", "query 2", "query 1"}
		for shard, want := range map[int]int{1: 1, 9: ctrlerGID} {
			require.Equal(r, want, r.kv.previousOwner(r.Context(), shard, 4))
			require.Equal(r, queries, r.asked())
		}
		r.fail("query 2")
		require.Equal(r, ctrlerGID, r.kv.previousOwner(r.Context(), 1, 4), "it may be another")
	})
}

func TestProbeOfEachParty(t *testing.T) {
	withRig(t, 2, func(r *rig) {
		r.place(2)
		r.moved = map[int][]string{1: {"new"}, 3: {"new"}}
		combinations(func(n []int) {
			gid, kv := n[0], []*ShardKV{r.kv, r.follower}[n[1]]
			ctrlerUp, groupUp := n[2] == 1, n[3] == 1
			locate, probe := fmt.Sprint("locate ", gid), "probe at new"
			if !ctrlerUp {
				probe = fmt.Sprintf("probe at %d/0", gid)
			}
			r.fail([]string{locate, ""}[n[2]], []string{probe, ""}[n[3]])
			succeeds, requests := groupUp, []string{locate, probe}
			switch gid {
			case ctrlerGID:
				succeeds, requests = ctrlerUp, requests[:1]
			case 2:
				succeeds, requests = kv == r.kv, nil
			}
			var reply service.Answer
			kv.Probe(&probeArgs{GID: gid, Timeout: minProbe}, &reply)
			require.Equal(r, succeeds, reply.Refusal == "", "%v", n)
			require.Equal(r, requests, r.asked(), "%v", n)
		}, 4, 2, 2, 2)

		var reply service.Answer
		r.kv.Probe(&probeArgs{To: service.Addressee{Group: 3}, GID: 2}, &reply)
		require.Equal(r, service.WrongCluster, reply.Refusal)
	})
}

// probes returns the timeouts of the probes that r.kv has asked its follower for since the last
// call of the result.
func (r *rig) probes() func() []time.Duration {
	var timeouts []time.Duration
	labrpc.OnRequest(r.net, func(m *labrpc.Message, args *probeArgs) labrpc.Verdict {
		if m.To == serversOf(2)[r.follower.me] {
			timeouts = append(timeouts, args.Timeout)
		}
		return labrpc.Verdict{}
	})
	return func() (all []time.Duration) {
		r.sleep(0)
		all, timeouts = timeouts, nil
		return all
	}
}

func TestLeaderYieldsOnlyToAFollowerThatDoesBetter(t *testing.T) {
	combinations(func(n []int) {
		withRig(t, 2, func(r *rig) {
			leaderCut, followerCut, recovers := n[0] == 1, n[1] == 1, n[2] == 1
			r.place(2, Awaiting, Leaving)
			probes, heal := r.probes(), func() {}
			if leaderCut {
				heal = r.cut(r.kv, "3/0")
			}
			if followerCut {
				r.cut(r.follower, "3/0")
			}
			if recovers { // between the leader's probe and that of the follower
				r.refuse = func(string) service.Refusal {
					if len(r.requests) == 6 {
						heal()
					}
					return ""
				}
			}
			want := leaderCut && !followerCut && !recovers
			require.Equal(r, want, r.kv.yieldIfCutOff(r.view(), minProbe), "%v", n)
			require.Equal(r, leaderCut, probes() != nil, "%v", n)
			r.sleep(time.Millisecond)
			require.Equal(r, want, r.follower.leads(), "%v", n)
		})
	}, 2, 2, 2)
}

func TestServerThatCannotYieldProbesNobody(t *testing.T) {
	for n := 1; n <= 2; n++ {
		withRig(t, n, func(r *rig) {
			r.place(2)
			kv := []*ShardKV{r.kv, r.follower}[n-1]
			require.False(r, kv.yieldIfCutOff(r.view(), minProbe))
			require.Empty(r, r.asked())
		})
	}
}

// A leader probes after a whole interval without progress. The timeout doubles with each transfer
// of leadership, until the group makes progress.
func TestTimeoutsOfProbes(t *testing.T) {
	withRig(t, 2, func(r *rig) {
		r.place(2)
		r.cut(r.kv, "ctrler/0")
		probes := r.probes()
		go r.kv.watchForCutOff()
		r.sleep(stuckInterval / 2)
		quiet := func(event func()) {
			event()
			r.sleep(stuckInterval)
			require.Empty(r, probes())
		}
		stuck := func(timeouts ...time.Duration) {
			for _, timeout := range timeouts {
				r.sleep(stuckInterval)
				require.Equal(r, []time.Duration{timeout}, probes())
				if !r.kv.leads() {
					quiet(func() { r.lead(r.kv, r.follower) })
				}
			}
		}
		stuck(minProbe)
		quiet(func() { r.change(func(*guardedMachine) {}) }) // a piece arrives
		stuck(2 * minProbe)
		quiet(func() { r.kv.emptyPolls.Add(1) })
		stuck(minProbe)
		quiet(func() { r.change(func(m *guardedMachine) { m.transitions++ }) })
		heal := r.cut(r.kv, serversOf(2)[r.follower.me])
		stuck(minProbe, minProbe)
		heal()
		stuck(minProbe, 2*minProbe, 4*minProbe, 8*minProbe, 16*minProbe, 32*minProbe, maxProbe)
	})
}

func TestFollowersAreTheOtherVotersThatHaveEnds(t *testing.T) {
	withRig(t, 3, func(r *rig) {
		for me, kv := range r.servers {
			require.Len(r, kv.followers(), 2)
			peer := kv.peer
			kv.peer = func(id int) *labrpc.ClientEnd {
				return map[int]*labrpc.ClientEnd{me: peer(me), 2: peer(2)}[id]
			}
			if me != 2 {
				require.Len(r, kv.followers(), 1)
				require.Same(r, peer(2), kv.followers()[0])
			}
		}
	})
}
