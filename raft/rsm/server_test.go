package rsm

import (
	"bytes"
	"context"
	"errors"
	"log/slog"
	"math/rand/v2"
	"runtime"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"6.824/labrpc"
	"6.824/raft"
	"6.824/raft/consensus"
	"6.824/raft/internal/locktest"
	"6.824/raft/rsm/internal/admit"
)

// A loner is a replica that reaches none of its peers. A test plays its Raft and its applier.
type loner struct {
	*Server[string, int]
	journal journal
	log     bytes.Buffer
}

// withLoner calls f in virtual time, and on one processor, so that work which is left to another
// goroutine has not been done yet when a call returns.
func withLoner(t *testing.T, config Config, f func(*loner)) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	synctest.Test(t, func(*testing.T) {
		l := &loner{}
		config.Persister, config.Logger = raft.MakePersister(),
			slog.New(slog.NewTextHandler(&l.log, nil))
		if config.Servers == nil {
			config.Servers = make([]*labrpc.ClientEnd, 3)
		}
		l.Server = Start[string, int](&l.journal, config)
		defer requireAtRest(t, l.Server)
		defer l.Kill()
		time.Sleep(time.Second)
		synctest.Wait()
		f(l)
	})
}

// requireAtRest lets the applier of a killed server pass its gate, and then checks that the server
// counts no call and no byte.
func requireAtRest(t *testing.T, s *Server[string, int]) {
	time.Sleep(time.Hour)
	s.mu.Lock()
	defer s.mu.Unlock()
	assert.Empty(t, s.waiters)
	assert.Zero(t, s.retries.Load())
	assert.True(t, s.admission.Idle())
}

// A gate is a host that calls a function whenever the applier passes its gate.
type gate func()

func (gate) Pace() float64   { return 1 }
func (gate) Gate()           {}
func (g gate) GateOf(string) { g() }

func sleeps(d time.Duration) gate { return func() { time.Sleep(d) } }

// bare returns a server without a Raft and an applier.
func bare(maxInFlight int) *Server[string, int] {
	return &Server[string, int]{config: Config{MaxInFlight: maxInFlight},
		waiters: map[Request]*waiter[int]{}, admission: admit.New(admit.Limits{})}
}

// only is the list of servers of a replica that leads.
var only = []*labrpc.ClientEnd{nil}

// entry returns the message for a proposal at an index.
func (l *loner) entry(index int, op string) raft.ApplyMsg {
	c := proposalCommand(1)
	c.header = l.header
	b, _ := l.operations.encode(c, &op)
	return raft.ApplyMsg{CommandValid: true, CommandIndex: index, Command: raft.Raw(b)}
}

// commit plays a leader that commits op at each index up to last.
func (l *loner) commit(last int, op string) {
	e := consensus.Entry{Term: 1, Data: append([]byte{0xff}, l.entry(1, op).Command.(raft.Raw)...)}
	l.Raft().AppendEntries(&consensus.AppendEntriesArgs{Term: 1, LeaderID: 1, LeaderCommit: last,
		Entries: consensus.EntriesOf(slices.Repeat([]consensus.Entry{e}, last)...)},
		new(consensus.AppendEntriesReply))
}

func TestSettingsHaveDefaultsAndReachRaft(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := Start[string, int](&journal{}, Config{Servers: only, Service: "kv"})
		defer s.Kill()
		require.Equal(t, []any{1 << 14, 64 << 20, slog.Default(), "kv"},
			[]any{s.config.MaxInFlight,
				s.config.MaxInFlightBytes, s.config.Logger, s.Raft().Identity().Name})
	})
	var roles []bool
	given := Config{Servers: only, Service: "kv", MaxInFlight: 1, MaxInFlightBytes: -1,
		Rand: rand.New(rand.NewPCG(1, 1)), Raft: raft.Config{Cluster: "east", MaxTransferBytes: 5,
			ObserveRole: func(_ int, leads bool) { roles = append(roles, leads) }}}
	withLoner(t, given, func(l *loner) {
		synctest.Wait()
		require.Equal(t, []any{1, -1, "kv east", []bool{true}}, []any{l.config.MaxInFlight,
			l.config.MaxInFlightBytes, l.Raft().Identity().Name, roles})
		require.Same(t, given.Rand, l.config.Rand)
		l.Raft().Start(func() {})
		require.Contains(t, l.log.String(), "refused a command", "Raft shares the logger")
		l.Raft().AppendEntries(&consensus.AppendEntriesArgs{Term: 2, LeaderID: 1},
			new(consensus.AppendEntriesReply))
		require.Equal(t, []bool{true, false}, roles, "the observer runs on Raft's loop")
	})
	given.Raft.Logger = slog.New(slog.DiscardHandler)
	withLoner(t, given, func(l *loner) {
		l.Raft().Start(func() {})
		require.Empty(t, l.log.String(), "unless it has its own")
	})
}

