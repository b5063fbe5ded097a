package main

// This file runs the counter in the simulator, under lost messages, partitions and crashes, and
// checks that what its clients see is linearizable:
//
//	go test ./main/examples/counter -run Faults -lab.seeds=100

import (
	"context"
	"testing"
	"time"

	"github.com/anishathalye/porcupine"

	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/linear"
	"6.824/labrpc/labtest/sim"
	"6.824/raft/rsm"
	"6.824/raft/rsm/clerk"
	"6.824/raft/rsm/rsmtest"
	"6.824/raft/rsm/service"
)

var suite = labtest.Suite{Name: "counter", Scenarios: []labtest.Scenario{
	{Name: "TestFaults", Doc: "clients add and read while things break", Seeds: 5, Run: faults},
}}

func TestFaults(t *testing.T) { suite.Test(t) }

// Counter is one replica. The embedded server has its RPC handlers.
type Counter struct{ *service.Server[int, int] }

// addend is the input of an operation. Adding 0 is a read.
type addend int

func (n addend) ReadOnly() bool { return n == 0 }

// model is the counter on one machine that never fails.
var model = porcupine.Model{
	Init: func() any { return 0 },
	Step: func(state, input, output any) (bool, any) {
		sum := state.(int) + int(input.(addend))
		return output == sum || output == linear.Unknown{}, sum
	},
}

// randomClient returns a client that adds and reads at random, and records what it sees.
func randomClient(w *sim.World, servers *rsmtest.Replicas, history *sim.History,
	number int) sim.Client {
	name := linear.ClientName(number)
	client := clerk.NewClient[int, int]("Counter", servers.Dialer(name).Ends)
	random := w.Rand(name)
	request := func(*sim.Actor) {
		ctx, cancel := context.WithTimeout(context.Background(), 2*time.Second)
		defer cancel()
		n := random.IntN(3)
		call := client.Write
		if n == 0 {
			call = client.Read
		}

		done := history.Invoke(number, addend(n))
		sum, err := call(ctx, n)
		if err != nil {
			done(linear.Unknown{}) // It may have been executed, or may still be.
			return
		}
		done(sum)
	}
	pause := sim.RandomPause(random, 50*time.Millisecond)
	return sim.Client{Name: name, Pause: pause, Request: request}
}

func faults(w *sim.World) {
	const span = 5 * time.Second
	servers := rsmtest.NewReplicas(w, "counter", 3, func(p rsmtest.Peer) rsmtest.Server {
		config := rsm.Config{Servers: p.Ends, Me: p.Me, Persister: p.Persister}
		config.MaxRaftState = 4096 // bytes of log between two snapshots
		p.Simulated(&config)
		c := &Counter{service.Start(&total{}, config)}
		p.Serve(c, c.Raft())
		return c
	})
	servers.Start()
	w.Inject(fault.Swarm(w.Rand("faults"), servers.Names(), span,
		"flaky-links", "random-partitions", "churn"))

	history := sim.NewHistory(w, model)
	clients := sim.NewWorkload(w)
	clients.Start(3, func(number int) sim.Client {
		return randomClient(w, servers, history, number)
	})
	w.AtLeastInTen("operations", 300)
	w.Sleep(span)
	w.Heal()
	clients.Stop()
	w.Wait()
}
