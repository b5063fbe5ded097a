package flow

// Position is a byte position in the data that a leader sends: in an entry, or in a snapshot. A
// snapshot has index 0, which no entry has, so that both are tracked alike.
type Position struct{ Index, Offset int }

func (a Position) before(b Position) bool {
	return a.Index < b.Index || a.Index == b.Index && a.Offset < b.Offset
}

func earlier(a, b Position) Position {
	if b.before(a) {
		return b
	}
	return a
}

func later(a, b Position) Position {
	if a.before(b) {
		return b
	}
	return a
}

// After returns the position after the entry at index, or after the snapshot if index is 0.
func After(index int) Position { return Position{Index: index + 1} }

// Span is the half-open range [From, To).
type Span struct{ From, To Position }

// Empty reports whether s covers nothing.
func (s Span) Empty() bool { return !s.From.before(s.To) }

// Fragment is a part of an entry's data, or a chunk of a snapshot.
type Fragment struct {
	Offset int
	Data   []byte
	Last   bool
}

// Cut returns the first fragment of s, of at most size bytes, and the span that it covers. data is
// the entry or snapshot in which s begins.
func (s Span) Cut(data []byte, size int) (Fragment, Span) {
	begin := s.From.Offset
	end := min(begin+size, len(data))
	if s.To.Index == s.From.Index { // a fragment is retransmitted
		end = min(end, s.To.Offset)
	}
	f := Fragment{Offset: begin, Data: data[begin:end:end], Last: end == len(data)}
	if f.Last {
		return f, Span{s.From, After(s.From.Index)}
	}
	return f, Span{s.From, Position{s.From.Index, end}}
}