func TestPausedHostUsesNoMachine(t *testing.T) {
	for name, wake := range map[string]func(*loner){
		"an entry": func(l *loner) { l.commit(1, "a") },
		"a read": func(l *loner) {
			_ = l.queue(&reader{query: func() { l.journal.Apply("a") }, done: make(chan error, 1)})
		},
	} {
		for _, killed := range []bool{false, true} {
			var resumed chan struct{}
			withLoner(t, Config{Host: gate(func() { <-resumed })}, func(l *loner) {
				resumed = make(chan struct{})
				wake(l)
				synctest.Wait()
				require.Empty(t, l.journal.done, name)
				if killed {
					l.Kill()
				}
				close(resumed)
				synctest.Wait()
				require.Equal(t, killed, len(l.journal.done) == 0, name)
			})
		}
	}
}

// In a simulation, the scheduler must not decide between a read and an entry of one instant.
func TestEntryComesBeforeAReadOfTheSameInstant(t *testing.T) {
	var gates atomic.Int32
	slow := gate(func() { gates.Add(1); time.Sleep(time.Second) })
	withLoner(t, Config{Host: slow}, func(l *loner) {
		var seen int
		r := &reader{query: func() { seen = len(l.journal.done) }, done: make(chan error, 1)}
		require.NoError(t, l.queue(r))
		synctest.Wait()
		l.wakeApplier()
		l.commit(1, "a")
		require.NoError(t, <-r.done)
		require.Equal(t, 1, seen)
		time.Sleep(time.Minute)
		require.EqualValues(t, 1, gates.Load(), "one turn serves both")
	})
}

// The applier counts the log's growth since the last snapshot, and skips what it has applied.
func TestOnlyNewMessagesAreAppliedAndCounted(t *testing.T) {
	withLoner(t, Config{}, func(l *loner) {
		l.config.MaxRaftState = 1000
		state, err := encodeSnapshot(l.header, l.sessions,
			(&journal{[]string{"s"}}).Capture())
		require.NoError(t, err)
		snapshot := func(index int) raft.ApplyMsg {
			return raft.ApplyMsg{SnapshotValid: true, SnapshotIndex: index, Snapshot: state}
		}
		one := entryOverhead + len(l.entry(1, "a").Command.(raft.Raw)) - 3 // without its header
		for i, step := range []struct {
			raft.ApplyMsg
			done            string
			applied, growth int
		}{
			{l.entry(1, "a"), "a", 1, one},
			{l.entry(1, "b"), "a", 1, one},
			{snapshot(1), "a", 1, one},
			{raft.ApplyMsg{CommandIndex: 7, SnapshotIndex: 7}, "a", 1, one},
			{raft.ApplyMsg{CommandValid: true, CommandIndex: 2}, "a", 2, one + entryOverhead},
			{l.entry(3, "forget"), "", 3, 1000},
			{snapshot(5), "s", 5, 0},
			{l.entry(5, "c"), "s", 5, 0},
			{l.entry(6, "d"), "sd", 6, one},
		} {
			require.NoError(t, l.applyMsg(step.ApplyMsg))
			require.Equal(t, []any{step.done, step.applied, step.growth, step.done == ""},
				[]any{strings.Join(l.journal.done, ""), l.applied, l.logGrowth, l.shrunk},
				"step %d", i)
		}
		require.EqualValues(t, len(state), l.lastSize.Load())
	})
}

