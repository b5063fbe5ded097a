package raft

import (
	"bytes"
	"context"
	"errors"
	"log/slog"
	"reflect"
	"runtime"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"6.824/labrpc"
	"6.824/labrpc/loop"
	"6.824/raft/consensus"
)

// A logbook has a peer's log records.
type logbook struct {
	mu   sync.Mutex
	text strings.Builder
}

func (l *logbook) Write(b []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.Write(b)
}

func (l *logbook) count(message string) int {
	l.mu.Lock()
	defer l.mu.Unlock()
	return strings.Count(l.text.String(), message)
}

func (l *logbook) use(c *Config) {
	c.Logger = slog.New(slog.NewTextHandler(l, &slog.HandlerOptions{Level: slog.LevelDebug}))
}

// A byHand is peer 0 of 3. The test chooses its batches, and plays the other peers.
type byHand struct {
	*driver
	logbook
	t     *testing.T
	roles []bool
}

// withHand calls f in virtual time, and on one processor, so that a goroutine which the driver
// starts has not run yet when the batch ends.
func withHand(t *testing.T, disk Storage, f func(*byHand), change ...func(*Config)) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	synctest.Test(t, func(t *testing.T) {
		h := &byHand{t: t}
		h.driver = stillLoop(t, NewPersister(disk), append(change, h.use, func(c *Config) {
			c.ObserveRole = func(_ int, leads bool) { h.roles = append(h.roles, leads) }
		})...)
		defer time.Sleep(2 * hangTime) // let writes end
		defer h.rf.Kill()
		f(h)
	})
}

// posted takes the events out of the mailbox.
func (h *byHand) posted() (events []event) {
	h.rf.mailbox.Run(func(_ time.Duration, batch []event) (time.Duration, bool) {
		events = append(events, batch...)
		return loop.Never, false
	})
	return events
}

// do handles one batch with these events after those in the mailbox, and returns their waiters.
func (h *byHand) do(inputs ...any) (waiters []*waiter) {
	synctest.Wait()
	batch := h.posted()
	for _, in := range inputs {
		w := newWaiter()
		w.loan.period = h.rf.period.Load()
		waiters, batch = append(waiters, w), append(batch, event{in, w})
	}
	_, goesOn := h.turn(h.now, batch)
	require.Equal(h.t, !h.rf.stopping(), goesOn)
	state := func() []any {
		answers := 0
		for _, w := range waiters {
			if w.answered() {
				answers++
			}
		}
		x := h.extra
		return []any{answers, *h.node, h.node.Deadline(), x.headers.Err(), x.spools, x.disk.writing,
			len(h.starts), len(h.requests), len(h.snapshots), len(x.reads.waiting),
			len(x.changes.waiting), x.changes.transfer, h.published}
	}
	before := state()
	synctest.Wait()
	require.True(h.t, reflect.DeepEqual(before, state()), "another goroutine uses the driver")
	return waiters
}

func (h *byHand) after(d time.Duration) {
	time.Sleep(d)
	h.do()
	h.do()
}

func (h *byHand) reply(from int, m consensus.Message) {
	h.rf.notify(response{from: from, reply: m})
	h.do()
}

// lead makes the peer the leader of term 1.
func (h *byHand) lead() {
	h.now = h.node.Deadline()
	h.do()
	h.reply(1, &consensus.RequestVoteReply{Term: 1, VoteGranted: true, PreVote: true})
	h.reply(1, &consensus.RequestVoteReply{Term: 1, VoteGranted: true})
	h.after(time.Second) // it writes the cluster's ID
}

// acknowledge lets both followers store the whole log, and the service receive it.
func (h *byHand) acknowledge() {
	last := h.node.Status().LastIndex
	for from := 1; from <= 2; from++ {
		h.reply(from, &consensus.AppendEntriesReply{Term: 1, Success: true, Match: last, Seq: 1})
	}
	h.rf.applier.lastSent.Store(int64(last))
}

