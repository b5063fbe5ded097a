package shardkv

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/raft/rsm"
	"6.824/raft/rsm/clerk"
	"6.824/raft/rsm/service"
	"6.824/shardctrler"
)

func TestGroupIsHaltedWhileItFallsShortOfItsStanding(t *testing.T) {
	withRig(t, 1, func(r *rig) {
		r.place(3)
		own := r.cluster()
		combinations(func(n []int) {
			s := shardctrler.Standing{Cluster: []uint64{0, own - 1, own, own + 1}[n[0]],
				Steps: []int64{1, 2, rigSteps, rigSteps + 1}[n[1]],
				Done:  2 + n[2], Excused: 2 + n[3]}
			v := &view{}
			v.config, v.excused = r.configs[3], 2+n[4]
			v.ctrler = []uint64{0, rigCtrler, rigCtrler - 1, rigCtrler + 1}[n[5]]
			r.stand(s)
			unexcused := v.excused < s.Excused
			outdated := s.Steps > rigSteps || s.Done > max(3, s.Excused) ||
				unexcused && s.Steps > 1
			require.Equal(r, outdated, r.kv.guard.outdated(v, s), "%v", n)
			foreign := v.ctrler != 0 && v.ctrler != rigCtrler
			halted := foreign || s.Cluster != 0 && (s.Cluster != own || outdated || unexcused)
			require.Equal(r, halted, r.kv.guard.halted(v), "%v", n)
			superseded := v.excused >= 3 && s.Done >= 3
			require.Equal(r, !halted && !superseded, r.kv.guard.maySend(v), "%v", n)
		}, 4, 4, 3, 3, 3, 4)
	})
}

func TestServerStartsHaltedUntilItKnowsItsStanding(t *testing.T) {
	withRig(t, 1, func(r *rig) {
		r.place(1)
		r.haltIf(true)
		r.kv.guard.recorded.Store(nil)
		require.True(r, r.kv.guard.halted(r.view()))
		r.kv.guard.start()
		require.Equal(r, &recorded{r.standings[2], rigCtrler}, r.kv.guard.recorded.Load())

		r.place(1)
		r.refuse = r.hang
		r.kv.guard.recorded.Store(nil)
		require.Equal(r, standingTimeout, took(r.kv.guard.start))
		require.Equal(r, 2*standingTimeout, took(r.kv.guard.reviewIfDue), "the link may be slow")
		require.True(r, r.kv.guard.halted(r.view()))
		require.ErrorIs(r, *r.kv.guard.trouble.Load(), errUnchecked)
		r.fail()
		r.kv.guard.reviewIfDue()
		require.False(r, r.kv.guard.halted(r.view()))
		require.Nil(r, r.kv.guard.trouble.Load())
	})
}

func TestWhatAServerTellsOneThatStarts(t *testing.T) {
	withRig(t, 2, func(r *rig) {
		r.place(3)
		told := func() *recorded {
			r.kv.guard.recorded.Store(nil)
			r.kv.guard.askPeers()
			return r.kv.guard.recorded.Load()
		}
		r.stand(shardctrler.Standing{Done: 2})
		own := shardctrler.Standing{Cluster: r.cluster(), Steps: rigSteps, Done: 2}
		require.Equal(r, &recorded{own, rigCtrler}, told(), "its own progress")
		r.haltIf(true)
		require.Equal(r, &recorded{r.standings[2], rigCtrler}, told(), "the reason for its halt")

		r.place(3)
		r.change(func(m *guardedMachine) { m.ctrler = 0 })
		require.Nil(r, told(), "it has applied nothing")
		r.follower.guard.recorded.Store(nil)
		require.Nil(r, told(), "it has restarted too")
	})
}

// failEach calls prepare and f for each of the requests that f makes, with that request refused.
// f must return the refusal, and make no further request.
func (r *rig) failEach(requests []string, prepare func(), f func() error) {
	for i, request := range requests {
		prepare()
		r.fail(request)
		require.ErrorIs(r, f(), clerk.ErrRefused, request)
		require.Equal(r, requests[:i+1], r.asked())
		require.Zero(r, r.logged())
	}
	r.fail()
}

