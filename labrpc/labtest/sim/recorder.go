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

// maxRecentEvents is how many of the last events a violation shows.
const maxRecentEvents = 25

// A Recording stores the events of a run, as a trace file does.
type Recording interface {
	// Event stores e. message is the network message that e refers to, or nil.
	Event(e *Event, message *labrpc.Event)
	// Step is called after each batch of events.
	Step()
}

// A recorder collects the events of a run and puts them into a total order. It passes each event
// to the digest (the hash of the whole run), the recording and the checks.
//
// Any goroutine may add events. They are queued until all goroutines have blocked, which ends a
// step of the simulation and triggers flush. To be independent of the Go scheduler, flush sorts
// the step's events stably by time and then by lane. A lane is the name of the node that added the
// event. Messages and faults, which cause the other events, have the lane "" and so come first.
type recorder struct {
	mu      sync.Mutex
	pending []pendingEvent
	closed  bool                   // whether new events are dropped
	seq     int                    // the sequence number of the next event
	recent  [maxRecentEvents]Event // a ring buffer of the latest events
	sinks   []func(Event)          // the callbacks that receive each event, such as checks

	// Only the goroutine that calls flush uses the fields below.
	hash        hash.Hash
	unhashed    []byte         // encoded events that have not been written to hash yet
	spareBuffer []pendingEvent // an empty buffer to reuse for pending
	recording   Recording      // nil if there is none
	displaySink func(Event)    // receives display-only events; may be nil
}

// A pendingEvent is an event that is queued until the end of its step.
type pendingEvent struct {
	Event
	lane string
	// message is the network message that the event refers to, for the recording. It may be nil.
	message *labrpc.Event
}

func newRecorder(c *Config) *recorder {
	r := &recorder{hash: sha256.New(), recording: c.Recording, displaySink: c.Shown}
	if c.Sink != nil {
		r.sinks = append(r.sinks, c.Sink)
	}
	return r
}

// add queues e in the lane of e.Node. e.At must be set. It does not block.
func (r *recorder) add(e Event) { r.put(e, e.Node, nil) }

// addCause queues a network or fault event in the lane "". message may be nil.
func (r *recorder) addCause(e Event, message *labrpc.Event) { r.put(e, "", message) }

// put queues e in the given lane, unless the recorder is closed.
func (r *recorder) put(e Event, lane string, message *labrpc.Event) {
	r.mu.Lock()
	if !r.closed {
		r.pending = append(r.pending, pendingEvent{Event: e, lane: lane, message: message})
	}
	r.mu.Unlock()
}

// close makes the recorder drop all further events, such as those of the final shutdown.
func (r *recorder) close() {
	r.mu.Lock()
	r.closed = true
	r.mu.Unlock()
}

// isClosed reports whether close has been called.
func (r *recorder) isClosed() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.closed
}

// flush numbers and publishes the queued events. If a sink adds more events, the same call
// publishes them afterwards.
func (r *recorder) flush() {
	for events := r.take(); len(events) > 0; events = r.take() {
		sortEvents(events)
		for i := range events {
			r.publish(&events[i])
		}
		r.spareBuffer = events[:0]
		if r.recording != nil {
			r.recording.Step()
		}
	}
}

// take empties the queue, and returns its events.
func (r *recorder) take() []pendingEvent {
	r.mu.Lock()
	events := r.pending
	if len(events) > 0 {
		r.pending, r.spareBuffer = r.spareBuffer, nil
	}
	r.mu.Unlock()
	return events
}

// publish hands an event to its consumers.
//
// The race detector checks each access to an event on the heap, and none to a local variable. So
// the event is copied once, and passed on by value.
func (r *recorder) publish(p *pendingEvent) {
	e := p.Event
	if e.Kind == trace.Shown {
		r.show(&p.Event)
		return
	}

	r.mu.Lock()
	e.Seq = r.seq
	r.seq = e.Seq + 1
	r.recent[e.Seq%maxRecentEvents] = e
	sinks := r.sinks
	r.mu.Unlock()

	if r.recording != nil {
		p.Seq = e.Seq
		r.recording.Event(&p.Event, p.message)
	}
	unhashed := e.AppendDigest(r.unhashed)
	if len(unhashed) >= hashBatchSize {
		r.hash.Write(unhashed)
		unhashed = unhashed[:0]
	}
	r.unhashed = unhashed
	for _, sink := range sinks {
		sink(e)
	}
}

// show publishes an event of the kind [trace.Shown], which is only for display. It gets no number
// of its own, and reaches neither the digest nor the checks.
func (r *recorder) show(e *Event) {
	e.Seq = max(0, r.seq-1) // Share the number of the preceding event.
	if r.recording != nil {
		r.recording.Event(e, nil)
	}
	if r.displaySink != nil {
		r.displaySink(*e)
	}
}

// hashBatchSize is the number of bytes to buffer before writing them to the hash.
const hashBatchSize = 4096

// sortEvents sorts the events of a step stably. A step usually has only a few events, which are
// already in order and expensive to copy, so insertion sort is fastest.
func sortEvents(events []pendingEvent) {
	const maxForInsertionSort = 64
	if len(events) > maxForInsertionSort { // This happens only with many machines.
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

// before reports whether a sorts before b, by time and then by lane.
func (a *pendingEvent) before(b *pendingEvent) bool {
	if x, y := a.At, b.At; x != y {
		return x < y
	}
	return a.lane < b.lane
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
	n := min(r.seq, maxRecentEvents)
	events := make([]Event, 0, n)
	for i := r.seq - n; i < r.seq; i++ {
		events = append(events, r.recent[i%maxRecentEvents])
	}
	return events
}
