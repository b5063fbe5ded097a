package versiontest

import (
	"cmp"
	"fmt"
	"maps"
	"reflect"
	"runtime"
	"slices"
	"strings"
	"sync"
	"time"

	"6.5840/kvsrv1/rpc"
	kvtest "6.5840/kvtest1"

	"6.824/labrpc"
	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
	"6.824/raft/rsm/rsmtest"
)

// A Clerk is the course's client of a store. Its methods return when they have an answer, however
// long that takes.
type Clerk = kvtest.IKVClerk

// Clients are all clients of a store in one run. What they do is recorded, and what they see is
// checked: at once as far as possible (see certain), and as a whole after the run.
type Clients struct {
	*sim.World
	clerk   func(client string) Clerk
	history *sim.History

	mu   sync.Mutex
	all  []*Client
	seen map[string]seen // by client
	keys map[string]*certain
	// retried has the clients whose puts were refused after more than one request, by value.
	retried map[string]string
}

// seen is what the network knows of a client.
type seen struct {
	sent int    // how many requests
	last string // the error in the latest reply to a put, "" if the reply was lost
	puts int    // how many of the requests were puts
	lost bool   // the latest call has failed

	unknown bool          // the run is free, so nobody has looked
	arrived time.Duration // when the latest request reached its server
}

// New returns the clients of a store. clerk makes a clerk for a client; everything that the clerk
// sends must come from the client's name, as with w.Dial(client, server).
func New(w *sim.World, clerk func(client string) Clerk) *Clients {
	c := &Clients{World: w, clerk: clerk, history: sim.NewHistory(w, Model),
		seen: map[string]seen{}, keys: map[string]*certain{}, retried: map[string]string{}}
	if w.DetectsRaces() {
		return c
	}
	w.OnEvent(func(e sim.Event) {
		switch e.Kind {
		case trace.KindSent:
			c.see(e.Node, func(s *seen) {
				s.sent++
				if strings.HasSuffix(e.Method, ".Put") {
					s.puts++
				}
			})
		case trace.KindFailed:
			c.see(e.Node, func(s *seen) { s.last = "" })
		}
	})
	w.OnMessage(func(e *labrpc.Event) { // an event would come only after the clerk has returned
		if !fault.IsClient(e.From) {
			return
		}
		switch {
		case e.Kind == labrpc.Delivered:
			c.see(e.From, func(s *seen) { s.arrived = w.Now() })
		case e.Kind == labrpc.Failed, e.Kind == labrpc.Returned:
			c.see(e.From, func(s *seen) { s.lost = e.Kind == labrpc.Failed })
		}
	})
	w.Net().Hook(func(m *labrpc.Message) (v labrpc.Verdict) {
		body := reflect.Indirect(reflect.ValueOf(m.Body))
		if !m.Reply || body.Kind() != reflect.Struct || strings.HasSuffix(m.Method, ".Get") {
			return v
		}
		// By name, since a learner's rpc.PutReply may be another type than ours.
		field, ok := body.Type().FieldByName("Err")
		if !ok || field.Type.Kind() != reflect.String {
			return v
		}
		// An embedded pointer may be nil.
		if answer, err := body.FieldByIndexErr(field.Index); err == nil {
			c.see(m.From, func(s *seen) {
				s.last = answer.String()
				if s.last == rpc.ErrWrongLeader && w.Traced() {
					showRefusal(w, m, w.Now()-s.arrived)
				}
			})
		}
		return v
	})
	return c
}

func (c *Clients) see(client string, change func(*seen)) {
	c.mu.Lock()
	defer c.mu.Unlock()
	s := c.seen[client]
	change(&s)
	c.seen[client] = s
}

// A Client is a clerk whose operations are recorded. It does one at a time.
type Client struct {
	Name    string // on the network: client/0 and so on
	number  int
	clients *Clients
	clerk   Clerk
	values  int // made by Value

	known map[string]rpc.Tversion // the latest versions that this client has seen

	// guarded by Clients.mu
	doing *Op // the operation in progress, nil if there is none
	began time.Duration
}

// Client returns a new client. Only the scenario itself may call it, since clients are numbered.
func (c *Clients) Client() *Client {
	c.mu.Lock()
	n := 0
	for _, k := range c.all { // a script that was cut short may have left gaps
		n = max(n, k.number+1)
	}
	c.mu.Unlock()
	return c.numbered(n)
}

func (c *Clients) numbered(n int) *Client {
	k := &Client{Name: fmt.Sprintf("client/%d", n), number: n, clients: c,
		known: map[string]rpc.Tversion{}}
	k.clerk = c.clerk(k.Name)
	c.mu.Lock()
	defer c.mu.Unlock()
	c.all = append(c.all, k)
	return k
}

// Value returns a value that is unique in the run. Only such values show who has written them.
func (k *Client) Value() string {
	k.values++
	return fmt.Sprintf("<%d.%d>", k.number, k.values)
}

// Known returns the latest version of a key that this client has seen, or made by a put that
// returned OK.
func (k *Client) Known(key string) rpc.Tversion { return k.known[key] }

// Get reads a key.
func (k *Client) Get(key string) (string, rpc.Tversion, rpc.Err) {
	answered := k.begin(Op{Key: key})
	value, version, err := k.clerk.Get(key)
	answered(Answer{err, value, version})
	k.known[key] = version
	return value, version, err
}

// Missing reads a key that does not exist, and checks that the store says so.
func (k *Client) Missing(key string) {
	if _, _, err := k.Get(key); err == rpc.OK {
		k.clients.FailAndExit(CheckErrorsMatchCourse,
			"%s: get %.99q returned OK, and no such key was ever put.",
			k.Name, key)
	}
}

