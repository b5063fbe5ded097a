package sim

import (
	"encoding/json"
	"slices"
	"strings"
	"time"

	"6.824/labrpc/labtest/internal/fields"
	"6.824/labrpc/labtest/trace"
)

// An inspector records the fields of servers: see [Config.Inspect]. World.mu guards it.
type inspector struct {
	on       bool
	servers  []*inspected
	recorded int // bytes
}

type inspected struct {
	fields.Reader
	process *Process
	due     time.Duration // when to read it even without an event
}

const (
	// idleInspection is the interval at which a server without events is read.
	idleInspection = 100 * time.Millisecond
	// Once a run has recorded maxInspected bytes, servers are read only at a long interval.
	maxInspected     = 16 << 20
	sparseInspection = 5 * time.Second
)

// Inspect shows the fields of the struct that server points to in the trace, if the run is
// configured for that: see [Config.Inspect]. [Process.Serve] calls it for each receiver.
func (p *Process) Inspect(server any) {
	w := p.machine.w
	if !w.inspector.on {
		return
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	in := &w.inspector
	i := slices.IndexFunc(in.servers, func(s *inspected) bool { return s.process == p })
	if i < 0 {
		i, in.servers = len(in.servers), append(in.servers, &inspected{process: p})
	}
	in.servers[i].Add(server)
	in.servers[i].due = 0
}

// inspect records the fields that have changed in a step. All other goroutines are at rest.
func (w *World) inspect() {
	in := &w.inspector
	if !in.on {
		return
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	in.servers = slices.DeleteFunc(in.servers, func(s *inspected) bool { return !s.process.Alive() })
	now, sparse := w.Now(), in.recorded > maxInspected
	for _, s := range in.servers {
		name := s.process.Name()
		if now < s.due && !w.ended && (sparse || !w.rec.pendingAt(name)) {
			continue
		}
		if s.due = now + idleInspection; sparse {
			s.due = now + sparseInspection
		}
		if changes := s.Changes(w.start); changes != nil {
			in.recorded += len(changes)
			w.Record(Event{Kind: trace.Shown, Node: name, Text: trace.Fields,
				State: json.RawMessage(changes)})
		}
	}
}

// pendingAt reports whether an event of the present step happened at a machine.
func (r *recorder) pendingAt(machine string) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	for i := range r.pending {
		e := &r.pending[i]
		at, _, _ := strings.Cut(e.Node, " ")
		if e.Kind == "delivered" || e.Kind == "replied" {
			at = e.To
		}
		if at == machine {
			return true
		}
	}
	return false
}
