package sim

import (
	"encoding/json"
	"slices"
	"time"

	"6.824/labrpc/labtest/internal/fields"
	"6.824/labrpc/labtest/trace"
)

// An inspector records the fields of servers: see [Config.Inspect]. World.mu guards it.
type inspector struct {
	on       bool
	servers  []*inspectedServer
	read     int // the bytes of JSON that have been read from the servers
	recorded int // the bytes of JSON that have been recorded as changes
}

// An inspectedServer is a process whose fields are recorded.
type inspectedServer struct {
	fields.Reader
	process *Process
	due     time.Duration // when to read it even without an event
}

const (
	// idleInspection is the interval at which a server without events is read.
	idleInspection = 100 * time.Millisecond
	// Beyond these numbers of bytes, servers are read at growing intervals, and at the end.
	maxRead     = 32 << 20
	maxRecorded = 8 << 20
)

// Inspect shows the fields of the struct that server points to in the trace, if the run is
// configured for that: see [Config.Inspect]. [Process.Serve] calls it for each receiver.
func (p *Process) Inspect(server any) {
	w := p.machine.w
	if !w.observers.inspector.on {
		return
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	in := &w.observers.inspector
	i := slices.IndexFunc(in.servers, func(s *inspectedServer) bool { return s.process == p })
	if i < 0 {
		i = len(in.servers)
		in.servers = append(in.servers, &inspectedServer{process: p})
	}
	in.servers[i].Add(server)
	in.servers[i].due = 0
}

// inspect records the fields that have changed in a step. All other goroutines are at rest.
func (w *World) inspect() {
	in := &w.observers.inspector
	if !in.on || w.rec.isClosed() {
		return
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	in.servers = slices.DeleteFunc(in.servers,
		func(s *inspectedServer) bool { return !s.process.Alive() })
	now := w.Now()
	sparse := in.sparse()
	for _, s := range in.servers {
		name := s.process.Name()
		isDue := now >= s.due || w.ending.ended
		if !isDue && (sparse || !w.rec.pendingAt(name)) {
			continue
		}
		s.due = now + idleInspection
		if sparse {
			s.due += now / 16 // so the number of samples grows only with the logarithm of time
		}
		changes := s.Changes(w.start)
		in.read += s.Size()
		in.recorded += len(changes)
		if changes != nil && !sparse {
			s.due = now + 1 // another of its goroutines may follow up without an event
		}
		if changes != nil {
			w.Record(Event{Kind: trace.Shown, Node: name, Text: trace.Fields,
				State: json.RawMessage(changes)})
		}
	}
	if !sparse && in.sparse() {
		w.Record(Event{Kind: trace.Shown, Text: trace.Sampled})
	}
}

// sparse reports whether the run has used up its budget, so that servers are only sampled.
func (in *inspector) sparse() bool { return in.read > maxRead || in.recorded > maxRecorded }

// pendingAt reports whether an event of the present step happened at a machine.
func (r *recorder) pendingAt(machine string) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	for i := range r.pending {
		e := &r.pending[i]
		at := e.machine()
		if e.Kind == trace.KindDelivered || e.Kind == trace.KindReplied {
			at = e.To
		}
		if at == machine {
			return true
		}
	}
	return false
}
