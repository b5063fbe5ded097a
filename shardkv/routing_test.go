package shardkv

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/kvraft/store"
	"6.824/raft/rsm/clerk"
	"6.824/raft/rsm/service"
)

// withRouter calls f with a router that knows configuration 1, in which shard 0 has an owner.
func withRouter(t *testing.T, owner int, f func(*rig, *router)) {
	withRig(t, 0, func(r *rig) {
		d := &deployment{net: r.net}
		c := newRouter(d.dialAll("client", ctrler)[:1], d.dialer("client"))
		r.extend(owner)
		c.tryRefresh(r.Context())
		r.asked()
		r.serve = func() result { return done(1) }
		f(r, c)
	})
}

// read reads the empty key, which is in shard 0.
func (r *rig) read(c *router, timeout time.Duration) error {
	ctx, cancel := context.WithTimeout(r.Context(), timeout)
	defer cancel()
	got, err := c.Read(ctx, store.Op{Kind: store.Get})
	if err == nil {
		require.Equal(r, done(1).Result, got)
	}
	return err
}

// reply makes the groups give these results, and then execute requests.
func (r *rig) reply(results ...result) {
	r.serve = func() (next result) {
		next, results = append(results, done(1))[0], results[min(len(results), 1):]
		return next
	}
}

func TestClientPausesOnlyIfItLearnsNothing(t *testing.T) {
	wrongGroup := refused(ErrWrongGroup, 1)
	arriving, halted := refused(errNotYet, 1), refused(errNotYet, 0)
	for name, c := range map[string]struct {
		replies []result
		moved   bool
		want    []string
	}{
		"served": {nil, true, []string{"0 read at 1/0"}},
		"moved": {[]result{wrongGroup}, true,
			[]string{"0 read at 1/0", "0 query -1", "0 read at 3/0"}},
		"group lags": {[]result{wrongGroup}, false,
			[]string{"0 read at 1/0", "0 query -1", "20 read at 1/0"}},
		"arriving": {[]result{arriving, halted, arriving, halted}, true,
			[]string{"0 read at 1/0", "5 read at 1/0", "15 read at 1/0", "35 read at 1/0",
				"55 read at 1/0"}},
		"client lags": {[]result{refused(errNotYet, 2)}, true,
			[]string{"0 read at 1/0", "5 query -1", "5 read at 3/0"}},
	} {
		withRouter(t, 1, func(r *rig, client *router) {
			if r.reply(c.replies...); c.moved {
				r.extend(3)
			}
			require.NoError(r, r.read(client, time.Second), name)
			require.Equal(r, c.want, r.timeline(), name)
		})
	}
}

func TestClientWaitsForAnUnassignedShard(t *testing.T) {
	withRouter(t, 0, func(r *rig, c *router) {
		require.ErrorIs(r, r.read(c, 50*time.Millisecond), context.DeadlineExceeded)
		require.Equal(r, []string{"0 query -1", "20 query -1", "40 query -1"}, r.timeline())
		r.fail("query -1")
		require.ErrorIs(r, r.read(c, time.Second), clerk.ErrRefused)
		require.Equal(r, 1, c.latest().Num, "the client has forgotten its configuration")
	})
}

// Whatever keeps a group from executing a request, the client finds the shard's new place.
func TestStuckRequestFollowsItsShard(t *testing.T) {
	for refusal, tries := range map[service.Refusal]int{
		"": triesPerCheck, service.WrongLeader: roundsPerGroup, service.WrongCluster: 1,
	} {
		for _, move := range []struct {
			from, to int
			server   string
		}{{1, 3, "3/0"}, {3, 1, "1/0"}, {1, 1, "new"}} {
			withRouter(t, move.from, func(r *rig, c *router) {
				stuck := fmt.Sprintf("read at %d/0", move.from)
				r.refuse = func(request string) service.Refusal {
					return map[string]service.Refusal{stuck: refusal}[request]
				}
				if refusal == "" {
					r.reply(slices.Repeat([]result{refused(errNotYet, 1)}, tries)...)
				}
				r.extend(move.to)
				r.configs[2].Groups[move.to] = []string{move.server}
				require.NoError(r, r.read(c, time.Second))
				require.Equal(r, append(slices.Repeat([]string{stuck}, tries), "query -1",
					"read at "+move.server), r.asked(), "%v", refusal)
			})
		}
	}
}

func TestLastingRefusalReachesTheCaller(t *testing.T) {
	for refusal, want := range map[service.Refusal]error{
		service.WrongCluster: ErrWrongCluster, service.BadOp: clerk.ErrRefused,
	} {
		withRouter(t, 1, func(r *rig, c *router) {
			r.refuse = func(request string) service.Refusal {
				return map[string]service.Refusal{"read at 1/0": refusal}[request]
			}
			require.ErrorIs(r, r.read(c, time.Second), want)
			require.Equal(r, 1, r.count("read at 1/0"))
		})
	}
}

// The group may just be slow, so its client must not depend on the controller.
func TestStuckRequestGoesOnWhileTheControllerIsDown(t *testing.T) {
	withRouter(t, 1, func(r *rig, c *router) {
		r.reply(slices.Repeat([]result{refused(errNotYet, 1)}, triesPerCheck)...)
		r.refuse = func(request string) service.Refusal {
			if request == "query -1" {
				return r.hang(request)
			}
			return ""
		}
		require.NoError(r, r.read(c, 2*checkTimeout))
		require.Equal(r, []string{"475 query -1", "1475 read at 1/0"},
			r.timeline()[triesPerCheck:])
	})
}

func TestRefreshThatWaitsForAnotherEndsWithItsContext(t *testing.T) {
	withRouter(t, 1, func(r *rig, c *router) {
		r.refuse = r.hang
		go c.refresh(r.Context(), 1)
		r.sleep(time.Millisecond)
		require.Equal(r, checkTimeout, took(func() { c.tryRefresh(r.Context()) }))
		require.Equal(r, []string{"query -1"}, r.asked())
		require.False(r, c.refreshing.TryAcquire(1), "the first query has lost its turn")
	})
}

func TestClientExpectsAStoreAtOnce(t *testing.T) {
	c := NewClient(nil, nil)
	c.Expect(rigCtrler)
	require.EqualValues(t, rigCtrler, c.router.ctrler.Cluster())
}
