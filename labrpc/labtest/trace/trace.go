package trace

import (
	"encoding/json"
	"fmt"
	"slices"
)

// Trace is the parsed contents of a trace file. [Read] returns one.
type Trace struct {
	Path     string // file from which the trace was read
	Header   Header
	Events   []Event
	Contents map[int]json.RawMessage // message payloads, by the Seq of the sending event
	Orders   []Order                 // results of the linearizability checker
	Story    []Told                  // short timeline for human readers
	Footer   *Footer                 // nil if the process died during the run
}

// Unexplained reports whether e is the event at which a client received an answer that violates
// linearizability. Only the earliest such answers in each of t.Orders count.
func (t *Trace) Unexplained(e Event) bool {
	if e.Kind != KindReturn {
		return false
	}
	op := Operation{Client: e.Node, N: e.N}
	return slices.ContainsFunc(t.Orders,
		func(order Order) bool { return slices.Contains(order.Breaks, op) })
}

// End returns a one-line summary of how the run ended: passed, failed or incomplete.
func (t *Trace) End() string {
	switch footer := t.Footer; {
	case footer == nil:
		return fmt.Sprintf("incomplete: the process died after %d events", len(t.Events))
	case !footer.OK:
		return "failed: " + Printable(footer.Check+": "+footer.Text)
	default:
		return "ok, digest " + footer.Digest
	}
}
