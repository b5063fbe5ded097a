package flow

import (
	"slices"
	"time"
)

// Append describes a message with entries.
type Append struct {
	PrevLogIndex, PrevLogTerm int
	LastIndex, LastTerm       int       // of its last entry
	Size                      int       // of its entries, in bytes
	Part                      *Fragment // of its only entry; nil if the entries are whole
}

// heldAppend waits for its predecessor, or for the other parts of its entry.
type heldAppend[M any] struct {
	Append
	msg     M
	heldAt  time.Duration
	bytes   int
	partial bool // parts are missing
	parts   reassembly
}

// Log is a follower's log.
type Log interface {
	// Has reports whether the log has an entry of a term at an index, or a snapshot that covers
	// it.
	Has(index, term int) bool
}

// Hold buffers msg, which m describes, and reports whether the receiver has it now. matched is the
// last index at which the log matches the leader's.
//
// A part of the next entry is always accepted, since it will take that space in the log anyway, up
// to MaxTransferBytes for the whole. Everything else shares MaxInflightBytes.
func (r *Receiver[M]) Hold(now time.Duration, msg M, m Append, matched int) bool {
	same, covered := r.find(m)
	if covered {
		return true
	}
	next := m.Part != nil && m.PrevLogIndex == matched
	var fits bool
	if next {
		fits = m.Part.Offset <= r.cfg.MaxTransferBytes-len(m.Part.Data)
	} else {
		fits = r.makeRoom(now, m.Size, matched)
	}
	if !fits {
		return false
	}
	if same == nil {
		same = &heldAppend[M]{Append: m, msg: msg, heldAt: now, partial: m.Part != nil}
		r.list = slices.Insert(r.list, r.search(m.PrevLogIndex), same)
	}
	held, size := true, m.Size
	if same.partial {
		held = same.parts.add(m.Part.Offset, m.Part.Data, m.Part.Last, r.cfg.MaxInflightBytes)
		size, same.partial = EntryOverhead+same.parts.bytes, !same.parts.complete()
	}
	r.bytes += size - same.bytes
	same.bytes = size
	return held
}

// Next removes and returns an append that continues the log, if there is one. If msg has only a
// part of its entry, parts has all of the data. Next drops the appends that the log already covers,
// and those that contradict it. matched is as in Hold.
func (r *Receiver[M]) Next(log Log, matched int) (msg M, parts [][]byte, ok bool) {
	for len(r.list) > 0 {
		a := r.list[0]
		covered, fits := log.Has(a.LastIndex, a.LastTerm), log.Has(a.PrevLogIndex, a.PrevLogTerm)
		waits := !fits && a.PrevLogIndex > matched ||
			fits && a.partial && a.PrevLogIndex >= matched
		if !covered && waits {
			break
		}
		r.remove(0)
		if !covered && fits && !a.partial {
			return a.msg, a.parts.parts, true
		}
	}
	return msg, nil, false
}

// Offset returns the first missing byte of the entry after index.
func (r *Receiver[M]) Offset(index int) int {
	if a := r.partial(index); a != nil {
		return a.parts.have
	}
	return 0
}

// search returns the position in the list of the first append with PrevLogIndex prev or more.
func (r *Receiver[M]) search(prev int) int {
	i, _ := slices.BinarySearchFunc(r.list, prev, func(a *heldAppend[M], prev int) int {
		return a.PrevLogIndex - prev
	})
	return i
}

// find returns the held parts of the same entry as m, if there are any, and whether the buffer
// covers m already. Parts of another entry at that index are dropped: the leader has contradicted
// itself, and its latest message counts.
func (r *Receiver[M]) find(m Append) (same *heldAppend[M], covered bool) {
	for i := r.search(m.PrevLogIndex); i < len(r.list) &&
		r.list[i].PrevLogIndex == m.PrevLogIndex; i++ {
		switch a := r.list[i]; {
		case !a.partial && a.LastIndex >= m.LastIndex:
			return nil, true
		case !a.partial || m.Part == nil:
		case a.LastTerm == m.LastTerm:
			return a, false
		default:
			r.remove(i)
			i--
		}
	}
	return nil, false
}

func (r *Receiver[M]) remove(i int) {
	r.bytes -= r.list[i].bytes
	r.list = slices.Delete(r.list, i, i+1)
}

// makeRoom reports whether size more bytes fit, besides the parts of the next entry. Appends that
// have waited for longer than an election timeout make room if necessary: a correct leader would
// have sent their predecessor by now.
func (r *Receiver[M]) makeRoom(now time.Duration, size, matched int) bool {
	fits := func() bool {
		bytes := r.bytes + size
		if next := r.partial(matched); next != nil {
			bytes -= next.bytes
		}
		return bytes <= r.cfg.MaxInflightBytes
	}
	if fits() {
		return true
	}
	for i, a := range slices.Backward(r.list) {
		if a.PrevLogIndex != matched && now > a.heldAt+r.cfg.ElectionTimeout {
			r.remove(i)
		}
	}
	return fits()
}

// partial returns the held parts of the entry after index, or nil.
func (r *Receiver[M]) partial(index int) *heldAppend[M] {
	for i := r.search(index); i < len(r.list) && r.list[i].PrevLogIndex == index; i++ {
		if r.list[i].partial {
			return r.list[i]
		}
	}
	return nil
}
