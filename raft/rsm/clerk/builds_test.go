package clerk_test

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc"
	"6.824/raft/rsm/service"
)

// roles are the numbers of three servers. The client can't exchange messages with odd.
type roles struct{ odd, a, b int }

// withRoles calls f for each order in which a client may try the servers. A new client does not
// know which address a number has; the other clients do.
func withRoles(t *testing.T, f func(t *testing.T, f *fakes, r roles, isNew bool)) {
	for _, r := range []roles{{0, 1, 2}, {0, 2, 1}, {1, 0, 2}, {1, 2, 0}, {2, 0, 1}, {2, 1, 0}} {
		for _, isNew := range []bool{true, false} {
			t.Run(fmt.Sprintf("%v/new=%t", r, isNew), func(t *testing.T) {
				logged(func() { // the network logs ErrBadType
					withFakes(t, 3, func(fs *fakes) {
						for i := 0; i < 3 && !isNew; i++ {
							fs.leads(i)
							require.NoError(t, fs.ask(0, 0, time.Second))
						}
						fs.since()
						f(t, fs, r, isNew)
					})
				})
			})
		}
	}
}

// answer returns what a server says if it takes leader for the leader.
func (r roles) answer(server, leader int) service.Answer {
	switch server {
	case r.odd:
		return otherBuild
	case leader:
		return service.Answer{Leader: leader}
	}
	return service.Answer{Refusal: service.WrongLeader, Leader: leader}
}

func TestFollowerOfAnotherBuildIsNotTakenForASlowLeader(t *testing.T) {
	withRoles(t, func(t *testing.T, f *fakes, r roles, _ bool) {
		f.answers(func(server int) service.Answer {
			if server == r.a {
				time.Sleep(20 * time.Second)
			}
			return r.answer(server, r.a)
		})
		require.NoError(t, f.ask(0, 0, time.Minute))
	})
}

func TestFollowerOfAnotherBuildIsNotTakenForAnUnreachableLeader(t *testing.T) {
	withRoles(t, func(t *testing.T, f *fakes, r roles, _ bool) {
		f.answers(func(server int) service.Answer { return r.answer(server, r.a) })
		f.net.SetLink("client", fmt.Sprint(r.a), labrpc.Conditions{Cut: true})
		time.AfterFunc(20*time.Second, func() {
			f.net.SetLink("client", fmt.Sprint(r.a), labrpc.Conditions{})
		})
		require.NoError(t, f.ask(0, 0, time.Minute))
	})
}

func TestLeaderOfAnotherBuildMayHaveBeenDeposed(t *testing.T) {
	t.Run("a follower does not know yet", func(t *testing.T) {
		withRoles(t, func(t *testing.T, f *fakes, r roles, _ bool) {
			f.answers(func(server int) service.Answer {
				return r.answer(server, map[int]int{r.a: r.a, r.b: r.odd}[server])
			})
			require.NoError(t, f.ask(0, 0, time.Minute))
		})
	})
	t.Run("during its call", func(t *testing.T) {
		withRoles(t, func(t *testing.T, f *fakes, r roles, _ bool) {
			leader := r.odd
			f.answers(func(server int) service.Answer {
				if server == r.odd {
					leader = r.a
				}
				return r.answer(server, leader)
			})
			require.NoError(t, f.ask(0, 0, time.Minute))
		})
	})
}

// The reply of the former leader is still on its way.
func TestCallInFlightOutlivesALeaderOfAnotherBuild(t *testing.T) {
	withRoles(t, func(t *testing.T, f *fakes, r roles, _ bool) {
		f.answers(func(server int) service.Answer {
			if server == r.a {
				time.Sleep(20 * time.Second)
				return r.answer(server, r.a)
			}
			return r.answer(server, r.odd)
		})
		require.NoError(t, f.ask(0, 0, time.Minute))
	})
}

func TestClientGivesUpAtALeaderOfAnotherBuild(t *testing.T) {
	withRoles(t, func(t *testing.T, f *fakes, r roles, isNew bool) {
		f.answers(func(server int) service.Answer { return r.answer(server, r.odd) })
		err := f.ask(0, 0, 100*time.Millisecond)
		require.ErrorIs(t, err, labrpc.ErrBadType)
		require.NotErrorIs(t, err, context.DeadlineExceeded)
		require.LessOrEqual(t, count(f.since(), r.odd), 2)
	})
	t.Run("a server is down", func(t *testing.T) {
		withRoles(t, func(t *testing.T, f *fakes, r roles, isNew bool) {
			f.answers(func(server int) service.Answer { return r.answer(server, r.odd) })
			f.net.DeleteServer(fmt.Sprint(r.b))
			began := time.Now()
			err := f.ask(0, 0, 10*time.Second)
			require.ErrorIs(t, err, labrpc.ErrBadType)
			require.Greater(t, time.Since(began), 2*time.Second, "that server may be a new leader")
			require.Equal(t, isNew, errors.Is(err, context.DeadlineExceeded),
				"for all that a new client knows, it is the leader that the follower names")
		})
	})
}

// The failure may be a reply that is too large, which costs the leader much for each call.
func TestClientWithoutProofRetriesSlowly(t *testing.T) {
	withRoles(t, func(t *testing.T, f *fakes, r roles, _ bool) {
		f.answers(func(server int) service.Answer { return r.answer(server, r.odd) })
		f.net.DeleteServer(fmt.Sprint(r.b))
		require.ErrorIs(t, f.ask(0, 0, time.Minute), labrpc.ErrBadType)
		require.Less(t, count(f.since(), r.odd), 60)
	})
}
