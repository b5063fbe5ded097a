package shardkv

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/kvraft/store"
	"6.824/labrpc"
	"6.824/raft/rsm/service"
	"6.824/shardctrler"
)

// count returns how often a request is among those that asked returns.
func (r *rig) count(request string) int {
	return len(slices.DeleteFunc(r.asked(), func(q string) bool { return q != request }))
}

func TestAdoptionChecksTheHistoryAndTheStandingFirst(t *testing.T) {
	withRig(t, 1, func(r *rig) {
		adopt := func() error { return r.kv.adoptNext(r.view()) }
		for num, requests := range [][]string{
			{"query 1", "standings"},
			{"query 2", "standings"},
		} {
			prepare := func() {
				r.place(num)
				r.extend()
			}
			r.failEach(requests, prepare, adopt)
			stamp := r.view().stamp
			require.NoError(r, adopt())
			require.Equal(r, requests, r.asked())
			require.Equal(r, num+1, r.view().config.Num)
			require.NotContains(r, []int64{0, stamp}, r.view().stamp)
		}
		polls := r.kv.emptyPolls.Load()
		require.Equal(r, errUpToDate, adopt())
		r.configs = r.configs[:2]
		require.ErrorIs(r, adopt(), ErrWrongCluster, "the controller has lost a configuration")
		require.Equal(r, polls+1, r.kv.emptyPolls.Load())
		require.Equal(r, 1, r.logged())
	})
}

// The controller's disks may be exchanged between any two requests.
func TestNoRequestTrustsTheHistoryThatAnotherHasSeen(t *testing.T) {
	withRig(t, 1, func(r *rig) {
		adopt := func() error { return r.kv.adoptNext(r.view()) }
		review := func() error { return r.kv.guard.review(r.Context(), r.view()) }
		forkAt := func(forked string) {
			r.refuse = func(request string) service.Refusal {
				r.forked = request == forked
				return ""
			}
		}
		for request, step := range map[string]func() error{
			"query 4": adopt, "standings": review, "report": review,
		} {
			r.place(3)
			r.extend()
			r.stand(shardctrler.Standing{Cluster: r.cluster(), Steps: 1})
			forkAt(request)
			require.ErrorIs(r, step(), ErrWrongCluster, request)
			require.Zero(r, r.logged(), request)
		}
		r.place(3, Awaiting)
		forkAt("query 2")
		require.Equal(r, ctrlerGID, r.kv.previousOwner(r.Context(), 0, 3))
	})
}

func TestGroupWithoutAControllerTakesTheOneThatAnswers(t *testing.T) {
	withRig(t, 1, func(r *rig) {
		for num, want := range []int{1, 1, 2} { // after an upgrade, it logs its own configuration
			r.place(num)
			r.extend()
			r.change(func(m *guardedMachine) { m.ctrler = 0 })
			r.kv.ctrler.Expect(rigCtrler + 1)
			require.NoError(r, r.kv.adoptNext(r.view()))
			require.EqualValues(r, rigCtrler, r.view().ctrler)
			require.Equal(r, want, r.view().config.Num)
		}
	})
}

func TestOnlyASettledLeaderAsksForTheNextConfiguration(t *testing.T) {
	combinations(func(n []int) {
		withRig(t, 2, func(r *rig) {
			state, halted := []State{Serving, Awaiting, Leaving}[n[0]], n[1] == 1
			kv := []*ShardKV{r.kv, r.follower}[n[2]]
			r.place(2, state)
			r.haltIf(halted)
			hinted(kv.configHint)
			go kv.followConfigs()
			r.sleep(2*pollInterval + pollInterval/2)
			signal(kv.configHint)
			r.sleep(time.Millisecond)
			want := 0
			if state == Serving && !halted && kv == r.kv {
				want = 4 // at the start, after each interval, and after the hint
			}
			require.Equal(r, want, r.count("query 3"), "%v", n)
		})
	}, 3, 2, 2)
}

func TestGroupCatchesUpWithoutPausesAndThenReports(t *testing.T) {
	withRig(t, 1, func(r *rig) {
		r.place(1)
		for range 5 {
			r.extend()
		}
		go r.kv.followConfigs()
		r.sleep(pollInterval / 2)
		require.Equal(r, 6, r.view().config.Num)
		require.Equal(r, 1, r.count("report"))
		require.Equal(r, 6, r.standings[2].Done)
	})
}

