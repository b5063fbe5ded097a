package rsmtest

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
	"6.824/raft/rsm"
)

var (
	killEndsAllWaitingCalls = checks.Add(sim.Check{
		Name: "Kill ends all waiting calls",
		Kind: contract.Liveness,
	})
	noCallsAfterKill = checks.Add(sim.Check{
		Name: "a killed server's service is not called",
		Kind: contract.Safety,
	})
	serverStopsWithRaft = checks.Add(sim.Check{
		Name: "a server stops with its Raft",
		Kind: contract.Liveness,
	})
	snapshotThatIsDueIsTaken = checks.Add(sim.Check{
		Name:  "a snapshot that is due is taken",
		Kind:  contract.Space,
		Paper: "Raft extended, §7",
	})
	confirmedReadIsAnswered = checks.Add(sim.Check{
		Name: "a read that was confirmed is answered",
		Kind: contract.Liveness,
	})
	snapshotUpdatesService = checks.Add(sim.Check{
		Name:  "a snapshot brings a slow service up to date",
		Kind:  contract.Liveness,
		Paper: "Raft extended, §7",
	})
	oldestSessionIsDropped = checks.Add(sim.Check{
		Name:     "the session that was used least recently is dropped",
		Kind:     contract.Safety,
		Paper:    "Ongaro's dissertation, §6.3",
		Scripted: true,
	})
)

// Suite returns the suite of package rsm itself. It covers slow state machines, which the services
// don't have.
func Suite() *labtest.Suite {
	s := &labtest.Suite{Name: "raft/rsm", Scenarios: []labtest.Scenario{
		{
			Name: "TestSlowApply", Paper: "Raft extended, §5.2", Run: slowApply,
			Doc: "a server whose service takes seconds to apply an operation still votes, " +
				"follows and leads",
		}, {
			Name: "TestCrashInApply", Run: crashInApply,
			Doc: "a server is killed while its service applies an operation: all waiting " +
				"calls return at once",
		}, {
			Name: "TestCrashWhilePaused", Run: crashWhilePaused,
			Doc: "a server crashes while it is paused before an operation: its service never " +
				"applies it",
		}, {
			Name: "TestDiskFailsInApply", Run: diskFailsInApply,
			Doc: "a server's Raft fails while its service is busy: all waiting calls return " +
				"at once",
		}, {
			Name: "TestSnapshotFallsDue", Paper: "Raft extended, §7", Run: snapshotFallsDue,
			Doc: "a snapshot that falls due while another is being saved is taken next, even " +
				"if no operation follows",
		}, {
			Name: "TestSnapshotOvertakes", Paper: "Raft extended, §7", Run: snapshotOvertakes,
			Doc: "a service that is far behind continues from a snapshot, and waiting reads " +
				"are answered",
		}, {
			Name: "TestReadAfterRestart", Paper: "Ongaro's dissertation, §6.4",
			Run: readAfterRestart,
			Doc: "a read at a server that is still replaying its log waits for what was " +
				"committed before",
		}, {
			Name: "TestSessionOrderRestored", Paper: "Ongaro's dissertation, §6.3",
			Run: sessionOrderRestored,
			Doc: "a server that has restored a snapshot drops the same sessions as the others",
		}, {
			Name: "TestRefusals", Seeds: 10, Run: refusals,
			Doc: "clients repeat their requests at a busy service: none that was refused is " +
				"executed",
		}, {
			Name: "TestStalls", Seeds: 8, Stalls: sim.LongStalls,
			Doc: "goroutines stall while leaders are deposed and servers restart",
			Run: func(w *sim.World) { stalledJournal(w, -1) },
		}, {
			Name: "TestStallsWithSnapshots", Seeds: 8, Stalls: sim.LongStalls,
			Doc: "goroutines stall while leaders are deposed and servers restart from snapshots",
			Run: func(w *sim.World) { stalledJournal(w, 300) },
		},
	}}
	for i := range s.Scenarios {
		s.Scenarios[i].NoAddedFaults = "it looks into one incarnation of a server; try " +
			"kvraft's suite"
	}
	return s
}

