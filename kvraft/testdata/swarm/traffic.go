package swarm

import (
	"fmt"
	"maps"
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
	open   map[rpc]bool // the calls that have not ended; true while a handler has the call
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
				t.open[call] = false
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
			if _, isOpen := t.open[call]; isOpen {
				t.open[call] = e.Kind == labrpc.Delivered
			}
			if w.Awaits(e.Method) && e.N%3 == 0 { // not always the first
				w.Signal(e.Method, e.To)
			}
		}
	})
	return t
}

// openCalls returns the RPCs that have not ended, and for each whether a handler has it.
func (t *traffic) openCalls() map[rpc]bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return maps.Clone(t.open)
}

func (c rpc) String() string {
	return fmt.Sprintf("%s from %s to %s (%d)", c.method, c.from, c.to, c.n)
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
