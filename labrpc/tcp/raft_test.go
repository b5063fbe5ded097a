package tcp

import (
	"log/slog"
	"math/rand/v2"
	"strconv"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"6.824/labrpc"
	"6.824/raft"
	"6.824/raft/consensus"
)

func makeRaft(t *testing.T, peers []*labrpc.ClientEnd, me int, change func(*raft.Config)) (
	*raft.Raft, chan raft.ApplyMsg) {
	applied := make(chan raft.ApplyMsg, 100)
	rf := raft.Make(peers, me, raft.MakePersister(), applied, change, func(c *raft.Config) {
		c.Logger = slog.New(slog.DiscardHandler)
	})
	t.Cleanup(rf.Kill)
	return rf, applied
}

func TestRaftHearsOnlyItsPeersUnderTheirOwnNames(t *testing.T) {
	certs := authority(t)
	rf, _ := makeRaft(t, make([]*labrpc.ClientEnd, 3), 2, func(c *raft.Config) {
		c.ElectionTimeout = time.Hour
	})
	// Not even the mistake of offering Raft to clients lets them in.
	addr := serve(t, newNode(t, Config{Security: certs("s")}), Services{Clients: serverOf(rf)})
	for _, c := range []struct{ caller, header, want string }{
		{"0", "", "no header"},
		{"1", "x", `claims to be from peer "0"`},
		{"c", "x", `claims to be from peer "0"`},
	} {
		end := newNode(t, Config{Security: certs(c.caller)}).Dial("s", addr)
		for method, args := range map[string]any{
			"RequestVote":     &consensus.RequestVoteArgs{Term: 9, Header: c.header},
			"AppendEntries":   &consensus.AppendEntriesArgs{Term: 9, Header: c.header},
			"InstallSnapshot": &consensus.InstallSnapshotArgs{Term: 9, Header: c.header},
			"TimeoutNow":      &consensus.TimeoutNowArgs{Term: 9, Header: c.header},
		} {
			err := end.Do("Raft."+method, args, new(int))
			assert.ErrorIs(t, err, ErrRefused, method)
			assert.ErrorContains(t, err, c.want, method)
		}
	}
	term, _ := rf.GetState()
	assert.Zero(t, term)
}

// watchForStall returns a flag that is set once the process has not run for the given time.
func watchForStall(t *testing.T, long time.Duration) *atomic.Bool {
	stalled := new(atomic.Bool)
	go func() {
		for t.Context().Err() == nil {
			before := time.Now()
			time.Sleep(time.Millisecond)
			stalled.CompareAndSwap(false, time.Since(before) > long)
		}
	}()
	return stalled
}

// Heartbeats overtake the chunks, which Raft must not take for lost.
func TestRaftSendsASnapshotOverASlowLinkOnce(t *testing.T) {
	certs := authority(t)
	zero, one := newNode(t, Config{Security: certs("0")}), newNode(t, Config{Security: certs("1")})
	follower, received := makeRaft(t, make([]*labrpc.ClientEnd, 2), 1, func(c *raft.Config) {
		c.Join = true
	})
	r := newRelay(t, serve(t, one, Services{Peers: serverOf(follower)}))
	r.rate.Store(1 << 20)
	leader, applied := makeRaft(t, make([]*labrpc.ClientEnd, 1), 0, func(c *raft.Config) {
		c.Dial = func(id int) *labrpc.ClientEnd { return zero.Dial(strconv.Itoa(id), r.addr) }
	})
	require.Eventually(t, func() bool {
		_, _, ok := leader.Start(1)
		return ok
	}, patience, often)
	snapshot := make([]byte, 2<<20)
	rand.NewChaCha8([32]byte{}).Read(snapshot)
	leader.Snapshot((<-applied).CommandIndex, snapshot)
	stalled := watchForStall(t, consensus.DefaultHeartbeat/2)
	require.NoError(t, leader.Change(t.Context(),
		raft.Members{Voters: []int{0}, Learners: []int{1}}))

	msg := <-received
	require.True(t, msg.SnapshotValid)
	assert.True(t, string(snapshot) == string(msg.Snapshot))
	if stalled.Load() {
		t.Skip("this process has had to wait for a core, so a timeout was right to resend chunks")
	}
	assert.Less(t, r.carried.Load(), int64(len(snapshot))*3/2)
}

// Otherwise a new leader's first heartbeat would wait for a handshake, which can take longer than
// an election timeout.
func TestRaftCandidateConnectsForItsAppends(t *testing.T) {
	_, _, addr := serveEcho(t, Config{}) // no Raft answers there, so the candidate never wins
	r := newRelay(t, addr)
	makeRaft(t, []*labrpc.ClientEnd{nil, newNode(t, Config{}).Dial("", r.addr)}, 0,
		func(*raft.Config) {})
	require.Eventually(t, func() bool { return r.connections.Load() == 2 }, patience, often)
}
