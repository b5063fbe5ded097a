package rsm

import (
	"context"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc"
	"6.824/raft"
)

// journal is a machine that records its operations. The operation "panic" makes it panic, and
// "forget" makes it forget them.
type journal struct{ done []string }

// Shrunk implements [Shrinker].
func (j *journal) Shrunk() bool { return len(j.done) == 0 }

func (j *journal) Apply(op string) int {
	if op == "panic" {
		panic("no such thing")
	}
	if op == "forget" {
		j.done = nil
		return 0
	}
	j.done = append(j.done, op)
	return len(j.done)
}

func (j *journal) Capture() func() ([]byte, error) {
	text := strings.Join(j.done, "\n")
	return func() ([]byte, error) { return []byte(text), nil }
}

func (j *journal) Restore(b []byte) error {
	j.done = nil
	if len(b) > 0 {
		j.done = strings.Split(string(b), "\n")
	}
	return nil
}

// cluster is a replicated journal in a bubble.
type cluster struct {
	t          *testing.T
	net        *labrpc.Network
	config     func(*Config)
	persisters []*raft.Persister
	machines   []*journal
	servers    []*Server[string, int]
}

// inBubble calls f with a cluster of n servers, in virtual time.
func inBubble(t *testing.T, n int, config func(*Config), f func(*cluster)) {
	synctest.Test(t, func(t *testing.T) {
		net := labrpc.NewNetwork(labrpc.Options{Settle: synctest.Wait})
		net.SetDefault(labrpc.Conditions{Delay: labrpc.Uniform(100*time.Microsecond,
			2*time.Millisecond)})
		c := &cluster{
			t: t, net: net, config: config, persisters: make([]*raft.Persister, n),
			machines: make([]*journal, n), servers: make([]*Server[string, int], n),
		}
		for me := range n {
			c.persisters[me] = raft.MakePersister()
			c.start(me)
		}
		defer func() {
			for _, s := range c.servers {
				s.Kill()
			}
			net.Cleanup()
		}()
		f(c)
	})
}

// start starts a server from its persister.
func (c *cluster) start(me int) {
	quiet := slog.New(slog.DiscardHandler)
	config := Config{Me: me, Persister: c.persisters[me], Logger: quiet,
		Rand: rand.New(rand.NewPCG(1, uint64(me)))}
	for to := range c.servers {
		config.Servers = append(config.Servers, c.net.Dial(fmt.Sprint(me), fmt.Sprint(to)))
	}
	config.Raft.Rand = rand.New(rand.NewPCG(2, uint64(me)))
	if c.config != nil {
		c.config(&config)
	}
	c.machines[me] = &journal{}
	c.servers[me] = Start[string, int](c.machines[me], config)
	s := labrpc.MakeServer()
	s.AddService(labrpc.MakeService(c.servers[me].Raft()))
	c.net.AddServer(fmt.Sprint(me), s)
}

// leader waits for a leader among the given servers, or all.
func (c *cluster) leader(among ...int) int {
	end := time.Now().Add(10 * time.Second)
	for ; time.Now().Before(end); time.Sleep(10 * time.Millisecond) {
		for me, s := range c.servers {
			if _, leads := s.Raft().GetState(); leads &&
				(len(among) == 0 || slices.Contains(among, me)) {
				return me
			}
		}
	}
	c.t.Fatal("no leader")
	return 0
}

func (c *cluster) others(me int) (others []int) {
	for i := range c.servers {
		if i != me {
			others = append(others, i)
		}
	}
	return others
}

// isolate partitions a server from the others.
func (c *cluster) isolate(me int) {
	rest := []any{}
	for _, i := range c.others(me) {
		rest = append(rest, fmt.Sprint(i))
	}
	c.net.Partition([]any{fmt.Sprint(me)}, rest)
}

// look calls f on the goroutine of a server's machine, whether the server leads or not.
func (c *cluster) look(me int, f func()) {
	r := &reader{query: f, done: make(chan error, 1)}
	require.NoError(c.t, c.servers[me].wait(context.Background(), r))
}