// refusedAsMissing puts at version 1 to a key that does not exist, and checks that the store says
// so. It looks at the server's reply, too, since a clerk may turn ErrVersion into ErrMaybe.
func (k *Client) refusedAsMissing(key string) {
	wrong := k.Put(key, k.Value(), 1) == rpc.ErrVersion
	k.clients.see(k.Name, func(s *seen) { wrong = wrong || s.last == rpc.ErrVersion })
	if wrong {
		k.clients.FailAndExit(CheckErrorsMatchCourse,
			"A put at version 1 to a key that does not exist was "+
				"refused with ErrVersion, not with ErrNoKey.")
	}
}

// Put writes a key if it has the version.
func (k *Client) Put(key, value string, version rpc.Tversion) rpc.Err {
	answered := k.begin(Op{true, key, value, version})
	err := k.clerk.Put(key, value, version)
	answered(Answer{Err: err})
	if err == rpc.OK {
		k.known[key] = version + 1
	}
	return err
}

// Overwrite writes a key that no other client writes, and returns when the key has the value.
func (k *Client) Overwrite(key, value string) {
	for k.Put(key, value, k.Known(key)) != rpc.OK {
		if got, _, _ := k.Get(key); got == value {
			return
		}
	}
}

// begin records that an operation begins. Call answered with the result.
func (k *Client) begin(o Op) (answered func(Answer)) {
	c := k.clients
	k.asks(o)
	returned := c.history.Invoke(k.number, o)
	c.mu.Lock()
	defer c.mu.Unlock()
	k.doing, k.began = &o, c.Now()
	key := c.keys[o.Key]
	if key == nil {
		key = &certain{begun: map[rpc.Tversion]int{}}
		c.keys[o.Key] = key
	}
	if o.Put {
		key.begun[o.Version+1]++
	}
	floor, before := key.floor, c.seen[k.Name]
	return func(a Answer) {
		c.mu.Lock()
		k.doing = nil
		c.mu.Unlock()
		returned(a)
		c.mu.Lock()
		now := c.seen[k.Name]
		now.sent = now.sent - before.sent
		now.puts = now.puts - before.puts
		now.unknown = c.DetectsRaces()
		rule, how := key.check(o, a, floor, now)
		var differs contract.Message
		if rule == &versionHasOneValue && o.Put {
			differs = contract.Difference(o.Value, key.values[o.Version+1])
		} else if rule == &versionHasOneValue {
			differs = contract.Difference(a.Value, key.values[a.Version])
		}
		value := cmp.Or(a.Value, o.Value) // names the put, also if this is a get
		if now.puts > 1 && (a.Err == rpc.ErrVersion || a.Err == rpc.ErrNoKey) {
			c.retried[value] = k.Name
		}
		var clerk string // whose result does not follow from the replies
		switch {
		case rule == &failedPutHasNoEffect:
			clerk = c.retried[value]
		case rule == &errMaybeOnlyIfUnknown, now.lost:
			clerk = k.Name
		}
		c.mu.Unlock()
		if a.Err == rpc.ErrMaybe {
			c.Count(CountMaybe)
		}
		if rule == nil {
			return
		} else if rule == &failedPutHasNoEffect || rule == &errMaybeOnlyIfUnknown {
			c.Blame(value)
		}
		// The course's tests don't see the network.
		course := rule != &answersComeFromStore && rule != &errMaybeOnlyIfUnknown
		c.FailWith(*rule, sim.Breach{Course: course, Server: clerk,
			What: contract.Say("%s%s: %v returned %v, but %s.", differs, k.Name,
				o.DescribeCall(), a, how)})
		if course {
			runtime.Goexit() // as FailAndExit does
		}
		// The answer took no time, so a client that retries would spin.
		if rule == &answersComeFromStore {
			time.Sleep(time.Millisecond)
		}
	}
}

// CheckAllAcknowledged checks that each version of each key was made by a put that returned OK.
// That holds if no message was lost, and no client waits for an answer.
func (c *Clients) CheckAllAcknowledged() {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, name := range slices.Sorted(maps.Keys(c.keys)) {
		if key := c.keys[name]; key.acknowledged != key.latest {
			c.FailCheck(CheckPutMakesOneVersion,
				"%d puts to the key %q returned OK, and it has version %d.", key.acknowledged,
				name, key.latest)
		}
	}
}

// Expect runs f, whose operations must each be answered within patience: no fault is in their way.
// when says why that is so, for the report of a failure.
func (c *Clients) Expect(patience time.Duration, when string, f func()) {
	c.await(patience, when, c.Go("client of the scenario", func(*sim.Actor) { f() }))
}

// await waits until over returns true, and checks that no operation takes longer than patience
// from now on.
func (c *Clients) await(patience time.Duration, when string, over func() bool) {
	const shortest, longest = 2 * time.Millisecond, 100 * time.Millisecond
	for began, wait := c.Now(), labtest.BeginWait(c.World); ; {
		// Poll less often as time goes by: each poll costs as much as a message.
		c.Sleep(min(shortest+(c.Now()-began)/16, longest))
		if over() {
			return
		}
		c.mu.Lock()
		late := slices.IndexFunc(c.all, func(k *Client) bool {
			return k.doing != nil && c.Now()-max(k.began, began) > patience
		})
		var what contract.Message
		var waited time.Duration
		if late >= 0 {
			k := c.all[late]
			what = contract.Say("%s waits for the answer to %v", k.Name, k.doing.DescribeCall())
			waited = (c.Now() - max(k.began, began)).Truncate(time.Second)
		}
		c.mu.Unlock()
		if late >= 0 {
			wait.Fail(rsmtest.CheckOperationsAreAnswered, "For %v, %s, and %s.", waited,
				contract.Term(when), what)
		} else {
			wait = labtest.BeginWait(c.World)
		}
	}
}