func TestWhenASnapshotIsDue(t *testing.T) {
	for _, tc := range []struct {
		limit, growth, last int
		shrunk, due         bool
	}{
		{0, 99, 0, true, false}, {-1, 99, 0, true, false}, {1, 0, 0, true, false},
		{1, 1, 0, false, true}, {100, 49, 0, true, false}, {100, 50, 0, false, true},
		{100, 59, 120, false, false}, {100, 60, 120, false, true}, {100, 50, 120, true, true},
	} {
		s := &Server[string, int]{config: Config{MaxRaftState: tc.limit, LogRatio: 0.5},
			logGrowth: tc.growth, shrunk: tc.shrunk}
		s.lastSize.Store(int64(tc.last))
		require.Equal(t, tc.due, s.snapshotDue(), "%+v", tc)
	}
}

func TestWhenASnapshotWaitsForTheBacklog(t *testing.T) {
	const quarter = 2 << 20 // of the log
	for _, tc := range []struct {
		bound, growth, backlog int
		waits                  bool
	}{
		{0, 100, smallBacklog, false}, {0, 100, smallBacklog + 1, true},
		{0, quarter / 2, quarter / 4, false}, {0, quarter - 1, quarter, true},
		{0, quarter, 2 * quarter, false}, {smallBacklog, 100, quarter, false},
		{8 * quarter, 15 * quarter, 8 * quarter, true},
		{8 * quarter, 16 * quarter, 9 * quarter, false},
	} {
		c := Config{MaxRaftState: 100, Raft: raft.Config{MaxBacklogBytes: tc.bound}}
		c.setDefaults()
		require.Equal(t, tc.waits, c.waitsForBacklog(tc.growth, tc.backlog), "%+v", tc)
	}
}

// slowJournal takes a second to encode its state.
type slowJournal struct {
	journal
	captures int
}

func (j *slowJournal) Capture() func() ([]byte, error) {
	j.captures++
	encode := j.journal.Capture()
	return func() ([]byte, error) { time.Sleep(time.Second); return encode() }
}

func TestOneSnapshotIsSavedAtATimeAndTheNextFollows(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m, disk := &slowJournal{}, raft.MakePersister()
		s := alone(t, m, disk, 1)
		for _, op := range []string{"a", "b", "forget"} {
			_, err := s.Propose(t.Context(), op)
			require.NoError(t, err)
		}
		time.Sleep(time.Minute)
		synctest.Wait()
		require.Equal(t, []any{2, 3, 0, false, int64(disk.SnapshotSize())}, []any{m.captures,
			s.Raft().Status().SnapshotIndex, s.logGrowth, s.shrunk, s.lastSize.Load()})
	})
}

// A call waits only while its entry may still be applied with this server as its leader.
func TestWaiterFailsOnceItsLeadershipIsOver(t *testing.T) {
	for term := 2; term <= 3; term++ {
		for _, leads := range []bool{false, true} {
			s := bare(1)
			w, _, err := s.register(Request{1, 1})
			require.NoError(t, err)
			s.roleChanged(2, true) // Raft accepts commands before it reports that it leads
			s.roleChanged(term, leads)
			require.Equal(t, term > 2 || !leads, w.out.err == ErrWrongLeader)
		}
	}
}

func TestRetriesHaveABoundOfTheirOwn(t *testing.T) {
	s := bare(4)
	for attempt := range 1 + 4 {
		_, retry, err := s.register(Request{1, 1})
		require.NoError(t, err)
		require.Equal(t, attempt > 0, retry)
	}
	_, _, err := s.register(Request{1, 1})
	require.ErrorIs(t, err, ErrBusy)
	s.fail(errPanic)
	s.fail(ErrStopped)
	_, _, err = s.register(Request{2, 1})
	require.Equal(t, []error{ErrStopped, errPanic}, []error{err, s.err})
}

// The later attempt may be in the log.
func TestRefusalSparesTheWaiterOfALaterAttempt(t *testing.T) {
	s := bare(1)
	first, _, _ := s.register(Request{1, 1})
	s.failWaiters(ErrWrongLeader)
	later, _, _ := s.register(Request{1, 1})
	s.refuse(first, ErrBusy)
	require.Equal(t, ErrWrongLeader, first.out.err)
	require.Same(t, later, s.waiters[Request{1, 1}])
}

