package flow

import (
	"math"
	"slices"
	"time"
)

// Sender sends a log or a snapshot to one peer. It pipelines messages within a window, and
// retransmits only what was lost, since the peer's [Receiver] holds what arrives out of order.
type Sender struct {
	cfg Config

	// What lies between confirmed and next is in flight, lost, or held in the peer's memory.
	confirmed Position // the peer needs nothing before it
	next      Position // nothing from here on was sent
	lost      []Span   // to be retransmitted: ascending, not empty, and all before next
	inflight  inflight

	// A peer that does not answer is sent one small message at a time. Once that is lost, too, the
	// sender waits for the next heartbeat.
	retrySeq int  // the first message since the peer went silent, 0 if it answers
	paused   bool // until Resume

	snapshot int           // index of the latest snapshot that was sent
	rate     float64       // at which its chunks are sent, in bytes per second
	chunkDue time.Duration // when the next one may be sent
}

// NewSender returns a sender that numbers its messages from lastSeq+1.
func NewSender(cfg Config, now time.Duration, lastSeq int) Sender {
	return Sender{cfg: cfg, inflight: inflight{
		seq: lastSeq, heardAt: now,
		rtt:  roundTrip{least: cfg.Heartbeat, most: cfg.ElectionTimeout},
		pace: newPace(cfg.Heartbeat/2, cfg.MaxInflightBytes),
	}}
}

// StartLog starts over with the entry at index.
func (s *Sender) StartLog(index int) {
	s.confirmed = Position{Index: index}
	s.rewind(s.confirmed)
}

// StartSnapshot starts over with the snapshot that ends at index. If the peer has the previous
// snapshot but nothing after it, the log was compacted again before that snapshot had arrived. The
// rate then doubles, or else the peer would be sent one snapshot after the other, forever.
func (s *Sender) StartSnapshot(index, matchIndex int) {
	switch {
	case s.rate == 0 || matchIndex > s.snapshot:
		s.rate = float64(s.cfg.SnapshotRate)
	case matchIndex == s.snapshot:
		s.rate *= 2
	}
	s.snapshot, s.confirmed = index, Position{}
	s.rewind(s.confirmed)
}

func (s *Sender) inSnapshot() bool { return s.confirmed.Index == 0 }

// rewind forgets what is in flight and lost, and continues from pos.
func (s *Sender) rewind(pos Position) {
	s.next, s.lost = pos, nil
	s.inflight.cancel(Position{Index: math.MaxInt})
}

// First returns the first position that was not sent, or was lost.
func (s *Sender) First() Position {
	if len(s.lost) > 0 {
		return s.lost[0].From
	}
	return s.next
}

// A Mode says how many messages may be in flight.
type Mode int

// The modes.
const (
	Pipelined  Mode = iota // as many as the window allows
	OneAtATime             // for probes, which are likely to be rejected
)

// Next returns the span to send now, of data that ends at end. ok is false if there is nothing to
// send, or if the sender must wait.
func (s *Sender) Next(now time.Duration, end Position, mode Mode) (next Span, ok bool) {
	next = Span{s.next, end}
	if len(s.lost) > 0 {
		next = s.lost[0]
	}
	switch {
	case next.Empty() || s.paused || s.inSnapshot() && now < s.chunkDue:
		return next, false
	case s.retrySeq > 0:
		return next, !s.inflight.openSince(s.retrySeq)
	case mode == OneAtATime:
		return next, !s.inflight.full(1)
	}
	return next, !s.inflight.full(s.cfg.MaxInflight)
}

// MessageSize returns the number of bytes to put into the next message.
func (s *Sender) MessageSize() int {
	if s.retrySeq > 0 {
		return minMessageSize
	}
	return s.inflight.pace.messageSize()
}

// Send records a message and returns its sequence number. carries is the beginning of the span
// that Next has returned, or empty for a heartbeat.
func (s *Sender) Send(now time.Duration, carries Span, bytes int) (seq int) {
	if carries.Empty() {
		return s.inflight.send(now, carries, bytes, Position{})
	}
	acked := s.inflight.acked(s.next, s.lost)
	s.advance(carries.To)
	if s.inSnapshot() {
		takes := time.Duration(float64(bytes) / s.rate * float64(time.Second))
		// A fifth of a heartbeat interval is granted as a burst, so small chunks need not wait.
		s.chunkDue = max(s.chunkDue, now-s.cfg.Heartbeat/5) + takes
	}
	return s.inflight.send(now, carries, bytes, acked)
}

// advance records that the pending data up to pos was sent.
func (s *Sender) advance(pos Position) {
	if len(s.lost) == 0 {
		s.next = pos
		return
	}
	s.lost[0].From = pos
	if s.lost[0].Empty() {
		s.lost = slices.Delete(s.lost, 0, 1)
	}
}