func TestCheckOfEachStanding(t *testing.T) {
	withRig(t, 1, func(r *rig) {
		r.place(3)
		own, look, report := r.cluster(), []string{"standings"}, []string{"standings", "report"}
		type standing = shardctrler.Standing
		for name, c := range map[string]struct {
			standing
			requests []string
			err      error
		}{
			"good":          {standing{Cluster: own, Steps: rigSteps}, look, nil},
			"unknown":       {standing{}, report, nil},
			"unreported":    {standing{Cluster: own}, report, nil},
			"vacant":        {standing{Cluster: own - 1, Steps: 1}, report, nil},
			"claimed":       {standing{Cluster: own + 1, Steps: 1}, report, errWiped},
			"ahead":         {standing{Cluster: own, Steps: rigSteps + 1}, look, errOutdated},
			"loss accepted": {standing{Cluster: own, Steps: 1, Excused: 4}, look, nil},
			"abandoned":     {standing{Cluster: own, Steps: 2, Excused: 4}, look, errOutdated},
		} {
			prepare := func() {
				r.place(3)
				r.standings[2], r.claimed = c.standing, c.err == errWiped
			}
			check := func() error {
				_, err := r.kv.guard.checkStanding(r.Context())
				return err
			}
			r.failEach(c.requests, prepare, check)
			prepare()
			require.Equal(r, c.err, check(), name)
			require.Equal(r, c.requests, r.asked(), name)
			require.Equal(r, c.err != nil, r.kv.guard.halted(r.view()), name)
			require.Equal(r, &recorded{r.standings[2], rigCtrler}, r.kv.guard.recorded.Load(), name)
			require.Equal(r, name == "loss accepted", r.logged() == 1, name)
		}
	})
}

// Without a read, a server does not know that its machine has all entries.
func TestServerThatCannotReadFindsNoLoss(t *testing.T) {
	withRig(t, 1, func(r *rig) {
		r.place(3, Awaiting)
		r.standings[1] = shardctrler.Standing{Steps: 1, Done: 3}
		r.kv.rsm.Kill()
		_, err := r.kv.guard.checkStanding(r.Context())
		require.NoError(r, err, "a good standing needs no read")
		require.ErrorIs(r, r.kv.guard.review(r.Context(), r.view()), rsm.ErrStopped)
		r.haltIf(true)
		_, err = r.kv.guard.checkStanding(r.Context())
		require.ErrorIs(r, err, rsm.ErrStopped)
	})
}

func TestFailedRequestKeepsTheRecordedStanding(t *testing.T) {
	withRig(t, 1, func(r *rig) {
		r.place(3)
		before := r.kv.guard.recorded.Load()
		r.fail("standings", "report")
		_, err := r.kv.guard.lookUpStandings(r.Context(), r.kv.ctrler)
		require.Error(r, err)
		require.Error(r, r.kv.guard.report(r.Context(), 3))
		require.Same(r, before, r.kv.guard.recorded.Load())
	})
}

func TestReviewReportsProgressAndNothingElse(t *testing.T) {
	withRig(t, 1, func(r *rig) {
		combinations(func(n []int) {
			state := []State{Leaving, Serving}[n[0]]
			want := shardctrler.Standing{Cluster: r.cluster(), Steps: rigSteps, Done: 2 + n[0]}
			prepare := func() {
				r.place(3, state)
				r.stand(shardctrler.Standing{Cluster: r.cluster(), Steps: want.Steps - int64(n[1]),
					Done: want.Done - n[2]})
			}
			review := func() error { return r.kv.guard.review(r.Context(), r.view()) }
			requests := []string{"standings", "report"}[:1+max(n[1], n[2])]
			r.failEach(requests, prepare, review)
			prepare()
			require.NoError(r, review())
			require.Equal(r, requests, r.asked(), "%v", n)
			require.Equal(r, want, r.standings[2])
		}, 2, 2, 2)
	})
}

// A move is skipped only if the other side will never take part again, and the group is excused.
func TestWhichMovesAreSkipped(t *testing.T) {
	withRig(t, 1, func(r *rig) {
		combinations(func(n []int) {
			state := []State{Leaving, Awaiting, Serving}[n[0]]
			excused, finished, otherFinished := n[1] > 0, n[2] > 0, n[3] > 0
			otherReported, ctrlerDown := n[4] == 1, n[5] == 1
			r.place(3, state)
			r.excuse(2 + n[1])
			if r.fail(); ctrlerDown {
				r.fail("query 2")
			}
			other := map[State]int{Leaving: 3, Awaiting: 1}[state]
			all := map[int]shardctrler.Standing{2: {Done: 2 + n[2]},
				other: {Done: 2 + n[3], Steps: int64(n[4])}}
			lost := state == Awaiting && !ctrlerDown &&
				(otherFinished || finished && !otherReported)
			want, wantErr := state, error(nil)
			switch {
			case state == Leaving && excused && (finished || otherFinished):
				want = Absent
			case lost && excused:
				want = Serving
			case lost:
				wantErr = errLostShard
			}
			require.Equal(r, wantErr, r.kv.guard.skipIfOver(r.Context(), r.view(), 0, all), "%v", n)
			require.Equal(r, want, r.view().states[0], "%v", n)
		}, 3, 3, 3, 3, 2, 2)
	})
}