// A reader is served exactly when its index is applied, unless that can no longer happen.
func TestReaderWaitsForItsIndex(t *testing.T) {
	remove := func(l *loner) {
		others := consensus.Entry{Term: 1, NoOp: true, Data: []byte{2, 1, 2, 0, 0}}
		l.Raft().AppendEntries(&consensus.AppendEntriesArgs{Term: 1, LeaderID: 1, LeaderCommit: 1,
			Entries: consensus.EntriesOf(others)}, new(consensus.AppendEntriesReply))
	}
	newTerm := func(l *loner) {
		l.Raft().AppendEntries(&consensus.AppendEntriesArgs{Term: 2, LeaderID: 2},
			new(consensus.AppendEntriesReply))
	}
	waits := errors.New("no answer")
	for name, tc := range map[string]struct {
		then  func(*loner)
		want  error
		later error // of a reader for which nothing is left to apply
	}{
		"applied":  {func(l *loner) { l.commit(2, "b") }, nil, nil},
		"behind":   {func(l *loner) { l.commit(1, "a") }, waits, nil},
		"new term": {newTerm, ErrWrongLeader, nil},
		"silence":  {func(*loner) {}, ErrWrongLeader, nil},
		"removed":  {remove, ErrWrongLeader, nil},
		"killed":   {(*loner).Kill, ErrStopped, ErrStopped},
		"no raft":  {func(l *loner) { l.Raft().Kill() }, ErrStopped, ErrStopped},
	} {
		withLoner(t, Config{}, func(l *loner) {
			l.commit(0, "") // begins term 1
			read := func(index int) error {
				patience := time.Second
				if tc.want == waits { // only while the server has a leader
					patience = consensus.DefaultElectionTimeout / 3
				}
				ctx, cancel := context.WithTimeout(context.Background(), patience)
				defer cancel()
				r, served := &reader{term: 1, index: index, done: make(chan error, 1)}, false
				r.query = func() { served = true }
				err := l.wait(ctx, r)
				require.Equal(t, err == nil, served, name)
				if errors.Is(err, context.DeadlineExceeded) {
					return waits
				}
				return err
			}
			time.AfterFunc(time.Millisecond, func() { tc.then(l) })
			require.Equal(t, tc.want, read(2), name)
			require.Equal(t, tc.want, read(2), "%s, before the read", name)
			synctest.Wait()
			require.Equal(t, tc.later, read(l.applied), name)
			require.Empty(t, l.readers, name)
		})
	}
}

// A reader keeps waiting after a change of term if its index is already committed on this server.
func TestReaderOfACommittedIndexOutlastsItsTerm(t *testing.T) {
	var resumed chan struct{}
	withLoner(t, Config{Host: gate(func() { <-resumed })}, func(l *loner) {
		resumed = make(chan struct{})
		l.commit(1, "a")
		r := &reader{term: 1, index: 1, query: func() {}, done: make(chan error, 1)}
		require.NoError(t, l.queue(r))
		l.Raft().AppendEntries(&consensus.AppendEntriesArgs{Term: 2, LeaderID: 2},
			new(consensus.AppendEntriesReply))
		synctest.Wait()
		require.Empty(t, r.done)
		close(resumed)
		require.NoError(t, <-r.done)
	})
}

func TestFailedMachineStopsEverythingAndSaysWhy(t *testing.T) {
	withLoner(t, Config{Servers: only}, func(l *loner) {
		_, err := l.Propose(context.Background(), "panic")
		require.ErrorIs(t, err, ErrStopped)
		<-l.Raft().Done()
		synctest.Wait()
		require.ErrorContains(t, l.Err(), "applying string panic at index 1")
		require.Equal(t, 1, strings.Count(l.log.String(), "replica stopped"))
	})
	withLoner(t, Config{Servers: only, MaxRaftState: 1}, func(l *loner) {
		_, err := l.Propose(context.Background(), "a")
		require.NoError(t, err)
		synctest.Wait()
		l.Kill()
		require.Equal(t, ErrStopped, l.Err(), "at once")
		synctest.Wait()
		require.Empty(t, l.log.String())
	})
	for size, cut := range map[int]bool{493: false, 494: true} {
		require.Equal(t, cut, strings.Contains(describe(new(strings.Repeat("x", size))), "…"))
	}
}

func TestReadReportsWhyRaftHasNoIndex(t *testing.T) {
	inBubble(t, 3, nil, func(c *cluster) {
		leader := c.leader()
		s := c.servers[leader]
		c.isolate(leader)
		ctx, cancel := context.WithTimeout(context.Background(), time.Millisecond)
		defer cancel()
		require.Equal(t, context.DeadlineExceeded, s.Read(ctx, nil))
		time.AfterFunc(time.Millisecond, s.Raft().Kill)
		require.Equal(t, ErrStopped, s.Read(context.Background(), nil))
	})
}

