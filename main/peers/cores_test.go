package peers

import (
	"math/rand/v2"
	"testing"
	"time"

	"6.824/raft/consensus"
)

// A core is a cluster on one goroutine, which also delivers the messages, as pointers. It shows the
// cost of consensus alone.
type core struct {
	*waiting
	proposals chan []byte
	done      chan struct{}
}

// startCore calls commit with all commands that are waiting, again and again.
func startCore(w *waiting, commit func(commands [][]byte)) cluster {
	c := &core{w, make(chan []byte, mostClients), make(chan struct{})}
	go func() {
		defer close(c.done)
		var commands [][]byte
		for command := range c.proposals {
			for commands = append(commands[:0], command); len(c.proposals) > 0; {
				commands = append(commands, <-c.proposals)
			}
			commit(commands)
		}
	}()
	return c
}

func (c *core) propose(command []byte) error {
	c.proposals <- command
	c.await(command)
	return nil
}

func (c *core) close() {
	close(c.proposals)
	<-c.done
}

// startNothing answers each command at once. It measures the harness, which bounds every rate.
func startNothing(testing.TB) cluster {
	w := newWaiting()
	return startCore(w, func(commands [][]byte) {
		for _, command := range commands {
			w.applied(command)
		}
	})
}

// startOurCore drives three consensus.Nodes as etcdCoreWith drives RawNodes. A node's own log has
// the part of etcd's MemoryStorage.
func startOurCore(t testing.TB) cluster {
	var nodes [members]*consensus.Node
	for id := range nodes {
		var err error
		nodes[id], err = consensus.New(consensus.Config{ID: id, Members: consensus.Servers(members),
			Rand: rand.New(rand.NewPCG(1, uint64(id)))},
			consensus.Restored{HardState: consensus.HardState{VotedFor: -1}})
		if err != nil {
			t.Fatal(err)
		}
	}
	w, leader, now := newWaiting(), nodes[0], nodes[0].Deadline()
	settle := func() {
		for busy := true; busy; {
			busy = false
			now += time.Microsecond
			for id, n := range nodes {
				if id > 0 && !busy { // the leader has sent nothing
					break
				}
				out := n.Take(false)
				n.Step(now, out.Written)
				for _, m := range out.Messages {
					busy = true
					nodes[m.To].Step(now, consensus.Receive{From: id, Msg: m.Msg})
				}
				for _, r := range out.Replies {
					leader.Step(now, consensus.Receive{From: id, Msg: r.Msg})
				}
				for i := 0; n == leader && i < len(out.Apply); i++ {
					for _, e := range out.Apply[i].Entries.All() {
						w.applied(e.Data)
					}
				}
				n.Recycle(out)
			}
		}
	}
	leader.Step(now, consensus.Tick{})
	if settle(); leader.Status().Role != consensus.Leader {
		t.Fatal("ours: no leader")
	}
	return startCore(w, func(commands [][]byte) {
		for _, command := range commands {
			leader.Step(now, consensus.Propose{Data: command})
		}
		if settle(); now >= leader.Deadline() {
			leader.Step(now, consensus.Tick{})
			settle()
		}
	})
}