// Request is a message that was answered.
type Request struct{ m sentMessage }

// Known reports whether the message was waiting for a reply, which is not so for a duplicate.
func (r Request) Known() bool { return r.m.seq > 0 }

// SentAt returns when the message was sent, 0 if the reply was a duplicate.
func (r Request) SentAt() time.Duration { return r.m.sentAt }

// Answered records a reply, and returns the message that it answers.
func (s *Sender) Answered(now time.Duration, seq int) Request {
	s.paused, s.retrySeq = false, 0
	return Request{s.inflight.answer(now, seq)}
}

// Delivered handles what a reply says about the data of its request: whether the peer holds it,
// and the first position that the peer was missing.
func (s *Sender) Delivered(r Request, held bool, missing Position) {
	missing = later(missing, s.confirmed)
	switch m := r.m; {
	case m.carries.Empty():
	case missing.before(m.acked): // the peer has crashed, and lost what it had buffered
		s.rewind(Position{Index: missing.Index})
	case held || !missing.before(m.carries.To): // the data have arrived: cancel any retransmission
		s.lost = slices.DeleteFunc(s.lost, func(l Span) bool {
			return !l.From.before(m.carries.From) && !m.carries.To.before(l.To)
		})
	case !m.closed:
		s.markLost(m)
	}
}

// Confirm records that the peer has stored the log up to index.
func (s *Sender) Confirm(index int) {
	s.confirmed = After(index)
	s.next = later(s.next, s.confirmed)
	for len(s.lost) > 0 && s.lost[0].From.before(s.confirmed) {
		s.lost[0].From = s.confirmed
		if !s.lost[0].Empty() {
			break
		}
		s.lost = slices.Delete(s.lost, 0, 1)
	}
	s.inflight.cancel(s.confirmed)
}

// DetectLosses schedules what is presumed lost for retransmission. The last message of a burst may
// overtake all others, so small neighbours that were overtaken become one message.
func (s *Sender) DetectLosses(now time.Duration) {
	lost := s.inflight.takeLost(now)
	for i, m := range lost {
		if i+1 < len(lost) && lost[i+1].seq < s.inflight.answered &&
			m.carries.To == lost[i+1].carries.From && m.bytes+lost[i+1].bytes <= minMessageSize {
			lost[i+1].carries.From = m.carries.From
			lost[i+1].bytes += m.bytes
			continue
		}
		s.markLost(m)
	}
}

// Failed records that message seq will get no reply.
func (s *Sender) Failed(seq int) {
	if m := s.inflight.remove(seq); !m.closed {
		s.markLost(m)
	}
}

// markLost schedules the data of a message for retransmission. If the peer has not answered since
// the message was sent, only one small message is retransmitted at once, however much was lost. If
// that small message is lost as well, the next attempt waits for the next heartbeat.
func (s *Sender) markLost(m sentMessage) {
	lost := m.carries
	lost.From = later(lost.From, s.confirmed) // the peer may have got some in other messages
	if lost.Empty() {
		return
	}
	i := 0
	for i < len(s.lost) && s.lost[i].From.before(lost.From) {
		i++
	}
	s.lost = slices.Insert(s.lost, i, lost)
	switch {
	case m.sentAt < s.inflight.heardAt: // the peer has answered since, so it is not silent
	case s.retrySeq == 0:
		s.retrySeq = s.inflight.seq + 1
	case m.seq >= s.retrySeq:
		s.paused = true
	}
}

// ResendDiscarded starts over from the confirmed position if all messages were answered, but the
// peer has not stored all their entries. The peer must then have discarded what it had buffered.
func (s *Sender) ResendDiscarded() {
	if s.inflight.open == 0 && len(s.lost) == 0 && s.next.Index > s.confirmed.Index {
		s.rewind(s.confirmed)
	}
}

// Resume allows another attempt to reach a silent peer. It is due with each heartbeat.
func (s *Sender) Resume() { s.paused = false }

// Deadline returns when a message will be presumed lost, or the next chunk may be sent.
func (s *Sender) Deadline(now time.Duration) time.Duration {
	if s.inSnapshot() && s.chunkDue > now {
		return min(s.inflight.due(), s.chunkDue)
	}
	return s.inflight.due()
}

// LastSeq returns the sequence number of the last message.
func (s *Sender) LastSeq() int { return s.inflight.seq }

// HeardAt returns when the last reply arrived or, if none has, when the sender was made.
func (s *Sender) HeardAt() time.Duration { return s.inflight.heardAt }

// Responsive reports whether the peer has answered within an election timeout, and since the last
// loss.
func (s *Sender) Responsive(now time.Duration) bool {
	return s.retrySeq == 0 && now <= s.inflight.heardAt+s.cfg.ElectionTimeout
}