// done returns the operations that a server's machine has executed.
func (c *cluster) done(me int) (done []string) {
	c.look(me, func() { done = slices.Clone(c.machines[me].done) })
	return done
}

func (c *cluster) open(me int) int64 {
	session, err := c.servers[me].Open(context.Background(), 0)
	require.NoError(c.t, err)
	return session
}

func TestSubmitOnce(t *testing.T) {
	inBubble(t, 3, nil, func(c *cluster) {
		ctx, s := context.Background(), c.servers[c.leader()]
		session, err := s.Open(ctx, 0)
		require.NoError(t, err)
		for range 3 { // a repeated request has the result of the first
			n, err := s.Submit(ctx, Request{session, 1}, "a")
			require.NoError(t, err)
			require.Equal(t, 1, n)
		}
		n, err := s.Submit(ctx, Request{session, 5}, "b") // numbers may be left out
		require.NoError(t, err)
		require.Equal(t, 2, n)
		_, err = s.Submit(ctx, Request{session, 4}, "c")
		require.ErrorIs(t, err, ErrStale)
		_, err = s.Submit(ctx, Request{session + 1000, 1}, "c")
		require.ErrorIs(t, err, ErrSessionExpired)
		_, err = s.Submit(ctx, Request{session, 0}, "c")
		require.ErrorIs(t, err, ErrSessionExpired)
		time.Sleep(time.Second)
		for me := range c.servers {
			require.Equal(t, []string{"a", "b"}, c.done(me))
		}
	})
}

func TestFollowerRefuses(t *testing.T) {
	inBubble(t, 3, nil, func(c *cluster) {
		leader := c.leader()
		session := c.open(leader)
		follower := c.servers[c.others(leader)[0]]
		began := time.Now()
		_, err := follower.Submit(context.Background(), Request{session, 1}, "a")
		require.ErrorIs(t, err, ErrWrongLeader)
		require.ErrorIs(t, follower.Read(context.Background(),
			func() { t.Error("a follower's state was shown") }), ErrWrongLeader)
		_, err = follower.Open(context.Background(), 0)
		require.ErrorIs(t, err, ErrWrongLeader)
		require.Zero(t, time.Since(began))
	})
}

// A leader that can't commit fails its callers when it steps down, and their operations are not
// executed when it returns.
func TestDeposedLeaderAnswersWaiters(t *testing.T) {
	inBubble(t, 3, nil, func(c *cluster) {
		old := c.leader()
		session := c.open(old)
		c.isolate(old)
		began := time.Now()
		_, err := c.servers[old].Submit(context.Background(), Request{session, 1}, "lost")
		require.ErrorIs(t, err, ErrWrongLeader)
		require.Less(t, time.Since(began), time.Second)
		require.ErrorIs(t, c.servers[old].Read(context.Background(), func() {}), ErrWrongLeader)

		heir := c.leader(c.others(old)...)
		n, err := c.servers[heir].Submit(context.Background(), Request{session, 1}, "kept")
		require.NoError(t, err)
		require.Equal(t, 1, n)
		c.net.Heal()
		time.Sleep(2 * time.Second)
		require.Equal(t, []string{"kept"}, c.done(old))
	})
}

// Propose applies an operation once per call, and returns the result of that call.
func TestPropose(t *testing.T) {
	inBubble(t, 3, nil, func(c *cluster) {
		ctx, old := context.Background(), c.leader()
		for want := range 3 {
			n, err := c.servers[old].Propose(ctx, "same")
			require.NoError(t, err)
			require.Equal(t, want+1, n)
		}
		_, err := c.servers[c.others(old)[0]].Propose(ctx, "at a follower")
		require.ErrorIs(t, err, ErrWrongLeader)

		// Two concurrent ones, of which one takes the other's place in the log.
		c.isolate(old)
		lost := make(chan error, 1)
		go func() {
			_, err := c.servers[old].Propose(ctx, "lost")
			lost <- err
		}()
		heir := c.leader(c.others(old)...)
		n, err := c.servers[heir].Propose(ctx, "kept")
		require.NoError(t, err)
		require.Equal(t, 4, n)
		c.net.Heal()
		require.ErrorIs(t, <-lost, ErrWrongLeader)
		time.Sleep(2 * time.Second)
		for me := range c.servers {
			require.Equal(t, []string{"same", "same", "same", "kept"}, c.done(me))
		}
		c.servers[heir].Kill()
		_, err = c.servers[heir].Propose(ctx, "too late")
		require.ErrorIs(t, err, ErrStopped)
	})
}

