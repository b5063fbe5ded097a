package sim

import (
	"encoding/json"
	"slices"
	"time"

	"6.824/labrpc/labtest/internal/fields"
	"6.824/labrpc/labtest/trace"
)

// An inspector records the values of the servers' struct fields in the trace, if [Config.Inspect]
// is set. World.mu guards the inspector.
type inspector struct {
	enabled       bool
	servers       []*inspectedServer
	bytesRead     int // total size of the fields read, as JSON
	bytesRecorded int // total size of the changes recorded, as JSON
}

// An inspectedServer is a process whose fields are recorded.
type inspectedServer struct {
	fields.Reader
	process *Process
	due     time.Duration // the time of the next read, unless an event causes an earlier one
}

const (
	// idleReadInterval is the interval at which a server without events is read.
	idleReadInterval = 100 * time.Millisecond
	// Once either limit is exceeded, servers are only sampled: they are read at growing intervals,
	// and at the end of the run.
	maxBytesRead     = 32 << 20
	maxBytesRecorded = 8 << 20
)

// Inspect registers server, a pointer to a struct, so that the trace shows the values of its
// fields. It does nothing unless the run is recorded and [Config.Inspect] is set. [Process.Serve]
// calls Inspect for each RPC receiver.
func (p *Process) Inspect(server any) {
	w := p.machine.w
	if !w.observers.inspector.enabled {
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
	in.servers[i].due = 0 // Read the fields after the current event.
}

// recordChangedFields records the fields that have changed since they were last read. It is called
// between two events, while all other goroutines are blocked.
func (w *World) recordChangedFields() {
	in := &w.observers.inspector
	if !in.enabled || w.rec.isClosed() {
		return
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	in.servers = slices.DeleteFunc(in.servers,
		func(s *inspectedServer) bool { return !s.process.Alive() })
	now := w.Now()
	sampleOnly := in.isOverBudget()
	for _, s := range in.servers {
		name := s.process.Name()
		isDue := now >= s.due || w.ending.ended
		// Within the budget, a server is also read after each of its events.
		mustRead := isDue || (!sampleOnly && w.rec.hasPendingEventOn(name))
		if !mustRead {
			continue
		}
		s.due = now + idleReadInterval
		if sampleOnly {
			s.due += now / 16 // The number of samples then grows logarithmically with time.
		}
		changes := s.Changes(w.start)
		in.bytesRead += s.Size()
		in.bytesRecorded += len(changes)
		if changes != nil && !sampleOnly {
			// Read again soon: another goroutine may react to the change without causing an event.
			s.due = now + time.Nanosecond
		}
		if changes != nil {
			w.Record(Event{Kind: trace.Shown, Node: name, Text: trace.Fields,
				State: json.RawMessage(changes)})
		}
	}
	if !sampleOnly && in.isOverBudget() { // Mark the point in the trace where sampling begins.
		w.Record(Event{Kind: trace.Shown, Text: trace.Sampled})
	}
}

// isOverBudget reports whether maxBytesRead or maxBytesRecorded is exceeded.
func (in *inspector) isOverBudget() bool {
	return in.bytesRead > maxBytesRead || in.bytesRecorded > maxBytesRecorded
}

// hasPendingEventOn reports whether any event that is not yet published happened on the machine.
func (r *recorder) hasPendingEventOn(machine string) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	for i := range r.pending {
		e := &r.pending[i]
		at := e.machine()
		if e.Kind == trace.KindDelivered || e.Kind == trace.KindReplied {
			at = e.To // These events happen on the RPC's server, not on the caller.
		}
		if at == machine {
			return true
		}
	}
	return false
}
