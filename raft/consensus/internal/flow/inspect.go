package flow

import "fmt"

// Check returns an error if the sender's invariants are broken. The fuzz test of package consensus
// calls it after every event.
func (s *Sender) Check() error {
	open, bytes := 0, 0
	for _, m := range s.inflight.list {
		if m.closed {
			continue
		}
		open, bytes = open+1, bytes+m.bytes
		if s.next.before(m.carries.To) {
			return fmt.Errorf("%+v is in flight, but next is %+v", m, s.next)
		}
	}
	if open != s.inflight.open || bytes != s.inflight.bytes {
		return fmt.Errorf("%d messages and %d bytes are in flight, not %+v", open, bytes,
			s.inflight)
	}
	for i, l := range s.lost {
		if l.Empty() || s.next.before(l.To) || i > 0 && l.From.before(s.lost[i-1].From) {
			return fmt.Errorf("%+v are lost, and next is %+v", s.lost, s.next)
		}
	}
	return nil
}

// Memory returns how many bytes the held appends and chunks take, with their spare capacity.
func (r *Receiver[M]) Memory() (appends, chunks int) {
	appends = r.bytes
	for _, a := range r.list {
		appends += a.Size + a.parts.memory() - a.bytes
	}
	return appends, r.snapshot.memory()
}

func (r *reassembly) memory() (bytes int) {
	for _, p := range r.parts {
		bytes += cap(p)
	}
	for _, f := range r.ahead {
		bytes += len(f.data)
	}
	return bytes
}