// Numbers below 1 mark commands without a session, so no client may use them.
func TestRequestsBeginAtOne(t *testing.T) {
	withLoner(t, Config{Servers: only}, func(l *loner) {
		id, err := l.Open(context.Background(), 0)
		require.NoError(t, err)
		for _, r := range []Request{{0, 1}, {-1, 1}, {-2, 1}, {id, 0}, {id, -1}} {
			_, err := l.Submit(context.Background(), r, "a")
			require.ErrorIs(t, err, ErrSessionExpired, "%+v", r)
		}
		require.Equal(t, 1, l.Raft().Status().LastIndex)
		_, err = l.Submit(context.Background(), Request{1, 1}, "a")
		require.Equal(t, 2, l.Raft().Status().LastIndex, "%v", err)
		unique, err := l.UniqueID(context.Background())
		require.NoError(t, err)
		require.Equal(t, idAt(3), unique)
		require.Empty(t, l.journal.done)
	})
}

// Only a leader knows that an earlier leader, with a higher limit, has not executed the request.
func TestTooLargeRequestIsAnsweredFromItsSession(t *testing.T) {
	large, limited := strings.Repeat("x", 100), raft.Config{MaxTransferBytes: 100}
	withLoner(t, Config{Servers: only, Raft: limited}, func(l *loner) {
		ctx := context.Background()
		id, err := l.Open(ctx, 0)
		require.NoError(t, err)
		_, err = l.Submit(ctx, Request{id, 2}, "a")
		require.NoError(t, err)
		for seq, want := range map[int64]error{1: ErrStale, 2: nil, 3: ErrTooLarge} {
			got, err := l.Submit(ctx, Request{id, seq}, large)
			require.ErrorIs(t, err, want)
			require.Equal(t, want == nil, got == 1)
		}
		require.Zero(t, len(l.waiters))
	})
	withLoner(t, Config{Raft: limited}, func(l *loner) {
		_, err := l.Propose(context.Background(), large)
		require.Equal(t, ErrWrongLeader, err)
	})
}

func TestNoncesDifferAlthoughRandRepeatsItself(t *testing.T) {
	nonces := map[int64]bool{}
	for me := range 2 {
		for term := 1; term <= 2; term++ {
			config := Config{Me: me, Servers: make([]*labrpc.ClientEnd, 3), MaxSessions: 7,
				Rand: rand.New(rand.NewPCG(1, 1))}
			withLoner(t, config, func(l *loner) {
				l.Raft().RequestVote(&consensus.RequestVoteArgs{Term: term, CandidateID: 2},
					new(consensus.RequestVoteReply))
				o := l.Opening(5)
				require.Equal(t, Opening{5, 7, o.Nonce | 1<<62}, o)
				nonces[o.Nonce], nonces[l.nonce()] = true, true
			})
		}
	}
	require.Len(t, nonces, 8)
}

// Whatever comes between, each call gets exactly one answer.
func TestCriticalSectionsHaveNoGaps(t *testing.T) {
	var s *Server[string, int]
	var r *reader
	interrupt := func(call, other func()) { locktest.Interrupt(&s.mu, call, other) }
	reset := func() {
		s = bare(1)
		r = &reader{done: make(chan error, 1)}
	}
	stop := func() { s.fail(ErrStopped) }

	reset()
	var refusal error
	interrupt(func() { refusal = s.queue(r) }, stop)
	require.Equal(t, refusal == nil, len(r.done) == 1)

	reset()
	require.NoError(t, s.queue(r))
	var canceled bool
	interrupt(func() { canceled = s.dequeue(r) }, s.takeReady)
	require.Equal(t, canceled, len(s.ready) == 0)

	write := func() { _, _, _ = s.register(Request{}) }
	for _, pair := range [][2]func(){{write, stop}, {stop, write}} {
		reset()
		interrupt(pair[0], pair[1])
		require.Zero(t, len(s.waiters))
	}
}

// applyMsg applies a message in the form in which raft's NextRaw would return it.
func (l *loner) applyMsg(m raft.ApplyMsg) error {
	raw, isRaw := m.Command.(raft.Raw)
	if isRaw {
		m.Command = nil
	}
	return l.apply(message{m, raw})
}