// Entries of earlier terms, such as the end of a move, commit only with one of the current term.
func TestNewLeaderThatWaitsCommitsAnEntry(t *testing.T) {
	for _, state := range []State{Awaiting, Leaving} {
		withRig(t, 2, func(r *rig) {
			r.place(2, state)
			r.lead(r.follower, r.kv)
			last := r.follower.rf.Status().LastIndex
			go r.follower.followConfigs()
			r.sleep(pollInterval / 2)
			require.Equal(r, last+1, r.follower.rf.Status().LastIndex)
		})
	}
}

func TestOnlyProblemsThatNeedAnOperatorAreLogged(t *testing.T) {
	withRig(t, 1, func(r *rig) {
		r.place(1)
		go r.kv.followConfigs()
		logs := func() int {
			r.sleep(3 * pollInterval)
			return len(r.logs)
		}
		require.Zero(r, logs())
		r.fail("query 2")
		require.Zero(r, logs())
		r.refuse = func(string) service.Refusal { return service.WrongCluster }
		require.Equal(r, 1, logs())
		r.fail()
		r.extend()
		r.extend()
		r.configs[3].Groups[1] = []string{strings.Repeat("x", rigMaxEntry)}
		require.Equal(r, 2, logs())
		require.Equal(r, 2, r.view().config.Num)
	})
}

// leave makes shard 0 a Leaving shard of several pieces, which the recipient takes.
func (r *rig) leave() {
	r.place(2, Leaving)
	r.change(func(m *guardedMachine) {
		m.stamp = 9
		m.shards[0].pairs.Apply(
			store.Op{Kind: store.Put, Key: keyOf(0), Value: strings.Repeat("x", 4*minPiece)})
	})
	r.install = func(args *installArgs) installReply {
		return installReply{Err: OK, Next: args.Piece.To}
	}
}

// Each piece is sent once, however long the deletion takes.
func TestShardIsDeletedAfterItsLastPiece(t *testing.T) {
	withRig(t, 2, func(r *rig) {
		r.leave()
		r.net.SetLink("2/0", "2/1", labrpc.Conditions{Delay: labrpc.Constant(time.Millisecond)})
		r.net.SetLink("2/1", "2/0", labrpc.Conditions{Delay: labrpc.Constant(time.Millisecond)})
		var offsets []int
		r.install = func(args *installArgs) installReply {
			if r.view().states[0] == Leaving && args.From == (origin{2, 9}) && args.Num == 2 {
				offsets = append(offsets, args.Piece.From.Offset)
			}
			if len(offsets) == 1 { // an earlier leader has sent more than this piece
				args.Piece.To.Offset++
			}
			return installReply{Err: OK, Next: args.Piece.To}
		}
		go r.kv.handOver(0)
		r.sleep(retryInterval / 2)
		require.Equal(r, []int{0, minPiece + 1, 3*minPiece + 1}, offsets)
		require.Equal(r, Absent, r.view().states[0])
		require.Equal(r, 1, r.logged())
		require.False(r, hinted(r.kv.leavingHint[0]), "the goroutine does not wait for work")
	})
}

func TestShardStaysUnlessItMayBeSent(t *testing.T) {
	obstacles := map[string]func(*rig){
		"halted":     func(r *rig) { r.haltIf(true) },
		"deposed":    func(r *rig) { r.lead(r.follower, r.kv) },
		"superseded": func(r *rig) { r.excuse(2); r.kv.guard.recorded.Load().Done = 2 },
	}
	for name, obstacle := range obstacles {
		withRig(t, 2, func(r *rig) {
			r.leave()
			obstacle(r)
			began := time.Now()
			go r.kv.handOver(0)
			r.sleep(retryInterval / 2)
			require.Equal(r, Leaving, r.view().states[0], name)
			if !r.kv.leads() {
				r.lead(r.kv, r.follower)
			}
			r.leave()
			r.sleep(2 * retryInterval)
			require.Equal(r, Absent, r.view().states[0], name)
			require.Greater(r, r.requests[0].at.Sub(began), retryInterval, "%s: no pause", name)
		})
	}
}

func TestWaitWithoutTimeoutEndsWithAHintOrTheServer(t *testing.T) {
	withRig(t, 1, func(r *rig) {
		hint := make(chan struct{}, 1)
		time.AfterFunc(time.Second, func() { signal(hint) })
		time.AfterFunc(3*time.Second, r.kv.stop)
		for _, want := range []time.Duration{time.Second, 2 * time.Second} {
			require.Equal(r, want, took(func() { r.kv.await(hint, noTimeout) }))
		}
	})
}