func TestContextEndsWait(t *testing.T) {
	inBubble(t, 3, nil, func(c *cluster) {
		s := c.servers[c.leader()]
		session, err := s.Open(context.Background(), 0)
		require.NoError(t, err)
		c.isolate(c.leader())
		ctx, cancel := context.WithTimeout(context.Background(), 50*time.Millisecond)
		defer cancel()
		_, err = s.Submit(ctx, Request{session, 1}, "a")
		require.ErrorIs(t, err, context.DeadlineExceeded)
		require.ErrorIs(t, s.Read(ctx, func() {}), context.DeadlineExceeded)
		s.mu.Lock()
		defer s.mu.Unlock()
		require.Len(t, s.waiters, 1, "the command counts while it is in the log")
	})
}

func TestBackPressure(t *testing.T) {
	inBubble(t, 3, func(c *Config) { c.MaxInFlight = 4 }, func(c *cluster) {
		s := c.servers[c.leader()]
		session, err := s.Open(context.Background(), 0)
		require.NoError(t, err)
		answers := make(chan error, 10)
		for i := range 10 {
			go func() {
				if i%2 == 0 {
					answers <- s.Read(context.Background(), func() {})
				} else {
					_, err := s.Submit(context.Background(), Request{session, int64(i + 1)}, "a")
					answers <- err
				}
			}()
		}
		busy := 0
		for range 10 {
			if <-answers == ErrBusy {
				busy++
			}
		}
		require.Equal(t, 6, busy)
		_, err = s.Submit(context.Background(), Request{session, 100}, "a")
		require.NoError(t, err)
	})
}

// A few large operations exhaust the bound in bytes. Alone, an operation of any size is accepted.
func TestBackPressureInBytes(t *testing.T) {
	inBubble(t, 3, func(c *Config) { c.MaxInFlightBytes = 1000 }, func(c *cluster) {
		s := c.servers[c.leader()]
		answers := make(chan error, 10)
		for range 10 {
			go func() {
				_, err := s.Propose(context.Background(), strings.Repeat("a", 300))
				answers <- err
			}()
		}
		busy := 0
		for range 10 {
			if <-answers == ErrBusy {
				busy++
			}
		}
		require.Equal(t, 7, busy)
		_, err := s.Propose(context.Background(), strings.Repeat("a", 5000))
		require.NoError(t, err)
		require.True(t, s.admission.Idle())
	})
}

func TestReadsSeeWhatWasAnswered(t *testing.T) {
	inBubble(t, 3, nil, func(c *cluster) {
		leader := c.leader()
		s, session := c.servers[leader], c.open(leader)
		for i := range 20 {
			n, err := s.Submit(context.Background(), Request{session, int64(i + 1)}, "a")
			require.NoError(t, err)
			before := s.Raft().Status().LastIndex
			seen := 0
			require.NoError(t, s.Read(context.Background(),
				func() { seen = len(c.machines[leader].done) }))
			require.Equal(t, n, seen)
			require.Equal(t, before, s.Raft().Status().LastIndex,
				"a read writes nothing to the log")
		}
	})
}

