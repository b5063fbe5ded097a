package stall

import "6.824/labrpc/labtest/internal/stalls"

// The functions in this file append to the journal, which is a log of the source lines that a run
// executed. A failure report quotes lines from the journal. They record nothing unless the calling
// goroutine's run is traced.

// A Note describes a source line that a report may quote.
type Note = stalls.Note

// Pass records that the calling goroutine executes the source line described by note.
func Pass(note *Note) {
	if o := stalls.CurrentIfTraced(); o != nil {
		o.RecordStep(note, true) // the value matters only for a condition
	}
}

// If records the value of a condition, and returns it: if x < y becomes if If(note, x < y).
func If[B ~bool](note *Note, value B) B {
	if o := stalls.CurrentIfTraced(); o != nil {
		o.RecordStep(note, bool(value))
	}
	return value
}

// Value records an operand of a condition or of a return, and returns it: x < y becomes
// Value(note, 0, x) < Value(note, 1, y).
func Value[T any](note *Note, slot int, operand T) T {
	if o := stalls.CurrentIfTraced(); o != nil {
		o.RecordOperand(note, slot, operand)
	}
	return operand
}

// Old records what the write of a note is about to replace. look is as for [Wrote].
func Old(note *Note, look func() []any) {
	if o := stalls.CurrentIfTraced(); o != nil {
		o.RecordOld(note, look)
	}
}

// Wrote is [Pass] for a write. look reads the indices of the write's target, and then the target.
func Wrote(note *Note, look func() []any) {
	if o := stalls.CurrentIfTraced(); o != nil {
		o.RecordWrite(note, look)
	}
}

// Index records which element of a map or a slice is accessed, and returns the key: m[key] becomes
// m[Index(note, key)].
func Index[K any](note *Note, key K) K {
	if o := stalls.CurrentIfTraced(); o != nil {
		o.RecordIndex(note, key)
	}
	return key
}

// Operation records the start of a client's method, and returns the function that records the
// method's end. For example, the Get method of a key/value client begins with defer
// Operation("Get")(). Operation records nothing if the caller runs in a simulated process, as a
// server does.
func Operation(name string) (end func()) {
	if o := stalls.CurrentIfTraced(); o != nil && o.Process == nil {
		return o.BeginOperation(name)
	}
	return func() {}
}
