package sim

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"time"
)

// A Workload is a set of clients that make requests while the scenario does other things, such as
// injecting faults. The workload starts, paces and stops the clients. What a request is, and how
// its answer is checked, is up to the suite.
type Workload struct {
	w *World

	mu      sync.Mutex
	started int      // how many clients have been started
	running []string // the names of the clients that have not ended, oldest first
	stopped bool
}

// Client describes a client of a [Workload], which makes one request after the other.
type Client struct {
	Name     string               // the name of the client's actor; must begin with "client"
	Requests int                  // how many requests it makes; 0 means until [Workload.Stop]
	Pause    func() time.Duration // how long it sleeps before each request; nil means not at all
	Request  func(*Actor)         // makes one request and checks the answer
}

// RandomPause returns a [Client.Pause] that draws from r, uniformly between 0 and twice the mean.
// The mean must be positive.
func RandomPause(r *rand.Rand, mean time.Duration) func() time.Duration {
	return func() time.Duration { return time.Duration(r.Int64N(2 * int64(mean))) }
}

// NewWorkload returns a workload without clients.
func NewWorkload(w *World) *Workload { return &Workload{w: w} }

// Start starts n more clients, and calls newClient to describe each. Clients are numbered from 0,
// and the numbering continues across calls.
func (l *Workload) Start(n int, newClient func(number int) Client) {
	l.mu.Lock()
	first := l.started
	l.mu.Unlock()
	for i := range n {
		c := newClient(first + i)
		l.Go(c.Name, func(a *Actor) { l.run(a, c) })
	}
}

// run makes the requests of a client.
func (l *Workload) run(a *Actor, c Client) {
	for made := 0; c.Requests == 0 || made < c.Requests; made++ {
		if c.Pause != nil {
			a.Sleep(c.Pause())
		}
		if l.Stopped() {
			return
		}
		c.Request(a)
	}
}

// Go adds a client that runs f once, as an actor with the given name. If f has a loop, the loop
// should end when [Workload.Stopped] reports true.
func (l *Workload) Go(name string, f func(*Actor)) {
	l.mu.Lock()
	l.started++
	l.running = append(l.running, name)
	l.mu.Unlock()
	l.w.Go(name, func(a *Actor) {
		defer func() {
			l.mu.Lock()
			defer l.mu.Unlock()
			i := slices.Index(l.running, name)
			l.running = slices.Delete(l.running, i, i+1)
		}()
		f(a)
	})
}

// Stop tells the clients to begin no more requests. It does not wait for the requests in progress,
// which may be answered only after the faults have ended. Poll [Workload.Ended] to wait for them.
func (l *Workload) Stop() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.stopped = true
}

// Stopped reports whether [Workload.Stop] has been called.
func (l *Workload) Stopped() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.stopped
}

// Running returns the names of the clients that have not ended, oldest first.
func (l *Workload) Running() []string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.Clone(l.running)
}

// Ended reports whether all clients have ended.
func (l *Workload) Ended() bool { return len(l.Running()) == 0 }

// PlayClients builds the function with which a [Player] replays saved operations. Each client
// performs its operations one at a time. The clients must be named client/0, client/1 and so on,
// and each argument must be the JSON encoding of an A. newClient creates a client before its first
// operation. do performs an operation, and reports whether the operation is valid.
//
// Users can edit saved operations, so an invalid client name, argument or operation fails the run.
// The failure's text includes usage, which should list the valid operations.
func PlayClients[C, A any](w *World, usage string, newClient func(number int) C,
	do func(a *Actor, c C, op string, arg A) (valid bool)) func(*Actor, Operation) {
	// byName creates the named client. It returns nil if the name is invalid.
	byName := func(name string) *C {
		var number int
		if _, err := fmt.Sscanf(name, "client/%d", &number); err != nil {
			return nil
		}
		c := newClient(number)
		return &c
	}
	return InTurn(byName, func(a *Actor, c *C, o Operation) {
		var arg A
		valid := c != nil && json.Unmarshal(o.Arg, &arg) == nil
		if valid {
			valid = do(a, *c, o.Op, arg)
		}
		if !valid {
			w.FailCheck(CheckValidCase, "%s %v: expected a request of a client/N: %s",
				o.Node, o, usage)
		}
	})
}
