package shardkv

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/kvraft/store"
	"6.824/raft"
	"6.824/raft/rsm"
	"6.824/raft/rsm/clerk"
	"6.824/raft/rsm/service"
)

// hinted takes the token of a hint, and reports whether there was one.
func hinted(hint chan struct{}) bool {
	select {
	case <-hint:
		return true
	default:
		return false
	}
}

// Only a piece that the group needs reaches its log, and only a copy that it has is confirmed.
func TestInstallInEveryState(t *testing.T) {
	withRig(t, 2, func(r *rig) {
		combinations(func(n []int) {
			state, num, part, known := State(n[0]), 1+n[1], n[2], n[3] == 1
			halted, kv := n[4] == 1, []*ShardKV{r.kv, r.follower}[n[5]]
			r.place(2, state)
			r.change(func(m *guardedMachine) { // has the first piece of copy 1
				m.shards[0], m.arrived[0] = newShard(), cursorAfter(0, 1)
				m.shards[0].add(pieceOf(0, 1, 0))
				m.receipts[0] = map[int]receipt{1: {min(num, 2), 1}}
			})
			r.haltIf(halted)
			type outcome struct {
				Refusal service.Refusal
				Err     Err
				Next    cursor
				Logged  int
			}
			want, arrived := outcome{Err: OK}, num == 1 || num == 2 && state == Serving
			switch {
			case num == 2 && state != Awaiting && state != Serving:
				want.Refusal = service.WrongCluster
			case kv != r.kv && (halted || !arrived):
				want.Refusal = service.WrongLeader
			case halted, num == 3:
				want.Err = errNotYet
			case arrived && known:
				want.Next.End = true
			case arrived:
				want.Err = errNotThisCopy
			case known:
				want.Next, want.Logged = cursorAfter(0, 1+part), part
			default: // the transfer starts over
				want.Next, want.Logged = cursorAfter(0, 1-part), 1
			}
			var reply installReply
			stamp := int64(2 - n[3])
			hinted(kv.configHint)
			kv.Install(&installArgs{Num: num, Piece: pieceOf(0, stamp, part),
				From: origin{1, stamp}}, &reply)
			if want.Err == errNotYet && !halted {
				require.True(r, hinted(kv.configHint), "the group must ask the controller")
			}
			got := outcome{reply.Refusal, reply.Err, reply.Next, r.logged()}
			require.Equal(r, want, got, "%v", n)
			require.Equal(r, r.cluster(), reply.Cluster)
		}, 5, 3, 2, 2, 2, 2)
	})
}

type clientReply = service.ResultReply[result]

func (r *rig) open(kv *ShardKV) (reply clientReply) {
	kv.Open(&openArgs{}, &reply)
	return reply
}

func (r *rig) put(kv *ShardKV, session, seq int64, value string) (reply clientReply) {
	kv.Write(&service.WriteArgs[store.Op]{Request: rsm.Request{Session: session, Seq: seq},
		Op: store.Op{Kind: store.Put, Key: keyOf(0), Value: value}}, &reply)
	return reply
}

func (r *rig) get(kv *ShardKV, to service.Addressee) (reply clientReply) {
	o := store.Op{Kind: store.Get, Key: keyOf(0)}
	kv.Read(&service.ReadArgs[store.Op]{Op: o, To: to}, &reply)
	return reply
}

// A refusal costs no log entry, and tells the client which configuration the group has.
func TestClientRequestsInEveryState(t *testing.T) {
	withRig(t, 2, func(r *rig) {
		combinations(func(n []int) {
			state, halted := State(n[0]), n[1] == 1
			r.place(2, state)
			r.haltIf(halted)
			require.Equal(r, service.WrongLeader, r.open(r.follower).Refusal)
			opened := r.open(r.kv)
			replies := []clientReply{opened,
				r.put(r.kv, opened.Result.Session, 1, "v"), r.get(r.kv, service.Addressee{})}
			want := refused(ErrWrongGroup, 2)
			switch {
			case halted:
				want = refused(errNotYet, 0)
			case state == Awaiting:
				want.Err = errNotYet
			case state == Serving:
				require.Equal(r, done(1), replies[1].Result)
				require.Equal(r, "v", replies[2].Result.Value)
				require.Equal(r, 2, r.logged())
				return
			}
			for _, reply := range replies {
				require.Equal(r, want, reply.Result, "%v", n)
				require.Empty(r, reply.Refusal)
			}
			require.Zero(r, r.logged())
		}, 5, 2)
	})
}

