package stalls

import (
	"time"

	"6.824/labrpc/labtest/trace"
)

// An Index records the key with which a goroutine last accessed a map or a slice, so that a report
// can tell kv.data["a"] from kv.data["b"].
//
// Indices form an immutable linked list, newest first. A goroutine's list has one entry for each
// map or slice that it has accessed at the current virtual time.
type Index struct {
	// Note describes the source line of the access. Its field What identifies the map or slice.
	// Its field On lists the struct field in which the map or slice is stored, followed by the
	// fields of the element type.
	*Note
	Value any    // the key
	Older *Index // the next entry of the list, or nil
}

// Request identifies a special Index that records a client request instead of a key. In such an
// entry, Note.What is Request, and Value is the formatted argument of a replicated state machine's
// Submit or DoOp method. A report compares these values to match the submission of a request with
// its execution.
const Request = "request"

// Find searches the list that starts at x for the access to the given map or slice, which is
// identified as in Note.What. It returns nil if there is no such entry.
func (x *Index) Find(collection string) *Index {
	for x != nil && x.What != collection {
		x = x.Older
	}
	return x
}

// without returns the list x without one of its entries. If entry is nil, it returns x.
func (x *Index) without(entry *Index) *Index {
	switch entry {
	case nil:
		return x
	case x:
		return x.Older
	}
	return &Index{Note: x.Note, Value: x.Value, Older: x.Older.without(entry)}
}

// BelongsTo reports whether the access x is on the source line that n describes. If n describes a
// return statement, any line of that statement counts.
func (x *Index) BelongsTo(n *Note) bool {
	if n.File != x.File || n.Func != x.Func {
		return false
	}
	continuesReturn := n.Kind == Return && n.Line < x.Line && x.Line <= n.Until
	return x.Line == n.Line || continuesReturn
}

// RecordIndex records that the calling goroutine uses key to access the map or slice described by
// note.
func (o *Owner) RecordIndex(note *Note, key any) {
	if note.What == Request {
		// Format the request now, because the server may later modify maps that it contains.
		const maxStringBytes = 100 // a string may hold a whole shard
		key = string(trace.AppendValue(nil, key, maxStringBytes))
	}

	d := o.Director
	d.mu.Lock()
	defer d.mu.Unlock()
	t := d.currentTask(o)
	if d.journal == nil {
		return
	}
	now := d.world.Now()
	older := t.indicesAt(now)
	t.indices = &Index{Note: note, Value: key, Older: older.without(older.Find(note.What))}
	t.indexedAt = now

	// Some statements, such as a return, enter the journal before they evaluate their indices.
	// Attach the new index to such a step afterwards.
	last := d.journal.lastStepOf(t)
	if last != nil && last.Kind != Write && t.indices.BelongsTo(last.Note) {
		last.Indices = t.indices
	}
}

// indicesAt returns the goroutine's list of indices, or nil if the list is from an earlier time.
func (t *task) indicesAt(now time.Duration) *Index {
	if t.indexedAt != now {
		return nil
	}
	return t.indices
}
