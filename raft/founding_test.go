package raft_test

import (
	"fmt"
	"log/slog"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"6.824/labrpc"
	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/disk"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
	"6.824/raft"
	"6.824/raft/consensus"
	"6.824/raft/rafttest"
)

// The suite's own disks stand in for the course's Persister, with which a majority founds a
// cluster. These scenarios are about the rule of NewPersister.
func init() {
	add := func(name string, seeds int, run func(*founders), doc string) {
		suite.Add(labtest.Scenario{Name: name, Seeds: seeds, Doc: doc,
			NoAddedFaults: "the scenario decides which servers run",
			Run:           func(w *sim.World) { run(newFounders(w)) }})
	}
	add("TestFounding", 12, founding,
		"all first servers must say that they are empty, and from then on a majority is enough")
	add("TestFoundersThatNeverMeet", 3, foundersThatNeverMeet,
		"a server's word that it is empty does not count later")
	add("TestWipedMajority", 12, wipedMajority,
		"servers that have lost their disks found no second cluster")
}

func TestFounding(t *testing.T)              { suite.Test(t) }
func TestFoundersThatNeverMeet(t *testing.T) { suite.Test(t) }
func TestWipedMajority(t *testing.T)         { suite.Test(t) }

// founders are the first servers of a cluster.
type founders struct {
	*sim.World
	rand    *rand.Rand
	names   rafttest.Servers
	order   []int        // all IDs, in random order
	present []int        // the servers that may run
	rafts   []*raft.Raft // the latest of each server
	logs    []strings.Builder

	mayLead   bool // whether a server may become the leader now
	committed int  // the last index of a command that all present servers have committed
}

func newFounders(w *sim.World) *founders {
	r := w.Rand("founders")
	n := oneOf(r, 3, 3, 4, 5)
	f := &founders{World: w, rand: r, names: rafttest.MakeServers("raft", n), order: r.Perm(n),
		rafts: make([]*raft.Raft, n), logs: make([]strings.Builder, n)}
	for id, name := range f.names {
		w.AddMachine(name, func(p *sim.Process) func() { return f.boot(id, p) })
	}
	w.OnEvent(func(e sim.Event) {
		if t, ok := e.State.(raft.Transition); ok && t.Role == raft.Leader {
			assert.True(w, f.mayLead, "server %d has founded a cluster without the others", t.ID)
			assert.GreaterOrEqual(w, t.LastIndex, f.committed, "leader %d lacks entries", t.ID)
		}
	})
	return f
}

func (f *founders) boot(id int, p *sim.Process) (stop func()) {
	var peers []*labrpc.ClientEnd
	for _, name := range f.names {
		peers = append(peers, p.Dial(name))
	}
	f.logs[id].Reset()
	persister := raft.NewPersister(rafttest.NewStorage(p.Open()))
	rf := raft.Make(peers, id, persister, nil, func(c *raft.Config) {
		c.Rand, c.Host = p.Rand("raft"), p
		c.Logger = slog.New(slog.NewTextHandler(&f.logs[id], nil))
		c.Observe = func(t raft.Transition) { p.Report(t.Event, t) }
	})
	if !slices.Contains(f.present, id) { // the end of a fault has started the machine
		rf.Kill()
	}
	p.Serve(rf)
	f.rafts[id] = rf
	return rf.Kill
}

func (f *founders) machine(id int) *sim.Machine { return f.Machine(f.names[id]) }

func (f *founders) majority() int { return len(f.names)/2 + 1 }

// run crashes all servers but the given ones, and starts those that are not running.
func (f *founders) run(ids ...int) {
	for id := range f.names {
		if !slices.Contains(ids, id) || !slices.Contains(f.present, id) {
			f.machine(id).Crash(disk.Lose)
		}
	}
	f.present = ids
	for _, id := range ids {
		f.machine(id).Start()
	}
}

// suffer injects a random mix of faults, and ends them after some seconds.
func (f *founders) suffer() {
	const span = 3 * time.Second
	f.Inject(fault.Swarm(f.rand, f.names, span, "churn", "rolling-restarts", "random-partitions",
		"one-way-cuts", "flaky-links", "swizzle-clog", "pauses", "duplicates", "reorder"))
	f.Sleep(span)
	f.Heal()
}