func TestLogDecidesIfTheViewIsOutOfDate(t *testing.T) {
	withRig(t, 1, func(r *rig) {
		outdate := func(seen, actual State) {
			r.place(2, seen)
			v := r.view()
			r.place(2, actual)
			r.kv.view.Store(v)
		}
		outdate(Serving, Leaving)
		require.Equal(r, refused(ErrWrongGroup, 2), r.open(r.kv).Result)
		outdate(Awaiting, Serving)
		var reply installReply
		r.kv.Install(&installArgs{Num: 2, From: origin{1, 1}}, &reply)
		require.Equal(r, errNotThisCopy, reply.Err)
	})
}

func TestRefusedReadHasNoResult(t *testing.T) {
	withRig(t, 1, func(r *rig) {
		r.place(1, Serving)
		reply := r.get(r.kv, service.Addressee{Group: 3})
		require.Equal(r, service.WrongCluster, reply.Refusal)
		require.Zero(r, reply.Result)
		r.haltIf(true)
		r.kv.Kill()
		require.Error(r, r.kv.ctx.Err())
		require.Error(r, r.kv.rsm.Err())
		reply = r.get(r.kv, service.Addressee{})
		require.Equal(r, service.WrongLeader, reply.Refusal)
		require.Zero(r, reply.Result)
	})
}

// Whether or not a write fits into the log, its session decides what the client hears.
func TestWritesOfEverySizeAndAge(t *testing.T) {
	withRig(t, 1, func(r *rig) {
		large := strings.Repeat("x", rigMaxEntry)
		r.place(2, Serving, Awaiting)
		dropped, session := r.open(r.kv).Result.Session, r.open(r.kv).Result.Session
		r.change(func(m *guardedMachine) { m.shards[0].sessions.Trim(1) })
		require.Equal(r, service.Dropped, r.put(r.kv, dropped, 1, "v").Refusal)
		for _, value := range []string{"v", large} {
			reply := r.put(r.kv, session, 2, value)
			require.Equal(r, done(1), reply.Result)
			require.Empty(r, reply.Refusal)
			require.Equal(r, service.Expired, r.put(r.kv, session, 1, value).Refusal)
			require.Equal(r, service.Expired, r.put(r.kv, session+1, 1, value).Refusal)
		}
		require.Equal(r, service.TooLarge, r.put(r.kv, session, 3, large).Refusal)
		var opened clientReply
		r.kv.propose(service.Addressee{}, op{Kind: open, Op: store.Op{Value: large}}, &opened)
		require.Equal(r, service.TooLarge, opened.Refusal, "only a write has a session")
		r.excuse(3)
		require.Equal(r, refused(errNotYet, 2), r.put(r.kv, session, 2, large).Result)

		var reply installReply
		r.kv.Install(&installArgs{Num: 2, Shard: 1,
			Piece: piece{Pairs: []store.Pair{{Value: large}}}}, &reply)
		require.Equal(r, service.TooLarge, reply.Refusal)
	})
}

