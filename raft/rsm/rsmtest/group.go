package rsmtest

import (
	"context"
	"errors"
	"slices"
	"strings"
	"sync"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/raft/rsm"
)

// op is an operation of a journal: it adds a line or deletes all lines.
type op struct {
	Line  string
	Empty bool
}

// A journal is a slow state machine that keeps lines. It counts the calls of Apply that come after
// Kill.
type journal struct {
	mu       sync.Mutex
	lines    []string
	applying time.Duration // how long Apply takes
	saving   time.Duration // how long encoding a snapshot takes
	killed   bool          // the replica's Kill has returned
	late     int           // calls of Apply after that
}

// Apply returns the number of lines.
func (j *journal) Apply(o op) int {
	j.mu.Lock()
	takes := j.applying
	if j.killed {
		j.late++
	}
	j.mu.Unlock()
	time.Sleep(takes)
	j.mu.Lock()
	defer j.mu.Unlock()
	if o.Empty {
		j.lines = nil
	} else {
		j.lines = append(j.lines, o.Line)
	}
	return len(j.lines)
}

func (j *journal) Capture() func() ([]byte, error) {
	j.mu.Lock()
	defer j.mu.Unlock()
	text := strings.Join(j.lines, "\n")
	takes := j.saving
	return func() ([]byte, error) {
		time.Sleep(takes)
		return []byte(text), nil
	}
}

func (j *journal) Restore(b []byte) error {
	j.mu.Lock()
	defer j.mu.Unlock()
	j.lines = nil
	if len(b) > 0 {
		j.lines = strings.Split(string(b), "\n")
	}
	return nil
}

func (j *journal) read() []string {
	j.mu.Lock()
	defer j.mu.Unlock()
	return slices.Clone(j.lines)
}

func (j *journal) calledLate() int {
	j.mu.Lock()
	defer j.mu.Unlock()
	return j.late
}

func (j *journal) take(applying, saving time.Duration) {
	j.mu.Lock()
	defer j.mu.Unlock()
	j.applying, j.saving = applying, saving
}

// replica is a server of a journal.
type replica struct {
	*rsm.Server[op, int]
	journal *journal
	process *sim.Process
}

func (r *replica) Kill() {
	r.Server.Kill()
	r.journal.mu.Lock()
	defer r.journal.mu.Unlock()
	r.journal.killed = true
}

// group is a world with three replicas of a journal. Clients call their methods directly, since
// these scenarios are about a service and its Raft.
type group struct {
	*sim.World
	*Replicas

	mu       sync.Mutex
	replicas [3]*replica // each server's last incarnation
}

// withDefaultLimits has the scenarios in which several operations must be in the log at once.
var withDefaultLimits = []string{"TestCrashInApply", "TestCrashWhilePaused",
	"TestDiskFailsInApply", "TestSnapshotOvertakes"}

func newGroup(w *sim.World, change func(*rsm.Config)) *group {
	g := &group{World: w}
	g.Replicas = NewReplicas(w, "rsm", len(g.replicas), func(p Peer) Server {
		c := rsm.Config{Servers: p.Ends, Me: p.Me, Persister: p.Persister}
		p.Simulated(&c)
		change(&c)
		p.DrawLimits(withDefaultLimits...)(&c)
		r := &replica{journal: &journal{}, process: p.Process}
		r.Server = rsm.Start[op, int](r.journal, c)
		p.Serve(r.Raft())
		g.mu.Lock()
		defer g.mu.Unlock()
		if p.Process.Alive() { // otherwise its successor may have started meanwhile
			g.replicas[p.Me] = r
		}
		return r
	})
	g.Start()
	return g
}

func (g *group) replica(i int) *replica {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.replicas[i]
}

// elected waits for a leader among the given servers, or all, and returns its number.
func (g *group) elected(among ...int) (leader int) {
	if len(among) == 0 {
		among = g.All()
	}
	found := g.Eventually(electionBound, func() bool {
		i := slices.IndexFunc(among, func(i int) bool {
			_, leads := g.replica(i).Raft().GetState()
			return leads && g.World.Machine(g.Servers[i]).Up()
		})
		if i >= 0 {
			leader = among[i]
		}
		return i >= 0
	})
	if !found {
		g.FailAndExit(CheckLeaderIsElected, "None of the servers %v leads within %v.",
			g.Names(among...), electionBound)
	}
	return leader
}

// Limits for elections and answers.
const (
	electionBound = 2 * time.Second
	answerBound   = 5 * time.Second
)

// agree checks that all replicas soon hold these lines.
func (g *group) agree(lines ...string) {
	var differs int
	if !g.Eventually(answerBound, func() bool {
		differs = slices.IndexFunc(g.replicas[:], func(r *replica) bool {
			return !slices.Equal(r.journal.read(), lines)
		})
		return differs < 0
	}) {
		has := g.replica(differs).journal.read()
		g.FailAndExit(replicasApplySameOperations,
			"%sServer %d has %q instead of %q.", contract.Difference(has, lines), differs, has,
			lines)
	}
}

// A client numbers its operations and retries them until it knows the result.
type client struct {
	g       *group
	session int64
	seq     int64
}

func (g *group) client() *client {
	c := &client{g: g}
	c.until(func(ctx context.Context, r *replica) (err error) {
		c.session, err = r.Open(ctx, 0)
		return err
	})
	return c
}

// submit executes an operation. The only possible error is that the session has expired.
func (c *client) submit(o op) (result int, err error) {
	c.seq++
	err = c.until(func(ctx context.Context, r *replica) (err error) {
		result, err = r.Submit(ctx, rsm.Request{Session: c.session, Seq: c.seq}, o)
		return err
	})
	if err == nil {
		c.g.Count(sim.CountOperations)
	}
	return result, err
}

// write adds a line and checks that the session has not expired.
func (c *client) write(line string) int {
	n, err := c.submit(op{Line: line})
	if err != nil {
		c.g.FailAndExit(CheckSessionInUseIsKept, "The operation %q is refused: %v.", line, err)
	}
	return n
}

// until calls ask for the leader until it succeeds or the session has expired.
func (c *client) until(ask func(context.Context, *replica) error) error {
	for end := c.g.Now() + answerBound; c.g.Now() < end; c.g.Sleep(7 * time.Millisecond) {
		ctx, cancel := context.WithTimeout(context.Background(), answerBound)
		err := ask(ctx, c.g.replica(c.g.elected()))
		cancel()
		if err == nil || errors.Is(err, rsm.ErrSessionExpired) {
			return err
		}
	}
	c.g.FailAndExit(sim.CheckLiveness, "A client has got no answer within %v.", answerBound)
	return nil
}
