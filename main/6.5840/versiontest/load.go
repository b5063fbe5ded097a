package versiontest

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"time"

	"6.5840/kvsrv1/rpc"
	"6.824/labrpc/labtest/sim"
	"6.824/raft/rsm/rsmtest"
)

// Load says how a number of clients read and write keys that they share. Zero fields have
// defaults.
type Load struct {
	Clients int           // 3
	Keys    int           // 3
	Reads   float64       // the share of gets: a third
	Gap     time.Duration // the average time between two operations of a client: 20 ms
	Prepare func(*Client) // is called with each client before it starts; may be nil

	// PutFirst says that a client reads no key before it has put it, as in the course's tests.
	PutFirst bool
	// Prefix comes before the number of a key: "key".
	Prefix string
}

// Running is a [Load] whose clients have been started.
type Running struct {
	clients  *Clients
	workload *sim.Workload
}

// Load starts clients that run until [Running.Finish]. Each puts at the latest version that it has
// seen, so clients that write the same key at the same time compete.
func (c *Clients) Load(l Load) *Running {
	l.Clients = cmp.Or(l.Clients, 3)
	l.Keys = cmp.Or(l.Keys, 3)
	l.Reads = cmp.Or(l.Reads, 1./3)
	l.Gap = cmp.Or(l.Gap, 20*time.Millisecond)
	workload := sim.NewWorkload(c.World)
	workload.Start(l.Clients, func(int) sim.Client {
		k := c.Client()
		if l.Prepare != nil {
			l.Prepare(k)
		}
		r := c.Rand("load " + k.Name)
		pause := sim.RandomPause(r, l.Gap)
		return sim.Client{
			Name:    k.Name,
			Pause:   func() time.Duration { return rsmtest.InStep(c.World, pause(), l.Gap) },
			Request: func(*sim.Actor) { l.request(k, r) },
		}
	})
	return &Running{c, workload}
}

// request reads or writes a random key.
func (l Load) request(k *Client, r *rand.Rand) {
	key := fmt.Sprint(cmp.Or(l.Prefix, "key"), r.IntN(l.Keys))
	if r.Float64() < l.Reads && (!l.PutFirst || k.Known(key) > 0) {
		k.Get(key)
		return
	}
	if err := k.Put(key, k.Value(), k.Known(key)); err != rpc.OK {
		k.Get(key) // to learn the key's version
	}
}

// Finish stops the clients. Each must get an answer to its present operation within patience. when
// says why that can be expected, for the report of a failure.
func (r *Running) Finish(patience time.Duration, when string) {
	r.workload.Stop()
	r.clients.await(patience, when, r.workload.Ended)
}
