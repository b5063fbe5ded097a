package rsmtest

import (
	"encoding/binary"
	"fmt"
	"sync"

	"6.5840/labgob"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/raft/rsm/rsmtest"
)

var (
	requestsAreUnchanged = checks.Add(sim.Check{
		Name: "requests are executed as they were submitted",
		Kind: contract.Safety,
	})
	snapshotIsUnchanged = checks.Add(sim.Check{
		Name:  "a snapshot is restored as it was taken",
		Kind:  contract.Safety,
		Paper: "Raft extended, §7",
	})
	replicasExecuteSameRequests = checks.Add(sim.Check{
		Name:  "replicas execute the same requests",
		Kind:  contract.Safety,
		Paper: "Raft extended, §5.4.3",
	})
	clientGetsOwnResult = checks.Add(sim.Check{
		Name:  "a client gets the result of its own request",
		Kind:  contract.Safety,
		Paper: "Raft extended, §8",
	})
	requestsTakeEffectInOrder = checks.Add(sim.Check{
		Name:  "requests take effect in order",
		Kind:  contract.Safety,
		Paper: "Raft extended, §8",
	})
)

// A request is what clients submit. Each is unique, so that a result shows which request it
// belongs to.
type request struct {
	Client, Seq int
	Pad         string // only makes it large
}

// A result says which request was executed, and as which one, from 0.
type result struct {
	Client, Seq int
	Position    int
}

func init() {
	labgob.RegisterName("rsmtest.request", request{})
	labgob.RegisterName("rsmtest.result", result{})
}

// A counter is the state machine of one process. Its state is the number of requests that it has
// executed; history knows which they were.
type counter struct {
	process *sim.Process
	history *history

	mu sync.Mutex
	n  int
}

// DoOp executes a request.
func (c *counter) DoOp(req any) any {
	r, ok := req.(request)
	if !ok && c.process.Alive() {
		c.history.FailCheck(requestsAreUnchanged,
			"DoOp of %s is called with a value of type %s, which no client has submitted.",
			c.process.Name(), fmt.Sprintf("%T", req))
		return nil
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.process.Alive() {
		c.report(executed{r.Client, r.Seq, c.n})
		c.history.executed(c.process.Name(), c.n, r)
	}
	c.n++
	return result{r.Client, r.Seq, c.n - 1}
}

// Snapshot returns the state.
func (c *counter) Snapshot() []byte { return binary.AppendUvarint(nil, uint64(c.count())) }

// Restore replaces the state.
func (c *counter) Restore(state []byte) {
	n, size := binary.Uvarint(state)
	if (size != len(state) || size <= 0) && c.process.Alive() {
		c.history.FailCheck(snapshotIsUnchanged,
			"Restore of %s is called with %d bytes that Snapshot has not returned: %x.",
			c.process.Name(), len(state), state)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.n = int(n)
	if c.process.Alive() {
		c.report(loaded{c.n})
	}
}

func (c *counter) count() int {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.n
}

// history is the one order in which all replicas execute requests.
type history struct {
	*sim.World

	mu    sync.Mutex
	order []request
	at    map[[2]int]int // the position of a request, by client and number
	seen  int            // clients were told of requests before this position
}

// executed notes that a server has executed a request as its n-th.
func (h *history) executed(server string, n int, r request) {
	h.mu.Lock()
	defer h.mu.Unlock()
	id := [2]int{r.Client, r.Seq}
	before, known := h.at[id]
	switch {
	case n > len(h.order):
		h.FailCheck(replicasExecuteSameRequests,
			"%s executes request %d of client %d as number %d, and nobody has executed number %d.",
			server, r.Seq, r.Client, n, len(h.order))
	case n < len(h.order) && known && before < n:
		h.FailCheck(replicasExecuteSameRequests,
			"%s executes request %d of client %d a second time, as number %d: its state has it "+
				"already, as number %d.", server, r.Seq, r.Client, n, before)
	case n < len(h.order) && h.order[n] != r:
		was := h.order[n]
		h.FailCheck(replicasExecuteSameRequests,
			"%s executes request %d of client %d as number %d, where another has "+
				"executed request %d of client %d.",
			server, r.Seq, r.Client, n, was.Seq, was.Client)
	case known && before != n:
		h.FailCheck(rsmtest.CheckRequestIsExecutedOnce,
			"%s executes request %d of client %d as number %d, and it was number %d before.",
			server,
			r.Seq, r.Client, n, before)
	case n == len(h.order):
		h.order = append(h.order, r)
		h.at[id] = n
	}
}

// answered checks the result that a client got for its request. Before it was submitted, clients
// had been told of the requests before seen.
func (h *history) answered(r request, got any, seen int) (n int) {
	h.mu.Lock()
	defer h.mu.Unlock()
	res, ok := got.(result)
	if ok && (res.Client != r.Client || res.Seq != r.Seq) {
		h.FailCheck(clientGetsOwnResult,
			"Client %d submitted its request %d, and got OK and the result of request %d of "+
				"client %d, which was executed as number %d.",
			r.Client, r.Seq, res.Seq, res.Client, res.Position)
		return res.Position
	}
	if at, executed := h.at[[2]int{r.Client, r.Seq}]; !ok || !executed || res.Position != at {
		h.FailCheck(clientGetsOwnResult,
			"Client %d submitted its request %d, and got OK and %+v.", r.Client, r.Seq, got)
		return res.Position
	}
	if res.Position < seen {
		h.FailCheck(requestsTakeEffectInOrder,
			"Client %d submitted its request %d when number %d had been answered, and it became "+
				"number %d.", r.Client, r.Seq, seen-1, res.Position)
	}
	h.seen = max(h.seen, res.Position+1)
	return res.Position
}
