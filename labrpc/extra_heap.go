package labrpc

import "time"

// An instant is a time in nanoseconds since the network was made.
type instant int64

const never = instant(1<<63 - 1)

// add returns t + d, or never if that overflows. A negative d counts as 0.
func (t instant) add(d time.Duration) instant {
	if d <= 0 {
		return t
	}
	if sum := t + instant(d); sum > t {
		return sum
	}
	return never
}

// An entry is an event: the arrival of a message, or something else. Entries are ordered by time.
// At one instant, callbacks come first, ordered by key. Ties are broken by the order of insertion.
type entry struct {
	due     instant
	order   uint64
	message *message
	timer   *timerEvent
}

// A timerEvent is an event that is not an arrival: a callback, or the failure of a call.
type timerEvent struct {
	key      string
	callback func()
	call     *call
	err      error
}

func (x entry) isCallback() bool { return x.timer != nil && x.timer.callback != nil }

// A heap is a priority queue of events. It is not safe for concurrent use.
type heap struct {
	entries []entry
	pushed  uint64 // number of entries ever pushed
}

// first returns the time of the first event, or never.
func (h *heap) first() instant {
	if e := h.entries; len(e) > 0 {
		return e[0].due
	}
	return never
}

func (x entry) before(y entry) bool {
	if x.due != y.due {
		return x.due < y.due
	}
	return x.winsTie(y)
}

// winsTie is before for two entries of one instant.
func (x entry) winsTie(y entry) bool {
	if back := x.isCallback(); back != y.isCallback() {
		return back
	} else if back && x.timer.key != y.timer.key {
		return x.timer.key < y.timer.key
	}
	return x.order < y.order
}

func (h *heap) push(due instant, m *message, o *timerEvent) {
	x := entry{due, h.pushed + 1, m, o}
	e := append(h.entries, entry{})
	h.entries, h.pushed = e, x.order
	i := len(e) - 1
	for i > 0 {
		up := (i - 1) / 2
		parent := e[up]
		if !x.before(parent) {
			break
		}
		e[i], i = parent, up
	}
	e[i] = x
}

func (h *heap) pop() entry {
	e := h.entries
	first, last := e[0], len(e)-1
	x, i := e[last], 0
	for down := 1; down < last; down = 2*i + 1 {
		child := e[down]
		if down+1 < last {
			if right := e[down+1]; right.before(child) {
				child = right
				down++
			}
		}
		if !child.before(x) {
			break
		}
		e[i], i = child, down
	}
	e[i] = x
	e[last] = entry{}
	h.entries = e[:last]
	return first
}
