package agreetest

import (
	"cmp"
	"fmt"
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
	kind := "write"
	if op.Read {
		kind = "read"
	}
	k.c.Asks(kind, k.name, operationArgs{Key: op.Key, Value: op.Value})()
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

// Load describes clients that read and write while the scenario does other things. Their history
// must be linearizable.
type Load struct {
	Clients    int           // 0 means 3
	Operations int           // operations per client; 0 means until Stop
	Keys       int           // number of keys that the clients share; 0 means 3
	Reads      float64       // share of the operations
	Gap        time.Duration // average time between two operations; 0 means 30 ms
}

// Clients are the clients of a load.
type Clients struct {
	Load
	workload *sim.Workload
}

// Load starts clients. Only the scenario itself may call it, since clients are numbered.
func (c *Cluster) Load(l Load) *Clients {
	l.Clients = cmp.Or(l.Clients, 3)
	l.Keys = cmp.Or(l.Keys, 3)
	l.Gap = cmp.Or(l.Gap, 30*time.Millisecond)
	workload := sim.NewWorkload(c.World)
	workload.Start(l.Clients, func(int) sim.Client {
		k := c.client(c.clients)
		c.clients++
		pause := sim.RandomPause(c.World.Rand(k.name+" pauses"), l.Gap)
		return sim.Client{Name: k.name, Requests: l.Operations, Request: func(a *sim.Actor) {
			k.do(k.next(l))
			a.Sleep(pause()) // after the operation, so that the first one begins at once
		}}
	})
	return &Clients{l, workload}
}

// Stop makes the clients stop after their present operations.
func (l *Clients) Stop() { l.workload.Stop() }

// Ended reports whether all clients have stopped.
func (l *Clients) Ended() bool { return l.workload.Ended() }

// operationArgs holds the arguments of an operation, as a case file stores them.
type operationArgs struct {
	Key   string `json:"key"`
	Value string `json:"value,omitempty"`
}

// player returns the function that replays the operations of a recorded run: see [sim.Player].
func (c *Cluster) player() func(*sim.Actor, sim.Operation) {
	newClient := func(number int) *client {
		if c.other != nil && number >= firstOtherClient {
			return c.other.client(number)
		}
		return c.client(number)
	}
	return sim.PlayClients(c.World, `read or write, with {"key":…,"value":…}`, newClient,
		func(_ *sim.Actor, k *client, op string, a operationArgs) (valid bool) {
			if op != "read" && op != "write" {
				return false
			}
			k.do(service.Op{Read: op == "read", Key: a.Key, Value: a.Value})
			return true
		})
}
