package sim

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"hash"
	"slices"
	"sort"
	"sync"

	"6.824/labrpc"
	"6.824/labrpc/labtest/trace"
)

// recentEvents is how many of the last events a violation shows.
const recentEvents = 25

// A Recording stores the events of a run, as a trace file does.
type Recording interface {
	// Event takes an event and the message that it is about, or nil.
	Event(e *Event, message *labrpc.Event)
	// Step says that a step of the world is complete.
	Step()
}

// A recorder collects the events of a run, puts them into the run's total order, and hands each to
// the digest, the recording and the checks.
//
// Events come from any goroutine. They wait until the engine calls flush at the end of the step,
// because only then are all events of that step known. Events of one step are sorted by (time,
// lane); each lane keeps its own order. The engine's events (messages and faults), which cause the
// others, have the lane "" and so come first.
type recorder struct {
	mu      sync.Mutex
	pending []pendingEvent
	closed  bool // events are dropped from now on
	seq     int
	recent  [recentEvents]Event
	sinks   []func(Event)

	// The rest belongs to the goroutine that flushes, of which there is one at a time.
	hash      hash.Hash
	unhashed  []byte         // encoded events that have not been written to hash yet
	flushed   []pendingEvent // an empty slice that pending reuses
	recording Recording      // nil if there is none
	shown     func(Event)    // gets events outside of the history; may be nil
}

// A pendingEvent waits for the end of its step.
type pendingEvent struct {
	Event
	lane string
	// message is the message that the event has sent, for the recording. It may be nil.
	message *labrpc.Event
}

func newRecorder(c *Config) *recorder {
	r := &recorder{hash: sha256.New(), recording: c.Recording, shown: c.Shown}
	if c.Sink != nil {
		r.sinks = append(r.sinks, c.Sink)
	}
	return r
}

// add queues e in the lane of e.Node. e.At must be set. It does not block.
func (r *recorder) add(e *Event) { r.put(e, e.Node, nil) }

// addCause queues an event of the engine, perhaps about a message.
func (r *recorder) addCause(e *Event, message *labrpc.Event) { r.put(e, "", message) }

func (r *recorder) put(e *Event, lane string, message *labrpc.Event) {
	r.mu.Lock()
	if !r.closed {
		r.pending = append(r.pending, pendingEvent{*e, lane, message})
	}
	r.mu.Unlock()
}

// close ends the record: the shutdown of the processes is no part of the history.
func (r *recorder) close() {
	r.mu.Lock()
	r.closed = true
	r.mu.Unlock()
}

// isClosed reports whether the record is closed.
func (r *recorder) isClosed() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.closed
}

// hasPending reports whether events wait to be published.
func (r *recorder) hasPending() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return len(r.pending) > 0
}

// flush numbers and publishes the waiting events. A sink may add more: these are published in the
// same flush, after those that caused them.
func (r *recorder) flush() {
	for r.hasPending() {
		r.mu.Lock()
		events := r.pending
		r.pending, r.flushed = r.flushed, nil
		r.mu.Unlock()
		sortEvents(events)
		for i := range events {
			r.publish(&events[i].Event, events[i].message)
		}
		clear(events)
		r.flushed = events[:0]
		if r.recording != nil {
			r.recording.Step()
		}
	}
}

// publish hands an event to its consumers. An event of the kind [trace.Shown] is only for display:
// it gets no number of its own, and reaches neither the digest nor the checks.
func (r *recorder) publish(e *Event, message *labrpc.Event) {
	if e.Kind == trace.Shown {
		e.Seq = max(0, r.seq-1)
		if r.recording != nil {
			r.recording.Event(e, nil)
		}
		if r.shown != nil {
			r.shown(*e)
		}
		return
	}
	sinks := r.number(e)
	if r.recording != nil {
		r.recording.Event(e, message)
	}
	r.unhashed = e.AppendDigest(r.unhashed)
	if len(r.unhashed) >= hashAtOnce {
		r.hash.Write(r.unhashed)
		r.unhashed = r.unhashed[:0]
	}
	for _, sink := range sinks {
		sink(*e)
	}
}

// hashAtOnce is how many bytes are worth a call to the hash.
const hashAtOnce = 4096

// sortEvents sorts the events of a step, stably. Usually they are few, large and in order, so it
// copies as little as possible.
func sortEvents(events []pendingEvent) {
	const maxForInsertionSort = 64
	if len(events) > maxForInsertionSort { // in a world with many machines
		slices.SortStableFunc(events, func(a, b pendingEvent) int {
			return cmp.Or(cmp.Compare(a.At, b.At), cmp.Compare(a.lane, b.lane))
		})
		return
	}
	for i := 1; i < len(events); i++ {
		if !events[i].before(&events[i-1]) {
			continue
		}
		to := sort.Search(i, func(k int) bool { return events[i].before(&events[k]) })
		e := events[i]
		copy(events[to+1:], events[to:i])
		events[to] = e
	}
}

func (a *pendingEvent) before(b *pendingEvent) bool {
	return a.At < b.At || (a.At == b.At && a.lane < b.lane)
}

// number gives e its position in the run's total order, and returns the sinks that are to get it.
func (r *recorder) number(e *Event) []func(Event) {
	r.mu.Lock()
	defer r.mu.Unlock()
	e.Seq = r.seq
	r.seq++
	r.recent[e.Seq%recentEvents] = *e
	return r.sinks
}

// digest returns the hash over all events published so far.
func (r *recorder) digest() string {
	r.hash.Write(r.unhashed)
	r.unhashed = nil
	return hex.EncodeToString(r.hash.Sum(nil)[:16])
}

// last returns the most recent events, oldest first.
func (r *recorder) last() []Event {
	r.mu.Lock()
	defer r.mu.Unlock()
	n := min(r.seq, recentEvents)
	events := make([]Event, 0, n)
	for i := r.seq - n; i < r.seq; i++ {
		events = append(events, r.recent[i%recentEvents])
	}
	return events
}