func heartbeat(leader int) consensus.Receive {
	return consensus.Receive{From: leader,
		Msg: &consensus.AppendEntriesArgs{Term: 1, LeaderID: leader}}
}

func TestEachCallerOfABatchGetsItsOwnAnswerOnce(t *testing.T) {
	withHand(t, &memory{}, func(h *byHand) {
		h.lead()
		ask := func(round int) any {
			return consensus.Receive{From: 1, Msg: &consensus.RequestVoteArgs{Round: round}}
		}
		for round := range 2 {
			ws := h.do(ask(1), consensus.Propose{}, ask(2), consensus.Propose{},
				consensus.Receive{Msg: &consensus.RequestVoteArgs{}}, consensus.Compact{})
			time.Sleep(time.Millisecond)
			h.do()
			require.Equal(t, []int{1, 2*round + 1, 2, 2*round + 2}, []int{
				ws[0].reply.(*consensus.RequestVoteReply).Round, ws[1].index,
				ws[2].reply.(*consensus.RequestVoteReply).Round, ws[3].index})
			require.Nil(t, ws[4].reply, "a request from itself")
			for _, w := range ws {
				require.True(t, w.answered())
			}
		}
		ws := h.do(consensus.Propose{}, consensus.Read{}, consensus.ChangeMembers{ID: 1,
			Members: consensus.Servers(2)}, consensus.Transfer{To: 1}, consensus.Propose{},
			consensus.Receive{From: 1, Msg: &consensus.AppendEntriesArgs{Term: 2, LeaderID: 1}})
		start, read, change, transfer, lateStart := ws[0], ws[1], ws[2], ws[3], ws[4]
		require.Equal(t, 5, start.index)
		require.Equal(t, ErrNotLeader, read.err)
		require.Equal(t, ErrNotLeader, change.err)
		require.NoError(t, transfer.err, "its target leads")
		require.Zero(t, lateStart.index, "a command is refused during a transfer")
		require.Equal(t, 1, lateStart.term)
		for _, w := range ws {
			require.True(t, w.answered())
		}
		require.Zero(t, len(h.starts)+len(h.requests)+len(h.snapshots))
		require.Zero(t, len(h.extra.reads.waiting)+len(h.extra.changes.waiting))
		require.Nil(t, h.extra.changes.transfer)
	})
}

// A leader whose disk hangs is checked once in each DiskTimeout, and goes on while that helps.
func TestLeaderWaitsForItsDiskOnlyOnceNothingElseGoesOn(t *testing.T) {
	const limit = 3 * time.Second
	for name, tc := range map[string]struct {
		meanwhile func(*byHand)
		waits     bool
	}{
		"all is applied":  {func(*byHand) {}, false},
		"more is applied": {func(h *byHand) { h.acknowledge() }, false},
		"a snapshot is taken": {func(h *byHand) {
			h.do(consensus.Compact{Index: 1})
		}, true},
		"an entry is not applied": {func(h *byHand) {
			h.do(consensus.Propose{})
			time.Sleep(limit)
			h.do()
			time.Sleep(limit - 1)
			h.do()
			require.Equal(t, Leader, h.rf.Status().Role, "it has had too little time")
			time.Sleep(time.Nanosecond)
		}, true},
	} {
		disk := &hangingStorage{}
		withHand(t, disk, func(h *byHand) {
			h.lead()
			disk.next.Store("Sync")
			h.do(consensus.Propose{})
			h.acknowledge()
			time.Sleep(limit - 1)
			h.do()
			require.Zero(t, h.count("the leader's disk hangs"))
			time.Sleep(time.Nanosecond)
			h.do()
			h.do()
			require.Equal(t, 1, h.count("the leader's disk hangs"))
			tc.meanwhile(h)
			h.do()
			role, suspensions, reported := Leader, 0, []bool{false, true}
			if tc.waits {
				role, suspensions, reported = Follower, 1, []bool{false, true, false}
			}
			require.Equal(t, role, h.rf.Status().Role, name)
			require.Equal(t, suspensions, h.count("suspended"), name)
			require.Equal(t, suspensions, h.count("resumed"), name)
			require.Equal(t, reported, h.roles, name)
		})
	}
}