func TestStatusInEveryState(t *testing.T) {
	withRig(t, 2, func(r *rig) {
		status := func(kv *ShardKV) (reply service.ResultReply[GroupStatus]) {
			kv.Status(&service.Addressee{Group: 2}, &reply)
			return reply
		}
		other := errors.New("no loss")
		combinations(func(n []int) {
			state, excused, refusedAt := []State{Serving, Leaving}[n[0]], 2+n[1], 2+n[2]
			halted, trouble := n[3] == 1, []*error{nil, &errWiped, &other}[n[4]]
			r.place(3, state)
			r.excuse(excused)
			r.haltIf(halted)
			r.kv.guard.refusedAt.Store(int64(refusedAt))
			r.kv.guard.trouble.Store(trouble)
			want := GroupStatus{Cluster: r.cluster(), Num: 3, States: [nShards]State{state},
				Halted: halted || excused == 4}
			if trouble != nil {
				want.Trouble, want.Lost = (*trouble).Error(), trouble != &other
			} else if state == Leaving && excused == 2 && refusedAt == 3 {
				want.Trouble, want.Lost = errOtherCopy.Error(), true
			}
			require.Equal(r, want, status(r.kv).Result, "%v", n)
		}, 2, 3, 3, 2, 3)
		require.Equal(r, service.WrongLeader, status(r.follower).Refusal)
		require.Zero(r, status(r.follower).Result)
	})
}

func TestControllerHearsOnlyOfAChangeThatHasSucceeded(t *testing.T) {
	withRig(t, 2, func(r *rig) {
		both, names := raft.Members{Voters: []int{0, 1}}, []string{"new"}
		require.NoError(r, r.kv.Change(r.Context(), both, nil), "the group has not joined")
		r.place(1)
		require.ErrorIs(r, r.follower.Change(r.Context(), both, names), raft.ErrNotLeader)
		require.Empty(r, r.asked())
		require.NoError(r, r.kv.Change(r.Context(), both, names))
		require.Equal(r, []string{"relocate"}, r.asked())
		r.fail("relocate")
		require.ErrorIs(r, r.kv.Change(r.Context(), both, names), clerk.ErrRefused)
	})
}

func TestOnlyTheLoggedControllerMayAnswer(t *testing.T) {
	withRig(t, 1, func(r *rig) {
		r.change(func(m *guardedMachine) { m.ctrler = rigCtrler + 1 })
		require.EqualValues(r, rigCtrler+1, r.kv.ctrler.Cluster())
	})
}

func TestViewWakesWhoeverHasWork(t *testing.T) {
	withRig(t, 1, func(r *rig) {
		var seen []Transition
		var v view
		v.states = [nShards]State{0, 1, 2, 3, 4}
		for _, transitions := range []int64{5, 5, 7, 6} {
			v.transitions = transitions
			hinted(r.kv.configHint)
			r.kv.publish(v, func(t Transition) { seen = append(seen, t) })
			require.True(r, hinted(r.kv.configHint))
			for i, state := range v.states {
				require.Equal(r, state == Leaving, hinted(r.kv.leavingHint[i]), "%v", state)
			}
		}
		require.Equal(r,
			[]Transition{{2, 5, 0, v.states}, {2, 7, 0, v.states}, {2, 6, 0, v.states}}, seen)
	})
}

// After a restored controller, two groups may send one shard for one configuration. A group that
// is told that its copy has arrived deletes it, so it must be the copy that the recipient has.
func TestOnlyTheCopyThatIsServedIsConfirmed(t *testing.T) {
	withRig(t, 1, func(r *rig) {
		combinations(func(senders []int) {
			r.place(2, Awaiting)
			var next [2]int
			for _, s := range senders {
				from := origin{GID: 1 + 2*s, Stamp: int64(1 + s)}
				var reply installReply
				r.kv.Install(&installArgs{Num: 2, Piece: pieceOf(0, from.Stamp, next[s]),
					From: from}, &reply)
				if !reply.Next.End {
					next[s] = reply.Next.Offset
					continue
				}
				var got string
				r.change(func(m *guardedMachine) {
					got = m.shards[0].pairs.Read(store.Op{Kind: store.Get, Key: keyOf(0)}).Value
				})
				require.Equal(r, strings.Repeat(fmt.Sprint(from.Stamp), copyLength), got,
					"%v", senders)
			}
		}, 2, 2, 2, 2, 2)
	})
}
