package protocol

import (
	"context"
	"fmt"
	"log/slog"

	"6.824/kvraft"
	"6.824/labrpc"
	"6.824/labrpc/labtest/sim"
	"6.824/main/agreement/quorum"
	"6.824/raft"
	"6.824/raft/rafttest"
	"6.824/raft/rsm"
)

// Raft is the key/value store of the labs, as it is.
var Raft = Protocol{
	Name: "raft", Least: 3, Lies: none, Boot: bootRaft, Tell: rafttest.TellLeaders,
	Crashes: quorum.CrashFaults, Executes: is[committed],
	Formula: "2(n-1)", Messages: func(n int) float64 { return 2 * float64(n-1) },
}

func bootRaft(w *sim.World, n int) Cluster {
	c := &store{w: w, decisions: decisionLog{followed: map[string]string{}}}
	for i := range n {
		c.names = append(c.names, fmt.Sprintf("raft/%d", i))
	}
	for i, name := range c.names {
		w.AddMachine(name, func(p *sim.Process) (stop func()) {
			server := kvraft.StartKVServer(c.ends(p.Dial), i,
				raft.NewCoursePersister(rafttest.NewStorage(p.Open())), -1,
				func(cfg *rsm.Config) {
					cfg.Rand, cfg.Logger = p.Rand("rsm"), slog.New(slog.DiscardHandler)
					cfg.Host, cfg.Raft.Rand = p, p.Rand("raft")
					cfg.Raft.Observe = observe(p)
				})
			p.Serve(server, server.Raft())
			return server.Kill
		}).Start()
	}
	return c
}

// committed is what a server reports when its commit index has grown.
type committed struct{ Index int }

func observe(p *sim.Process) func(raft.Transition) {
	last := 0
	return func(t raft.Transition) {
		p.Report(t.Event, t)
		if t.CommitIndex > last {
			last = t.CommitIndex
			p.Report("committed", committed{last})
		}
	}
}

// store is a cluster of kvraft.
type store struct {
	w         *sim.World
	names     []string
	decisions decisionLog
}

func (c *store) Replicas() []string { return c.names }

func (c *store) Undone() int { return c.decisions.lost() }

func (c *store) Work() Work { return Work{} }

func (c *store) ends(dial func(string) *labrpc.ClientEnd) (ends []*labrpc.ClientEnd) {
	for _, name := range c.names {
		ends = append(ends, dial(name))
	}
	return ends
}

// Dial returns a client that puts a value again and again. The answer is the number of its
// version.
func (c *store) Dial(number int) (decide func(*sim.Actor) bool) {
	name := fmt.Sprintf("client/%d", number)
	client := kvraft.NewClient(c.ends(func(to string) *labrpc.ClientEnd {
		return c.w.Dial(name, to)
	}))
	return func(*sim.Actor) bool {
		version, err := client.Put(context.Background(), "x", name)
		c.w.ExitIfOver()
		if err == nil {
			c.decisions.add(c.w, name, fmt.Sprint("version ", version),
				fmt.Sprint("version ", version-1))
		}
		return err == nil
	}
}