// newWaiter returns a waiter that no period wakes. A second answer blocks, and fails the test.
func newWaiter() *waiter { return &waiter{wake: make(chan bool, 1)} }

func (w *waiter) answered() bool { return len(w.wake) > 0 }

func TestPausedMachineHasNoHungDisk(t *testing.T) {
	withHand(t, &memory{}, func(h *byHand) {
		h.lead()
		h.do(consensus.Propose{})
		require.Equal(t, 1, h.rf.Status().Unwritten, "a real disk is never waited for")
		time.Sleep(time.Minute)
		h.do()
		require.Equal(t, Leader, h.rf.Status().Role)
		require.Zero(t, h.rf.Status().Unwritten)
		require.Zero(t, h.count("hangs"))
	})
}

// The end of a write that the driver has waited for says nothing about the next write.
func TestOnlyItsOwnEndCompletesABackgroundWrite(t *testing.T) {
	disk := &slowStorage{latency: time.Millisecond}
	withHand(t, disk, func(h *byHand) {
		h.lead()
		h.do(consensus.Propose{})
		h.acknowledge()
		earlier := h.extra.disk.writing
		h.do(consensus.Propose{})
		require.Same(t, earlier, h.extra.disk.writing, "there is one write at a time")
		require.True(t, h.do(consensus.Compact{Index: 1})[0].answered())
		h.do(consensus.Propose{})
		h.rf.notify(earlier)
		h.do()
		require.NotNil(t, h.extra.disk.writing)
		require.Equal(t, 1, h.rf.Status().Unwritten)
	})
}

// In a simulation, only a disk that has been slow is written in the background.
func TestFastDiskIsWaitedFor(t *testing.T) {
	for latency, unwritten := range map[time.Duration]int{slowWrite: 0, slowWrite + 1: 1} {
		withHand(t, &slowStorage{latency: latency}, func(h *byHand) {
			h.lead()
			h.do(consensus.Propose{})
			require.Equal(t, unwritten, h.rf.Status().Unwritten)
		}, func(c *Config) { c.Host = &testHost{pace: 1} })
	}
}

// Whatever the driver waits for, a hung disk suspends the peer after exactly DiskTimeout. Only a
// leader has a role to report, and a killed peer reports nothing and never serves again.
func TestEachWaitForTheDiskIsWatched(t *testing.T) {
	for name, wait := range map[string]func(*byHand, *hangingStorage){
		"a write": func(h *byHand, _ *hangingStorage) {
			h.do(consensus.Receive{From: 1, Msg: &consensus.AppendEntriesArgs{Term: 1, LeaderID: 1,
				Entries: consensus.EntriesOf(consensus.Entry{Term: 1})}})
		},
		"the sync after a start": func(h *byHand, _ *hangingStorage) {
			h.now = time.Second
			h.do()
		},
		"the mark of a loss": func(h *byHand, disk *hangingStorage) {
			disk.next.Store("Replace")
			_ = h.extra.disk.saveIdentity(h.extra.headers.MarkLost())
		},
	} {
		for _, killed := range []bool{false, true} {
			disk := &hangingStorage{}
			storeLog(t, NewPersister(disk), nil)
			withHand(t, disk, func(h *byHand) {
				h.do()
				disk.next.Store("Sync")
				go func() {
					time.Sleep(h.rf.config.DiskTimeout - 1)
					assert.NoError(t, h.rf.unavailable(), name)
					if killed {
						h.rf.Kill()
					}
					time.Sleep(2 * time.Nanosecond)
					assert.Error(t, h.rf.unavailable(), name)
				}()
				wait(h, disk)
				time.Sleep(hangTime)
				require.Equal(t, !killed, h.rf.unavailable() == nil, name)
				suspensions := 1
				if killed {
					suspensions = 0
				}
				require.Equal(t, suspensions, h.count("suspended"), name)
				require.Equal(t, suspensions, h.count("resumed"), name)
				require.Equal(t, []bool{false}, h.roles, name)
			})
		}
	}
}

