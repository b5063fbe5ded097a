package stall

import "6.824/labrpc/labtest/internal/stalls"

// The functions in this file add to the journal of executed lines, from which a failure report
// quotes. They record nothing unless the calling goroutine's run is traced.

// A Note describes a source line that a report may quote.
type Note = stalls.Note

// Pass records that the calling goroutine executes the line of a note.
func Pass(note *Note) {
	if o := stalls.CurrentIfTraced(); o != nil {
		o.RecordStep(note, true)
	}
}

// If records the value of a condition, and returns it: if x < y becomes if If(note, x < y).
func If[B ~bool](note *Note, value B) B {
	if o := stalls.CurrentIfTraced(); o != nil {
		o.RecordStep(note, bool(value))
	}
	return value
}

// Index records which element of a map or a slice is accessed, and returns the key: m[key] becomes
// m[Index(note, key)].
func Index[K any](note *Note, key K) K {
	if o := stalls.CurrentIfTraced(); o != nil {
		o.RecordIndex(note, key)
	}
	return key
}

// Operation records the start of a client's method, and returns the function that records its end.
// A clerk's Get, for example, begins with defer Operation("Get")(). Calls by servers are ignored.
func Operation(name string) (end func()) {
	if o := stalls.CurrentIfTraced(); o != nil && o.Process == nil {
		return o.BeginOperation(name)
	}
	return func() {}
}
