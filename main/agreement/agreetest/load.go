package agreetest

import (
	"cmp"
	"encoding/json"
	"fmt"
	"sync"
	"time"

	"6.824/labrpc/labtest/sim"
	"6.824/main/agreement/service"
	"6.824/main/agreement/step"
)

// client is a client whose operations are recorded in the history.
type client struct {
	*service.Client
	c      *Cluster
	number int
	name   string
	writes int

	started chan struct{} // receives after each start
}

// client starts a client on a machine of its own, which never fails.
func (c *Cluster) client(number int) *client {
	k := &client{c: c, number: number, name: fmt.Sprintf("client/%d", number)}
	n := len(c.Replicas)
	k.started = make(chan struct{}, 1)
	c.AddMachine(k.name, func(p *sim.Process) (stop func()) {
		id := step.ID(n + number)
		cfg := service.ClientConfig{ID: id, Replicas: n, Need: 1,
			Patience: 200 * time.Millisecond}
		if c.im.Client != nil {
			cfg = c.im.Client(cfg)
		}
		var err error
		k.Client, err = service.Dial(c.machine(p, id), cfg)
		if err != nil {
			panic(err) // a client has no disk that could hold anything else
		}
		p.Serve(k.Client)
		k.started <- struct{}{}
		return k.Close
	}).Start()
	<-k.started
	return k
}

// do executes an operation.
func (k *client) do(op service.Op) {
	k.c.Asks(map[bool]string{true: "read", false: "write"}[op.Read], k.name,
		asked{op.Key, op.Value})()
	returned := func(any) {}
	if k.c.history != nil {
		returned = k.c.history.Invoke(k.number, op)
	}
	value, ok := k.Do(op)
	k.c.ExitIfOver()
	if ok {
		k.c.completed.Add(1)
		returned(value)
	}
}

// next draws an operation. Written values are unique.
func (k *client) next(l Load) service.Op {
	r := k.c.World.Rand(k.name)
	op := service.Op{Read: r.Float64() < l.Reads, Key: fmt.Sprintf("key%d", r.IntN(l.Keys))}
	if !op.Read {
		k.writes++
		op.Value = fmt.Sprintf("%d.%d", k.number, k.writes)
	}
	return op
}

// Load is a number of clients that read and write while the scenario does other things. What they
// see must be linearizable.
type Load struct {
	Clients    int           // 0 means 3
	Operations int           // of each client; 0 means until Stop
	Keys       int           // that they share; 0 means 3
	Reads      float64       // share of the operations
	Gap        time.Duration // average time between two operations; 0 means 30 ms
}

// Clients are the clients of a load.
type Clients struct {
	Load

	mu      sync.Mutex
	running int
	stopped bool
}

// Load starts clients. Only the scenario itself may call it, since clients are numbered.
func (c *Cluster) Load(l Load) *Clients {
	l.Clients, l.Keys, l.Gap = cmp.Or(l.Clients, 3), cmp.Or(l.Keys, 3),
		cmp.Or(l.Gap, 30*time.Millisecond)
	load := &Clients{Load: l, running: l.Clients}
	for range l.Clients {
		k := c.client(c.clients)
		c.clients++
		c.Go(k.name, func(a *sim.Actor) {
			r := c.World.Rand(k.name + " pauses")
			for i := 0; (l.Operations == 0 || i < l.Operations) && !load.over(); i++ {
				k.do(k.next(l))
				a.Sleep(time.Duration(r.Int64N(2 * int64(l.Gap))))
			}
			load.mu.Lock()
			defer load.mu.Unlock()
			load.running--
		})
	}
	return load
}

// Stop makes the clients stop after their present operations.
func (l *Clients) Stop() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.stopped = true
}

func (l *Clients) over() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.stopped
}

// Ended reports whether all clients have stopped.
func (l *Clients) Ended() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.running == 0
}

// asked is the argument of an operation, as a case file stores it.
type asked struct {
	Key   string `json:"key"`
	Value string `json:"value,omitempty"`
}

// player repeats what clients asked for in a run.
func (c *Cluster) player() func(*sim.Actor, sim.Operation) {
	dial := func(name string) *client {
		number := 0
		if _, err := fmt.Sscanf(name, "client/%d", &number); err != nil {
			c.Violate("the case makes sense", "", "Clients are called client/N, not %q.", name)
		}
		if c.strangers != nil && number >= firstStranger {
			return c.strangers.client(number)
		}
		return c.client(number)
	}
	return sim.InTurn(dial, func(_ *sim.Actor, k *client, o sim.Operation) {
		var a asked
		if err := json.Unmarshal(o.Arg, &a); err != nil || o.Op != "read" && o.Op != "write" {
			c.Violate("the case makes sense", "",
				`Clients ask for read or write, with {"key":…}. This is %v.`, o)
			return
		}
		k.do(service.Op{Read: o.Op == "read", Key: a.Key, Value: a.Value})
	})
}