func TestOnlyTheNewestSnapshotOfABatchIsWritten(t *testing.T) {
	disk := &memory{}
	withHand(t, disk, func(h *byHand) {
		entries := []consensus.Entry{{Term: 1}, {Term: 1}, {Term: 1}, {Term: 1}}
		h.do(consensus.Receive{From: 1, Msg: &consensus.AppendEntriesArgs{Term: 1, LeaderID: 1,
			Entries: consensus.EntriesOf(entries...), LeaderCommit: 4}})
		compact := func(index int, mark byte) any {
			return consensus.Compact{Index: index, Snapshot: []byte{mark}}
		}
		ws := h.do(compact(1, 'a'), compact(2, 'b'), compact(4, 'c'), compact(3, 'd'),
			compact(4, 'e'))
		ws = append(ws, h.do(compact(4, 'f'))...)
		require.Equal(t, "c", string(disk.Snapshot()))
		for _, w := range ws {
			require.True(t, w.answered())
		}
		require.Equal(t, 1, h.count("snapshot=4"), "it is logged")
	})
}

// A read is forwarded only by a follower that may do so and can reach its leader, and only once.
func TestWhichReadsAreForwarded(t *testing.T) {
	for name, spoil := range map[string]func(*byHand) any{
		"": func(*byHand) any { return consensus.Read{} },
		"turned off": func(h *byHand) any {
			h.rf.config.ForwardReads = false
			return consensus.Read{}
		},
		"no end": func(h *byHand) any { h.rf.peers[1] = nil; return consensus.Read{} },
		"no leader": func(h *byHand) any {
			h.now = time.Second
			h.do()
			return consensus.Read{}
		},
		"a stranger's": func(*byHand) any { return forwardedRead{&readArgs{From: 2}} },
		"forwarded": func(h *byHand) any {
			other := stillLoop(t, MakePersister())
			other.rf.me = 2
			other, err := other.rf.restore(MakePersister())
			require.NoError(t, err)
			return forwardedRead{&readArgs{2, other.extra.headers.Header(0)}}
		},
	} {
		withHand(t, &memory{}, func(h *byHand) {
			net := labrpc.NewNetwork(labrpc.Options{})
			defer net.Cleanup()
			h.do(heartbeat(1))
			h.rf.peers[0], h.rf.peers[1] = net.Dial(0, 0), net.Dial(0, 1)
			w := h.do(spoil(h))[0]
			require.Equal(t, name != "", w.answered() && errors.Is(w.err, ErrNotLeader), name)
		}, func(c *Config) { c.ForwardReads = true })
	}
}

// A removed server may never receive the entries up to the index.
func TestRemovedServerRefusesAConfirmedRead(t *testing.T) {
	withHand(t, &memory{}, func(h *byHand) {
		finish := func(reply readReply) *waiter {
			w := newWaiter()
			h.extra.reads.unconfirmed[1] = w
			h.rf.notify(confirmedRead{1, reply})
			h.do()
			require.True(t, w.answered())
			return w
		}
		h.do(heartbeat(1))
		require.Equal(t, 7, finish(readReply{true, 7}).index)
		require.NoError(t, finish(readReply{true, 7}).err)
		require.ErrorIs(t, finish(readReply{}).err, ErrNotLeader)
		others := consensus.Entry{Term: 1, NoOp: true, Data: []byte{2, 1, 2, 0, 0}}
		h.do(consensus.Receive{From: 1, Msg: &consensus.AppendEntriesArgs{Term: 1, LeaderID: 1,
			Entries: consensus.EntriesOf(others), LeaderCommit: 1}})
		require.ErrorIs(t, finish(readReply{true, 7}).err, ErrNotLeader)
		require.Len(t, h.roles, 2, "a new term, and the removal")
		members, index := h.rf.Members()
		require.Equal(t, []any{[]int{1, 2}, 1}, []any{members.Voters, index})
	})
}

