package swarm

import (
	"fmt"
	"slices"
	"strings"
	"sync"

	"6.824/labrpc"
	"6.824/labrpc/labtest/sim"
)

// A link is a kind of RPC from one machine to another.
type link struct{ from, to, method string }

// traffic follows the RPCs. It also signals each RPC's method as an event for aimed faults.
type traffic struct {
	mu     sync.Mutex
	open   map[rpc]bool
	sent   map[link]int
	writes map[string][]rpc // without a reply, by client
}

type rpc struct {
	link
	n uint64
}

func watchTraffic(w *sim.World) *traffic {
	t := &traffic{open: map[rpc]bool{}, sent: map[link]int{}, writes: map[string][]rpc{}}
	w.OnMessage(func(e *labrpc.Event) {
		t.mu.Lock()
		defer t.mu.Unlock()
		call := rpc{link{e.From, e.To, e.Method}, e.N}
		switch e.Kind {
		case labrpc.Sent:
			t.sent[call.link]++
			if !e.OneWay {
				t.open[call] = true
			}
			if strings.HasSuffix(e.Method, ".Write") {
				t.writes[e.From] = append(t.writes[e.From], call)
			}
			if strings.HasSuffix(e.Method, ".Open") { // a server has said that the session is gone
				delete(t.writes, e.From)
			}
		case labrpc.Returned:
			t.writes[e.From] = without(t.writes[e.From], call)
			delete(t.open, call)
		case labrpc.Failed:
			delete(t.open, call)
		case labrpc.Delivered, labrpc.Replied:
			if w.Awaits(e.Method) && e.N%3 == 0 { // not always the first
				w.Signal(e.Method, e.To)
			}
		}
	})
	return t
}

// openCalls describes the RPCs that have not ended.
func (t *traffic) openCalls() (calls []string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for c := range t.open {
		calls = append(calls, fmt.Sprintf("%s from %s to %s (%d)", c.method, c.from, c.to, c.n))
	}
	slices.Sort(calls)
	return calls
}

// takeSent returns the numbers of the RPCs since its last call.
func (t *traffic) takeSent() map[link]int {
	t.mu.Lock()
	defer t.mu.Unlock()
	sent := t.sent
	t.sent = map[link]int{}
	return sent
}

// takeUnansweredWrites returns how many of a client's writes since its last call have no reply.
func (t *traffic) takeUnansweredWrites(client string) int {
	t.mu.Lock()
	defer t.mu.Unlock()
	defer delete(t.writes, client)
	return len(t.writes[client])
}