// commit waits until all present servers have committed a new command.
func (f *founders) commit() {
	index := 0
	lacksIt := func(id int) bool { return f.rafts[id].Status().CommitIndex < index }
	for range 10 {
		f.Sleep(time.Second)
		for _, id := range f.present {
			index, _, _ = f.rafts[id].Start("command")
			if index > 0 && f.Eventually(2*time.Second, func() bool {
				return !slices.ContainsFunc(f.present, lacksIt)
			}) {
				f.committed = index
				return
			}
		}
	}
	require.Fail(f, "no progress", "servers %v commit nothing", f.present)
}

// expectWaiting checks that the last line in each present server's log names the absent servers.
func (f *founders) expectWaiting() {
	f.Sleep(4 * time.Second)
	absent := slices.Sorted(slices.Values(f.order[len(f.present):]))
	for _, id := range f.present {
		log := strings.ReplaceAll(f.logs[id].String(), `"`, "")
		require.True(f, strings.HasSuffix(log, fmt.Sprintln("waiting_for="+fmt.Sprint(absent))),
			"server %d does not say that it waits for %v: %s", id, absent, log)
	}
}

func founding(f *founders) {
	early, late := f.order[:len(f.order)-1], f.order[len(f.order)-1]
	f.run(early...)
	f.suffer()
	f.expectWaiting()

	// The last server only gets to say that it is empty.
	release := f.Net().Hook(func(m *labrpc.Message) labrpc.Verdict {
		vote, isVote := m.Body.(*consensus.RequestVoteArgs)
		return labrpc.Verdict{Drop: !m.Reply &&
			(m.From == f.names[late] || m.To == f.names[late] && !(isVote && vote.PreVote))}
	})
	f.mayLead = true
	f.run(f.order...)
	f.suffer()
	lacksLeader := func(id int) bool { return f.rafts[id].Status().Leader < 0 }
	founded := func() bool { return !slices.ContainsFunc(early, lacksLeader) }
	require.True(f, f.Eventually(10*time.Second, founded), "all are empty, but none leads")
	f.Sleep(time.Second)
	require.Zero(f, f.rafts[late].Status().Term)
	release()

	// A majority restarts, even if the log is still empty.
	f.run()
	f.run(early[:f.majority()]...)
	f.commit()

	// The last server joins a minority, which needs its vote.
	f.run()
	f.run(append([]int{late}, early[:f.majority()-1]...)...)
	f.suffer()
	f.commit()
}

func foundersThatNeverMeet(f *founders) {
	core, last := f.order[2:], f.order[:2]
	for _, id := range last {
		f.run(append([]int{id}, core...)...)
		f.Sleep(2 * time.Second)
		f.run(core...)
		f.Sleep(time.Second) // longer than a round of pre-votes
	}
	f.mayLead = true
	f.run(f.order...)
	f.commit()
}

func wipedMajority(f *founders) {
	f.mayLead = true
	f.run(f.order...)
	f.suffer()
	f.commit()
	f.commit() // by now each server has stored that the others have disks

	f.run()
	wiped := f.order[:f.majority()+f.rand.IntN(len(f.order)-f.majority())]
	var images []disk.Image
	for _, id := range wiped {
		images = append(images, f.machine(id).Disk().Image())
		f.machine(id).Disk().Restore(nil)
	}
	f.run(wiped...)
	f.suffer()
	f.expectWaiting()

	f.run(f.order...)
	f.suffer()
	f.Sleep(3 * time.Second)
	for i, id := range f.order {
		if i < len(wiped) {
			require.ErrorIs(f, f.rafts[id].Err(), raft.ErrLostState)
		} else {
			require.NoError(f, f.rafts[id].Err(), "a server with the data has stopped")
		}
	}

	f.run(f.order[len(wiped):]...)
	for i, id := range wiped {
		f.machine(id).Disk().Restore(images[i])
	}
	f.run(f.order...)
	f.commit()
}
