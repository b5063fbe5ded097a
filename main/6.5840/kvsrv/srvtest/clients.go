package srvtest

import (
	"fmt"
	"strings"
	"time"

	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/sim"
	"6.824/raft/rsm/rsmtest"
)

const server = "kv/0"

// clients are all clients of a server in one run.
type clients struct {
	*sim.World
	suite   *labtest.Suite
	im      Implementation
	server  any
	history *sim.History
	made    int
}

func newClients(w *sim.World, suite *labtest.Suite, im Implementation) *clients {
	c := &clients{World: w, suite: suite, im: im, server: im.Start(),
		history: sim.NewHistory(w, model())}
	w.AddMachine(server, func(p *sim.Process) (stop func()) {
		p.Serve(c.server)
		return func() {}
	}).Spare().Start()
	return c
}

// A client is a clerk whose operations are recorded. It does one at a time.
type client struct {
	*clients
	name   string
	number int
	clerk  Clerk
	values int // made by value
}

// client returns a new client. Only the scenario itself may call it, since clients are numbered.
func (c *clients) client() *client {
	c.made++
	return c.numbered(c.made - 1)
}

func (c *clients) numbered(n int) *client {
	k := &client{clients: c, name: fmt.Sprintf("client/%d", n), number: n}
	k.clerk = c.im.Clerk(c.Dial(k.name, server), int64(n))
	return k
}

// value returns a value that is unique in the run. Only such values show who has written them.
func (k *client) value() string {
	k.values++
	return fmt.Sprintf("<%d.%d>", k.number, k.values)
}

func (k *client) get(key string) string { return k.do(op{"get", key, ""}) }
func (k *client) put(key, value string) { k.do(op{"put", key, value}) }

// append appends to a value, and checks that its own addition is not in the old one, which it
// returns.
func (k *client) append(key, value string) (old string) {
	old = k.do(op{"append", key, value})
	if value != "" && strings.Contains(old, value) {
		k.FailAndExit(rsmtest.CheckWriteHappensOnce,
			"%s has appended %.20q to the key %q, and the old value already ended with that.",
			k.name, value, key)
	}
	return old
}

func (k *client) do(o op) (value string) {
	k.Asks(o.Kind, k.name, o)()
	answered := k.history.Invoke(k.number, o)
	switch o.Kind {
	case "get":
		value = k.clerk.Get(o.Key)
	case "put":
		k.clerk.Put(o.Key, o.Value)
	case "append":
		value = k.clerk.Append(o.Key, o.Value)
	}
	answered(value)
	return value
}

// patience is how long all operations of a scenario may take. Some clerks wait for a second before
// they send a request again.
const patience = 5 * time.Minute

// await checks that ended reports true within patience.
func (c *clients) await(ended func() bool) {
	c.Ensure(c.Eventually(patience, ended), rsmtest.CheckOperationsAreAnswered,
		"Clients have waited for %v.", patience)
}

// expect runs f, whose operations must all be answered.
func (c *clients) expect(f func()) {
	c.await(c.Go("client of the scenario", func(*sim.Actor) { f() }))
}

// goOn starts the load under added faults. Each append reads all earlier ones back.
func (c *clients) goOn() (finish func()) {
	load := sim.NewWorkload(c.World)
	load.Start(3, func(int) sim.Client {
		k := c.client()
		return sim.Client{Name: k.name, Pause: sim.RandomPause(c.Rand(k.name), time.Second/10),
			Request: func(*sim.Actor) { k.append("load", k.value()) }}
	})
	return func() {
		load.Stop()
		c.await(load.Ended)
		k := c.client()
		c.expect(func() { k.get("load") })
	}
}

// player returns the function that replays the operations of a recorded run: see [sim.Player].
func (c *clients) player() func(*sim.Actor, sim.Operation) {
	return sim.PlayClients(c.World, `get, put or append, with {"key":…,"value":…}`, c.numbered,
		play)
}

// play performs an operation, and reports whether it is a valid one.
func play(_ *sim.Actor, k *client, kind string, arg op) (valid bool) {
	switch kind {
	case "get":
		k.get(arg.Key)
	case "put":
		k.put(arg.Key, arg.Value)
	case "append":
		k.append(arg.Key, arg.Value)
	default:
		return false
	}
	return true
}