func TestSnapshotKeepsSessions(t *testing.T) {
	inBubble(t, 3, func(c *Config) { c.MaxRaftState = 1000 }, func(c *cluster) {
		s := c.servers[c.leader()]
		session, err := s.Open(context.Background(), 0)
		require.NoError(t, err)
		const many = 200
		for i := range many {
			_, err := s.Submit(context.Background(), Request{session, int64(i + 1)}, fmt.Sprint(i))
			require.NoError(t, err)
			require.Less(t, s.config.Persister.RaftStateSize(), 2000)
		}
		require.Positive(t, s.config.Persister.SnapshotSize())
		for me, s := range c.servers {
			s.Kill()
			c.start(me)
		}
		s = c.servers[c.leader()]
		n, err := s.Submit(context.Background(), Request{session, many}, "again")
		require.NoError(t, err)
		require.Equal(t, many, n, "the last result survives the restart")
		n, err = s.Submit(context.Background(), Request{session, many + 1}, "next")
		require.NoError(t, err)
		require.Equal(t, many+1, n)
	})
}

// A snapshot that has what the machine has deleted is replaced at once.
func TestSnapshotWhenTheStateShrinks(t *testing.T) {
	const limit = 10_000
	inBubble(t, 3, func(c *Config) { c.MaxRaftState = limit }, func(c *cluster) {
		s := c.servers[c.leader()]
		do := func(op string) {
			_, err := s.Propose(context.Background(), op)
			require.NoError(t, err)
			time.Sleep(time.Second)
		}
		do(strings.Repeat("x", limit))
		for _, p := range c.persisters {
			require.Greater(t, p.SnapshotSize(), limit)
		}
		do("forget")
		for _, p := range c.persisters {
			require.Less(t, p.SnapshotSize(), 100)
		}
	})
}

// All servers drop the least recently used session at the same log position, and keep none of its
// state.
func TestSessionsExpire(t *testing.T) {
	inBubble(t, 3, func(c *Config) { c.MaxSessions = 3 }, func(c *cluster) {
		leader := c.leader()
		s := c.servers[leader]
		a, b, d := c.open(leader), c.open(leader), c.open(leader)
		_, err := s.Submit(context.Background(), Request{a, 1}, "a")
		require.NoError(t, err)
		e := c.open(leader) // drops b, since a was used after it
		_, err = s.Submit(context.Background(), Request{b, 1}, "b")
		require.ErrorIs(t, err, ErrSessionExpired)
		for _, session := range []int64{a, d, e} {
			_, err = s.Submit(context.Background(), Request{session, 2}, "x")
			require.NoError(t, err)
		}
		for range 100 {
			c.open(leader)
		}
		time.Sleep(time.Second)
		for me, s := range c.servers {
			require.Equal(t, []string{"a", "x", "x", "x"}, c.done(me))
			c.look(me, func() { require.Equal(t, 3, s.sessions.Len()) })
		}
	})
}

func TestPanicIsReported(t *testing.T) {
	inBubble(t, 3, nil, func(c *cluster) {
		leader := c.leader()
		s, session := c.servers[leader], c.open(leader)
		_, err := s.Submit(context.Background(), Request{session, 1}, "panic")
		require.ErrorIs(t, err, ErrStopped)
		require.ErrorContains(t, s.Err(), `applying string panic at index`)
		require.ErrorContains(t, s.Err(), "no such thing")
		_, err = s.Submit(context.Background(), Request{session, 2}, "a")
		require.ErrorIs(t, err, ErrStopped)
		require.ErrorIs(t, s.Read(context.Background(), func() {}), ErrStopped)
	})
}

func TestKillAnswersAll(t *testing.T) {
	inBubble(t, 3, nil, func(c *cluster) {
		leader := c.leader()
		s, session := c.servers[leader], c.open(leader)
		c.isolate(leader)
		answers := make(chan error, 2)
		go func() {
			_, err := s.Submit(context.Background(), Request{session, 1}, "a")
			answers <- err
		}()
		go func() { answers <- s.Read(context.Background(), func() {}) }()
		time.Sleep(10 * time.Millisecond)
		s.Kill()
		s.Kill()
		require.ErrorIs(t, <-answers, ErrStopped)
		require.ErrorIs(t, <-answers, ErrStopped)
	})
}