func slowApply(w *sim.World) {
	g := newGroup(w, func(*rsm.Config) {})
	c := g.client()
	old := g.elected()
	slow := g.Others(old)[w.Rand("scenario").IntN(2)]
	g.replica(slow).journal.take(4*time.Second, 0)
	c.write("a")
	g.Sleep(200 * time.Millisecond) // now the slow server is applying "a"
	g.Crash(old)
	g.elected(g.Others(old)...)
	g.Start(old)
	g.replica(slow).journal.take(0, 0)
	c.write("b") // perhaps at the slow server, once it has caught up and leads
	g.agree("a", "b")
}

// busy makes the leader's service slow and starts two operations and a read there, which all have
// to wait. It returns the leader, and a function that counts the calls that have returned with an
// error since.
func busy(g *group) (leader int, told func() int) {
	c := g.client()
	c.write("a")
	leader = g.elected()
	r := g.replica(leader)
	r.journal.take(20*time.Second, 0)
	var answers atomic.Int64
	answer := func(err error) {
		if errors.Is(err, rsm.ErrStopped) || errors.Is(err, rsm.ErrWrongLeader) {
			answers.Add(1)
		}
	}
	for i := range 2 {
		g.Go(fmt.Sprint("writer ", i), func(*sim.Actor) {
			_, err := r.Propose(context.Background(), op{Line: "b"})
			answer(err)
		})
		g.Sleep(50 * time.Millisecond)
	}
	g.Go("reader", func(*sim.Actor) { answer(r.Read(context.Background(), func() {})) })
	g.Sleep(50 * time.Millisecond)
	return leader, func() int { return int(answers.Load()) }
}

func crashInApply(w *sim.World) {
	g := newGroup(w, func(*rsm.Config) {})
	leader, told := busy(g)
	g.Crash(leader)
	g.Sleep(50 * time.Millisecond)
	if n := told(); n != 3 {
		g.FailAndExit(killEndsAllWaitingCalls,
			"After Kill, only %d of the 3 waiting calls have returned.", n)
	}
}

func crashWhilePaused(w *sim.World) {
	g := newGroup(w, func(*rsm.Config) {})
	leader, _ := busy(g)
	r := g.replica(leader)
	w.Machine(g.Servers[leader]).Pause()
	// The service finishes the first operation and stops before the second.
	g.Sleep(30 * time.Second)
	g.Crash(leader)
	g.Sleep(time.Second)
	if late := r.journal.calledLate(); late > 0 {
		g.FailAndExit(noCallsAfterKill, "Apply was called %d times after Kill.", late)
	}
}

func diskFailsInApply(w *sim.World) {
	g := newGroup(w, func(*rsm.Config) {})
	leader, told := busy(g)
	r := g.replica(leader)
	w.Machine(g.Servers[leader]).Disk().FailWrites(-1)
	g.Go("writer", func(*sim.Actor) { r.Propose(context.Background(), op{Line: "c"}) })
	g.Sleep(50 * time.Millisecond)
	if n := told(); n != 3 {
		g.FailAndExit(serverStopsWithRaft, "%d of 3 waiting calls have returned.", n)
	}
	if err := r.Err(); err == nil || err != r.Raft().Err() {
		g.FailAndExit(serverStopsWithRaft,
			"The server's error is %v, that of its Raft is %v.", err, r.Raft().Err())
	}
}

