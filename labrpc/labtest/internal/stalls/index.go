package stalls

import "6.824/labrpc/labtest/trace"

// The lab command looks for the name of this file: see instrument.IndexFile.

// An Index is an item of an immutable list, which has the last key that a goroutine has used for
// each map or list in the present instant. It tells a report which element a line was about.
type Index struct {
	// Note.What names the map or list. Note.On has the keys of its field and of the fields of its
	// elements, in this order.
	*Note
	Value any
	Older *Index
}

// Request is the What of an index whose value is the argument of Submit or DoOp, as a text.
const Request = "request"

// Of returns the item for a map or a list, or nil.
func (x *Index) Of(what string) *Index {
	for x != nil && x.What != what {
		x = x.Older
	}
	return x
}

// without returns the list without an item, which may be nil.
func (x *Index) without(item *Index) *Index {
	switch item {
	case nil:
		return x
	case x:
		return x.Older
	}
	return &Index{x.Note, x.Value, x.Older.without(item)}
}

// Index records that the calling goroutine uses a key.
func (o *Owner) Index(note *Note, key any) {
	if note.What == Request { // its maps may become a part of the state
		const most = 100 // bytes of a string, which may be a whole shard
		key = string(trace.AppendValue(nil, key, most))
	}
	d := o.Director
	d.mu.Lock()
	defer d.mu.Unlock()
	j := d.journal
	t := d.task(o)
	if j == nil {
		return
	}
	old := d.indices(t)
	t.indices, t.indexedAt = &Index{note, key, old.without(old.Of(note.What))}, d.world.Now()
	// Some notes, such as a return's, precede their statement.
	if i := len(j.steps) - 1 - int(j.seq-t.seq); t.note != nil && t.seq > j.forgotten &&
		t.note.Kind != Write && Covers(t.note, note) {
		j.steps[i].Indices = t.indices
	}
}

// indices returns those that a goroutine has used in this instant. d.mu is held.
func (d *Director) indices(t *task) *Index {
	if t.indexedAt != d.world.Now() {
		return nil
	}
	return t.indices
}

// Covers reports whether another note is on the line of n, or within its return statement.
func Covers(n, o *Note) bool {
	return n.File == o.File && n.Func == o.Func &&
		(o.Line == n.Line || (n.Kind == Return && n.Line < o.Line && o.Line <= n.Until))
}