func TestEachServerIsDialedUntilThereIsAnEnd(t *testing.T) {
	end, dials := &labrpc.ClientEnd{}, 0
	rf := &Raft{peers: []*labrpc.ClientEnd{end}}
	require.Same(t, end, rf.clientEnd(0))
	require.Nil(t, rf.clientEnd(1), "there is no Dial")
	rf.config.Dial = func(int) *labrpc.ClientEnd {
		dials++
		return []*labrpc.ClientEnd{nil, end}[min(dials-1, 1)]
	}
	require.Nil(t, rf.clientEnd(1))
	require.Same(t, end, rf.clientEnd(1))
	require.Same(t, end, rf.clientEnd(1))
	require.Equal(t, 2, dials)
}

// Canned is a peer that gives the same reply to each append.
type Canned struct{ reply consensus.AppendEntriesReply }

func (c *Canned) AppendEntries(_ *consensus.AppendEntriesArgs, r *consensus.AppendEntriesReply) {
	*r = c.reply
}

func TestEachCallEndsWithOneEventOfItsKind(t *testing.T) {
	request := &consensus.AppendEntriesArgs{Term: 1}
	failed := response{from: 1, request: request}
	whole := consensus.AppendEntriesReply{Term: 1}
	for reply, want := range map[*consensus.AppendEntriesReply]any{
		nil: failed, {}: failed, &whole: response{1, request, &whole},
	} {
		withHand(t, &memory{}, func(h *byHand) {
			net := labrpc.NewNetwork(labrpc.Options{})
			defer net.Cleanup()
			if reply != nil {
				server := labrpc.MakeServer()
				server.AddService(labrpc.MakeService(&Canned{*reply}))
				net.AddServer(1, server)
			}
			call(h.rf, net.Dial(0, 1), 1, "Canned.AppendEntries", request,
				new(consensus.AppendEntriesReply))
			time.Sleep(time.Minute)
			require.Equal(t, []event{{input: want}}, h.posted())
		})
	}
}

// A call that has been given an error before it was queued has no effect, and takes no memory.
func TestRefusedCallLeavesNoEvent(t *testing.T) {
	withHand(t, &memory{}, func(h *byHand) {
		ended, cancel := context.WithCancel(context.Background())
		cancel()
		_, err := h.rf.ReadIndex(ended)
		require.ErrorIs(t, err, context.Canceled)
		h.do(heartbeat(1))
		h.rf.suspend()
		require.Equal(t, -1, h.rf.Status().Leader)
		_, err = h.rf.ReadIndex(context.Background())
		require.ErrorIs(t, err, ErrDiskHung)
		var reply readReply
		h.rf.ForwardedRead(&readArgs{}, &reply)
		require.Zero(t, reply)
		require.Empty(t, h.posted())
	})
}

// Neither the status nor the service hears of a batch during whose write the peer was killed.
func TestKillEndsTheBatch(t *testing.T) {
	withHand(t, &slowStorage{latency: time.Second}, func(h *byHand) {
		time.AfterFunc(time.Millisecond, h.rf.Kill)
		require.False(t, h.do(heartbeat(1))[0].answered())
		require.Empty(t, h.roles)
		h.publish()
		require.Equal(t, Status{VotedFor: -1, Leader: -1}, h.rf.Status())
		require.False(t, h.rf.mailbox.Post(event{}), "the mailbox is open")
		h.rf.fail(errBroken)
		require.NoError(t, h.rf.Err())
		require.Zero(t, h.count("stopped"))
	})
}