func snapshotFallsDue(w *sim.World) {
	const size = 10_000
	g := newGroup(w, func(c *rsm.Config) { c.MaxRaftState = 1 })
	for i := range g.replicas {
		g.replica(i).journal.take(0, time.Duration(20+i)*time.Millisecond)
	}
	c := g.client()
	c.write(strings.Repeat("x", size))
	g.Sleep(time.Duration(w.Rand("scenario").IntN(30)) * time.Millisecond)
	if _, err := c.submit(op{Empty: true}); err != nil {
		g.FailAndExit(CheckSessionInUseIsKept, "%v", err)
	}
	g.Sleep(time.Second)
	if stored := g.Stored(); stored >= size {
		g.FailAndExit(snapshotThatIsDueIsTaken,
			"A second after the store was emptied, the disks hold %d bytes, of which %v are logs.",
			stored, g.StateSizes())
	}
}

func snapshotOvertakes(w *sim.World) {
	const many = 10
	g := newGroup(w, func(c *rsm.Config) { c.MaxRaftState = 100 })
	c := g.client()
	c.write("a")
	old := g.elected()
	r := g.replica(old)
	r.journal.take(time.Second, 0)
	for i := range many {
		g.Go(fmt.Sprint("writer ", i), func(*sim.Actor) {
			r.Propose(context.Background(), op{Line: fmt.Sprint(i)})
		})
		g.Sleep(10 * time.Millisecond)
	}
	seen := make(chan int, 1)
	g.Go("reader", func(*sim.Actor) {
		lines := 0
		if err := r.Read(context.Background(),
			func() { lines = len(r.journal.read()) }); err != nil {
			g.FailAndExit(confirmedReadIsAnswered, "%v", err)
		}
		seen <- lines
	})
	g.Sleep(50 * time.Millisecond)
	isolated := fault.Fault{Kind: fault.KindIsolate, For: 2 * time.Second,
		Nodes: []string{g.Servers[old]}}
	g.Inject(fault.Schedule{isolated})
	leader := g.elected(g.Others(old)...)
	for i := range many {
		c.write(fmt.Sprint("more ", i))
	}
	g.Sleep(4 * time.Second)
	select {
	case lines := <-seen:
		if lines <= many {
			g.FailAndExit(readSeesEarlierWrites,
				"A read sees only %d writes, although more had been answered before it began.",
				lines)
		}
	default:
		g.FailAndExit(snapshotUpdatesService, "A read still waits after 4 s.")
	}
	r.journal.take(0, 0)
	g.agree(g.replica(leader).journal.read()...)
}

func readAfterRestart(w *sim.World) {
	const many = 5
	g := newGroup(w, func(*rsm.Config) {})
	c := g.client()
	for i := range many {
		c.write(fmt.Sprint(i))
	}
	g.Crash()
	g.Start()
	for i := range g.replicas {
		g.replica(i).journal.take(100*time.Millisecond, 0)
	}
	seen := 0
	c.until(func(ctx context.Context, r *replica) error {
		return r.Read(ctx, func() { seen = len(r.journal.read()) })
	})
	if seen != many {
		g.FailAndExit(readSeesEarlierWrites,
			"A read sees %d of the %d operations that had been answered before it began.", seen,
			many)
	}
}

func sessionOrderRestored(w *sim.World) {
	g := newGroup(w, func(c *rsm.Config) { c.MaxSessions, c.MaxRaftState = 3, 1 })
	clients := []*client{g.client(), g.client(), g.client()}
	var lines []string
	order := w.Rand("scenario").Perm(len(clients))
	for _, i := range order { // the order in which they will be dropped
		lines = append(lines, fmt.Sprint("client ", i))
		clients[i].write(lines[len(lines)-1])
	}
	g.Sleep(time.Second)
	restored := w.Rand("scenario").IntN(len(g.replicas))
	g.Crash(restored)
	g.Start(restored)
	g.client() // one more session than the servers keep
	for _, i := range slices.Backward(order) {
		line := fmt.Sprint("client ", i, " again")
		if _, err := clients[i].submit(op{Line: line}); err == nil {
			lines = append(lines, line)
		}
	}
	if len(lines) != 2*len(clients)-1 {
		g.FailAndExit(oldestSessionIsDropped,
			"Exactly one client should have lost its session, but these writes were accepted: "+
				"%q.", lines)
	}
	g.agree(lines...)
}
