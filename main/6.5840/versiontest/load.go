package versiontest

import (
	"fmt"
	"math/rand/v2"
	"sync/atomic"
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
}

// Running is a load that runs.
type Running struct {
	clients *Clients
	actors  []func() bool // each reports whether it has ended
	stopped atomic.Bool
}

// Load starts clients that run until [Running.Finish]. They put at versions that they have seen,
// so that those who write one key at a time compete.
func (c *Clients) Load(l Load) *Running {
	if l.Clients == 0 {
		l.Clients = 3
	}
	if l.Keys == 0 {
		l.Keys = 3
	}
	if l.Reads == 0 {
		l.Reads = 1. / 3
	}
	if l.Gap == 0 {
		l.Gap = 20 * time.Millisecond
	}
	r := &Running{clients: c}
	for range l.Clients {
		k := c.Client()
		if l.Prepare != nil {
			l.Prepare(k)
		}
		r.actors = append(r.actors, c.Go(k.Name, func(a *sim.Actor) {
			r.client(a, k, l, c.Rand("load "+k.Name))
		}))
	}
	return r
}

func (r *Running) client(a *sim.Actor, k *Client, l Load, random *rand.Rand) {
	for {
		a.Sleep(rsmtest.InStep(a.World, time.Duration(random.Int64N(2*int64(l.Gap))), l.Gap))
		if r.stopped.Load() {
			return
		}
		key := fmt.Sprintf("key%d", random.IntN(l.Keys))
		if random.Float64() < l.Reads {
			k.Get(key)
			continue
		}
		if k.Put(key, k.Value(), k.Known(key)) != rpc.OK {
			k.Get(key) // for the version
		}
	}
}

// Finish stops the clients. Each must get an answer to its present operation within patience; when
// says why.
func (r *Running) Finish(patience time.Duration, when string) {
	r.stopped.Store(true)
	r.clients.await(patience, when, func() bool { return sim.Ended(r.actors) })
}