func TestShardThatHasArrivedDuringAReviewIsNotLost(t *testing.T) {
	withRig(t, 1, func(r *rig) {
		r.place(3, Awaiting)
		before, all := r.view(), map[int]shardctrler.Standing{1: {Steps: 1, Done: 3}}
		for num, state := range map[int]State{3: Serving, 4: Awaiting} {
			r.place(num, state)
			r.configs[2].Shards[0] = 1
			require.NoError(r, r.kv.guard.skipIfOver(r.Context(), before, 0, all))
		}
	})
}

// ago returns the time at which an interval began that is just over, or that is not over yet.
func ago(over bool) time.Time {
	if over {
		return time.Now().Add(-reviewInterval)
	}
	return time.Now().Add(-reviewInterval + 1)
}

func TestWhenALeaderReviews(t *testing.T) {
	withRig(t, 1, func(r *rig) {
		combinations(func(n []int) {
			due, paused, progress, finished := n[0] == 1, n[1] == 1, n[2] == 1, n[3] == 1
			replaying, failures := n[4] == 1, n[5]
			r.place(3)
			r.excuse(3 + n[4])
			r.stand(shardctrler.Standing{Cluster: r.cluster(), Steps: rigSteps - int64(n[2]),
				Done: 3 - n[3]})
			want := reviews{last: ago(due), reported: ago(paused), failures: failures}
			r.kv.guard.reviews = want
			r.kv.guard.reviewIfDue()
			reviews := due || failures == 0 && (finished || replaying || progress && paused)
			if reviews {
				if want.last, want.failures = time.Now(), 0; progress {
					want.reported = want.last
				}
			}
			require.Equal(r, want, r.kv.guard.reviews, "%v", n)
			require.Equal(r, reviews, r.asked() != nil, "%v", n)
		}, 2, 2, 2, 2, 2, 2)

		for _, halted := range []bool{false, true} {
			r.place(0)
			r.haltIf(halted)
			r.kv.guard.reviews = reviews{}
			r.kv.guard.reviewIfDue()
			require.Equal(r, halted, r.asked() != nil, "without a configuration")
		}
	})
}

// A trouble lasts until a review succeeds. Each review that fails gives the next more time.
func TestReviewKeepsItsFinding(t *testing.T) {
	withRig(t, 1, func(r *rig) {
		leader := r.kv.guard
		leader.reviews = reviews{}
		review := func() error {
			leader.reviews.last = time.Time{}
			leader.reviewIfDue()
			if trouble := r.kv.guard.trouble.Load(); trouble != nil {
				return *trouble
			}
			return nil
		}
		r.place(3)
		r.haltIf(true)
		require.Equal(r, errOutdated, review())
		require.Len(r, r.logs, 1)
		r.place(3)
		r.forked = true
		require.ErrorIs(r, review(), ErrWrongCluster)
		r.fail("standings")
		require.ErrorIs(r, review(), ErrWrongCluster)
		r.fail()
		r.forked = false
		require.NoError(r, review())

		r.refuse = r.hang
		for _, factor := range []time.Duration{1, 2, 4, 4} {
			require.Equal(r, factor*standingTimeout, took(func() { require.NoError(r, review()) }))
		}
		require.Len(r, r.logs, 1)
	})
}

func TestReviewsDoNotOverlap(t *testing.T) {
	withRig(t, 1, func(r *rig) {
		r.place(2, Leaving)
		r.refuse = func(request string) service.Refusal {
			if len(r.requests) > 1 { // the first is the look-up at the start
				return r.hang(request)
			}
			return ""
		}
		go r.kv.followConfigs()
		r.sleep(standingTimeout)
		require.Equal(r, []string{"standings", "standings"}, r.asked())
	})
}

func TestWhenAFollowerLooksUpItsStanding(t *testing.T) {
	withRig(t, 2, func(r *rig) {
		combinations(func(n []int) {
			due, halted := n[0] == 1, n[1] == 1
			r.place(3)
			r.haltIf(halted)
			r.standings[2] = shardctrler.Standing{Cluster: r.cluster(), Steps: 1}
			r.follower.guard.trouble.Store(&errWiped)
			follower := r.follower.guard
			follower.reviews = reviews{sure: ago(due)}
			follower.reviewIfDue()
			require.Nil(r, r.follower.guard.trouble.Load())
			require.Equal(r, halted && due, r.follower.guard.recorded.Load().Steps == 1, "%v", n)
			require.Equal(r, !halted || due, follower.reviews.sure.Equal(time.Now()), "%v", n)
			require.Subset(r, []string{"standings"}, r.asked())
		}, 2, 2)
	})
}