// A refusal is a failed request whose header may show this peer's own mistake.
func TestRefusalCountsInItsOwnBatch(t *testing.T) {
	withHand(t, &memory{}, func(h *byHand) {
		h.lead()
		h.rf.notify(response{from: 1, reply: &consensus.TimeoutNowReply{Header: "malformed"}})
		h.do()
		require.Equal(t, 1, h.count("malformed header"))
		require.Equal(t, Leader, h.rf.Status().Role)
		h.rf.notify(response{0, &consensus.TimeoutNowArgs{},
			&consensus.TimeoutNowReply{Header: h.extra.headers.Header(1)}})
		h.do()
		require.ErrorIs(t, h.rf.Err(), ErrIdentity, "it has called itself")
	})
}

// A removed server returns the last members that it has heard of, whatever its status says.
func TestMembersFollowEachNoticeOfRemoval(t *testing.T) {
	withHand(t, &memory{}, func(h *byHand) {
		h.now = time.Second
		h.do()
		for voter := 1; voter <= 2; voter++ {
			h.reply(1, &consensus.RequestVoteReply{PreVote: true, Removal: &consensus.Removal{
				Index: voter, Term: 1, Members: []byte{1, byte(voter), 0, 0}}})
			members, index := h.rf.Members()
			require.Equal(t, []any{[]int{voter}, voter}, []any{members.Voters, index})
		}
	})
}

// The order of a peer's calls must not depend on the scheduler.
func TestEachCallBeginsAtOnce(t *testing.T) {
	withHand(t, &memory{}, func(h *byHand) {
		var want []consensus.Message
		for _, m := range []consensus.Message{&consensus.RequestVoteArgs{},
			&consensus.AppendEntriesArgs{}, &consensus.InstallSnapshotArgs{},
			&consensus.TimeoutNowArgs{}} {
			out := &consensus.Output{Messages: []consensus.Send{{To: 1, Msg: m}}} // 1 has no end
			require.NoError(t, h.send(out))
			want = append(want, m)
		}
		got := h.posted()
		require.Len(t, got, len(want))
		for i, e := range got {
			require.IsType(t, want[i], e.input.(response).request)
		}
	})
}

// A write in the background that fails does not count, and none follows it.
func TestFailedBackgroundWriteIsTheLast(t *testing.T) {
	for _, awaited := range []bool{false, true} {
		disk := &lateFailure{}
		withHand(t, disk, func(h *byHand) {
			h.lead()
			disk.err = errBroken
			h.do(consensus.Propose{})
			size := disk.StateSize()
			if awaited {
				h.do(consensus.Receive{From: 1, Msg: &consensus.TimeoutNowReply{Term: 2}})
			}
			time.Sleep(time.Second)
			require.ErrorIs(t, h.rf.Err(), errBroken)
			require.NoError(t, h.extra.disk.saveIdentity(h.extra.headers.MarkLost()))
			require.Equal(t, []int{1, size}, []int{h.rf.Status().Unwritten, disk.StateSize()})
		})
	}
}

// lateFailure takes a millisecond for each Sync, which then returns err.
type lateFailure struct {
	memory
	err error
}

func (s *lateFailure) Sync() error {
	time.Sleep(time.Millisecond)
	return s.err
}

// The node sees an event before the next one, unless its caller has been given an error.
func TestEachEventStepsTheNodeAtOnce(t *testing.T) {
	withHand(t, &memory{}, func(h *byHand) {
		h.lead()
		h.extra.disk.writing = &backgroundWrite{}
		for _, in := range []any{h.extra.disk.writing, heartbeat(0), loadEnded{},
			response{reply: &consensus.TimeoutNowReply{}}, consensus.Compact{},
			consensus.Propose{}, consensus.Read{}, consensus.Transfer{}, consensus.ChangeMembers{},
			consensus.CancelChange{}, response{},
			spoolOffer{consensus.CompactSaved{},
				&spoolWriter{spool: &faultySpool{disk: &faultyStorage{}}}},
		} {
			for _, ended := range []bool{true, false} {
				before, w := *h.node, newWaiter()
				if w.loan.period = new(period); ended {
					w.loan.period.end()
				}
				h.now++
				if handled := h.extra.step(event{in, w}); !handled {
					h.step(event{in, w})
				}
				require.Equal(t, ended, reflect.DeepEqual(before, *h.node), "%T", in)
			}
		}
	})
}

func TestChangeIsCanceledWithItsContext(t *testing.T) {
	withHand(t, &memory{}, func(h *byHand) {
		for id := uint64(1); id <= 2; id++ {
			ctx, cancel := context.WithTimeout(context.Background(), time.Second)
			defer cancel()
			require.ErrorIs(t, h.rf.Change(ctx, Members{}), context.DeadlineExceeded)
			require.Equal(t, consensus.CancelChange{ID: id}, h.posted()[1].input)
		}
	})
}

// An accepted command does not wait for the disk. A refused one waits for the status that explains
// it. A vote waits for its own write, which follows the one in the background.
func TestEachAnswerComesAtItsPlaceInTheBatch(t *testing.T) {
	disk := &slowStorage{latency: time.Second}
	withHand(t, disk, func(h *byHand) {
		h.lead()
		h.after(time.Minute)
		h.do(consensus.Propose{})
		require.NotNil(t, h.extra.disk.writing)
		accepted, refused := newWaiter(), newWaiter()
		h.rf.mailbox.Post(event{consensus.Propose{}, accepted})
		h.rf.notify(response{from: 1, reply: &consensus.TimeoutNowReply{Term: 2}})
		h.rf.mailbox.Post(event{consensus.Propose{}, refused})
		time.AfterFunc(time.Millisecond,
			func() { assert.True(t, accepted.answered() && !refused.answered()) })
		h.do()
		require.True(t, refused.answered())
		got, err := recoverState(disk.State(), nil)
		require.NoError(t, err)
		require.Equal(t, []int{2, 2}, []int{got.Term, len(got.Entries)})
	})
}

// A leader confirms each read of its own cluster, and asks nobody else, not even itself.
func TestWhichReadsALeaderRefuses(t *testing.T) {
	withHand(t, &memory{}, func(h *byHand) {
		h.lead()
		h.rf.peers[0] = &labrpc.ClientEnd{}
		refused := h.do(consensus.Transfer{To: 1}, consensus.Read{})[1]
		require.ErrorIs(t, refused.err, ErrNotLeader)
	}, func(c *Config) { c.ForwardReads = true })
	withHand(t, &memory{}, func(h *byHand) {
		h.lead()
		ws := h.do(consensus.Read{}, consensus.Read{}, forwardedRead{&readArgs{From: 2}})
		require.True(t, ws[2].answered() && errors.Is(ws[2].err, ErrNotLeader), "a stranger's")
		h.after(time.Second)
		h.reply(1, &consensus.AppendEntriesReply{Term: 1, Success: true, Match: 1, Round: 1,
			Seq: 1})
		require.True(t, ws[0].answered() && ws[1].answered())
		require.Equal(t, []int{1, 1}, []int{ws[0].index, ws[1].index})
	})
}

// A disk without a cluster may just be the wrong one, so it is left as it is.
func TestOnlyTheDiskOfAClusterIsMarkedAsLost(t *testing.T) {
	for _, led := range []bool{false, true} {
		disk := &memory{}
		withHand(t, disk, func(h *byHand) {
			if led {
				h.lead()
			} else {
				h.do(heartbeat(1))
			}
			before := disk.State()
			require.Error(t, h.extra.markIfLost(ErrLostState))
			require.Equal(t, led, !bytes.Equal(before, disk.State()))
		})
	}
}
