package stalls

import (
	"reflect"
	"slices"
	"strings"
	"time"
	"unsafe"
)

// A deadlock may need a schedule that no seed draws. This file and cycles.go predict it from a run
// in which it did not happen, as lock graphs do (Havelund, "Using Runtime Analysis to Guide Model
// Checking of Java Programs", 2000), but for channels too.
//
// A goroutine holds a lock that it has taken, and a channel if it is the only one that receives
// from it. It asks for a lock at Lock, and for a channel at a send that has to wait for the
// receiver. This file records who asks for what while holding what, and which of these requests
// are ordered by something other than a lock: a go statement, a channel, a sync.Cond, a
// sync.WaitGroup, or the end of the boot. In doubt, two requests count as ordered, since that can
// only hide a cycle.

// A resource is a lock or a channel.
type resource struct {
	lock    *Lock
	channel *channel
}

// A claim is a resource that a goroutine holds or asks for.
type claim struct {
	resource
	site   *Site // of the Lock, the send or the receive; nil in code that is not instrumented
	shared bool  // it is a lock for reading
}

// excludes reports whether two goroutines can't have c and other at once.
func (c claim) excludes(other claim) bool {
	return c.resource == other.resource && !(c.shared && other.shared)
}

// A channel is what is known about the use of one.
type channel struct {
	sender, receiver *task // the latest
	sent, received   clock // what earlier senders and receivers knew
	shared           bool  // more than one goroutine has received from it

	// The receiver may tell the senders under a lock that it is about to receive. Then a send
	// under that lock never waits for long. guards has the locks that may serve this purpose: the
	// receiver has taken each of them between every two sends.
	guards []*Lock
	taken  []*Lock // by the receiver, since the last send began
	sends  int
}

// A request is a goroutine asking for a resource while it holds others.
type request struct {
	task   *task
	wants  claim
	holds  []claim
	line   int    // numbers wants.site: the index into a clock
	serial uint32 // counts the requests of the run, from 1
	knows  clock  // the requests that happened before

	others int     // for a send in a select: how many other cases that has
	choice *choice // and their channels
}

// before reports whether r happened before other.
func (r *request) before(other *request) bool {
	return r.line < len(other.knows) && other.knows[r.line] >= r.serial
}

// A clock is a vector clock with an element per line, not per goroutine, of which there are too
// many. It has the serial number of the latest request that is known of each line. A clock is
// never modified.
type clock []uint32

// join returns a clock that knows all that c or other does.
func (c clock) join(other clock) clock {
	joined, copied := c, false
	for line, serial := range other {
		if line < len(joined) && serial <= joined[line] {
			continue
		}
		if !copied {
			joined = make(clock, max(len(c), len(other)))
			copied = true
			copy(joined, c)
		}
		joined[line] = serial
	}
	return joined
}

// order is a director's part of the analysis.
type order struct {
	channels map[unsafe.Pointer]*channel
	lines    map[*Site]int
	serial   uint32
	cycles   []cycle // that may be deadlocks, as they were found
}

// processOrder is an owner's part.
type processOrder struct {
	all   clock // every request so far
	boot  clock // those of the boot, which all goroutines without a parent know
	graph graph
}

// taskOrder is a task's part.
type taskOrder struct {
	knows   clock
	claims  []claim
	sending []*channel // of the statement at hand
	fresh   bool       // it has taken no lock since its last site
	waited  bool       // it has called Wait, and not relocked as that of a sync.Cond does
	choice  *choice    // nil unless its last site was the one before a select
	lock    *Lock      // the last that it released
}

// follow is [update] for the goroutines of live processes, in runs with stalls.
func follow(change func(*Director, *task)) {
	update(func(d *Director, t *task) {
		if d.follows(t) {
			change(d, t)
		}
	})
}

func (d *Director) follows(t *task) bool {
	return d.active && d.lines != nil && t.owner.Process != nil && t.owner.Alive()
}

// Booted records that the process has been set up, and may get requests from now on.
func (o *Owner) Booted() {
	if d := o.Director; d != nil {
		d.mu.Lock()
		defer d.mu.Unlock()
		o.boot, o.booted = o.all, true
	}
}

// Fork is called before a go statement. The new goroutine calls begin first.
func Fork() (begin func()) {
	var parent clock
	var seq int32
	var op *Operation
	update(func(d *Director, t *task) {
		seq, op = t.seq, t.operation
		if d.follows(t) {
			parent = t.learn()
		}
	})
	return func() {
		update(func(_ *Director, t *task) { t.knows, t.seq, t.operation = parent, seq, op })
	}
}

// learn brings t's clock up to date, and returns it.
func (t *task) learn() clock {
	t.knows = t.knows.join(t.owner.boot)
	if t.waited { // for a WaitGroup, whose goroutines are not known
		t.knows = t.knows.join(t.owner.all)
		t.waited = false
	}
	for _, c := range t.claims {
		if ch := c.channel; ch != nil && ch.sender != nil {
			t.knows = t.knows.join(ch.sent).join(ch.sender.knows)
		}
	}
	return t.knows
}

// passInOrder notes what a goroutine has learned by the time it comes to a site.
func (t *task) passInOrder(site *Site) {
	for _, ch := range t.sending {
		if ch.receiver != nil {
			t.knows = t.knows.join(ch.received).join(ch.receiver.learn())
		}
	}
	t.fresh, t.choice = true, nil
	if site.Op.What == "select" {
		t.choice = &choice{}
	}
	switch site.Op.What {
	case "a send", "select", "a case of select", "close":
		t.sending = nil
	case "Wait":
		t.learn()
		t.waited = true
	case "Signal", "Broadcast":
		// The lock of the sync.Cond is one that it holds, or has just released.
		for _, c := range append(slices.Clip(t.claims), claim{resource: resource{lock: t.lock}}) {
			if c.lock != nil {
				c.lock.signalled = c.lock.signalled.join(t.learn())
			}
		}
	}
}

// takeInOrder records that a goroutine has taken a lock.
func (d *Director) takeInOrder(t *task, l *Lock) {
	c := claim{resource: resource{lock: l}}
	what := ""
	if t.fresh && !t.last.After {
		what = strings.ToLower(t.last.Op.What)
	}
	switch what {
	case "wait": // of a sync.Cond
		t.knows = t.knows.join(l.signalled)
		t.waited = false
		fallthrough
	case "lock", "rlock":
		c.site = t.last
		c.shared = what == "rlock"
		// A writer that holds nothing can still keep a reader from a second RLock.
		writer := l.read && !c.shared
		if len(t.claims) > 0 || writer {
			if r := d.ask(&request{task: t, wants: c}); writer {
				l.writer = r
			}
		}
		l.read = l.read || c.shared
	case "trylock", "tryrlock":
		c.site = t.last
		c.shared = what == "tryrlock"
	}
	for _, held := range t.claims {
		if ch := held.channel; ch != nil && !slices.Contains(ch.taken, l) {
			ch.taken = append(ch.taken, l)
		}
	}
	t.claims = append(t.claims, c)
	t.fresh = false
}

// releaseInOrder records that a goroutine no longer holds a lock.
func (t *task) releaseInOrder(l *Lock) {
	t.lock = l
	for i, c := range slices.Backward(t.claims) {
		if c.lock == l {
			t.claims = slices.Delete(t.claims, i, i+1)
			return
		}
	}
}

// channel returns what is known of a channel. The map keeps its address from being used again.
func (d *Director) channel(v reflect.Value) *channel {
	at := v.UnsafePointer()
	ch := d.channels[at]
	if ch == nil {
		ch = &channel{}
		d.channels[at] = ch
	}
	return ch
}

// Sends records that the calling goroutine is about to send on a channel, or to close it. waits
// says that the send needs a receiver, and others how many other cases its select has.
func Sends(v reflect.Value, waits bool, others int) {
	passChannel(v, true)
	follow(func(d *Director, t *task) {
		ch := d.channel(v)
		if waits && len(t.claims) > 0 && t.last != nil && !t.last.After {
			d.ask(&request{task: t, wants: claim{resource: resource{channel: ch}, site: t.last},
				others: others, choice: t.choice})
		}
		if ch.sender != nil {
			ch.sent = ch.sent.join(ch.sender.knows)
		}
		ch.sends++
		if ch.sends == 2 {
			ch.guards = ch.taken
		} else {
			ch.guards = slices.DeleteFunc(ch.guards,
				func(l *Lock) bool { return !slices.Contains(ch.taken, l) })
		}
		t.learn()
		ch.sender, ch.taken, t.sending = t, nil, append(t.sending, ch)
	})
}

// Receives records that the calling goroutine is about to receive from a channel.
func Receives(v reflect.Value, site *Site) {
	passChannel(v, false)
	follow(func(d *Director, t *task) {
		if t.choice != nil {
			t.choice.receives = append(t.choice.receives, v)
		}
		if v.Type().Elem() == reflect.TypeFor[time.Time]() {
			return
		}
		ch := d.channel(v)
		if ch.receiver != t {
			if ch.receiver != nil {
				ch.received = ch.received.join(ch.receiver.knows)
				ch.shared = true
			}
			ch.receiver = t
		}
		t.learn()
		// A line that gets a new channel each time holds only the latest.
		t.claims = slices.DeleteFunc(t.claims, func(c claim) bool {
			return c.channel == ch || (c.channel != nil && c.site == site)
		})
		t.claims = append(t.claims, claim{resource: resource{channel: ch}, site: site})
	})
}

// ask completes a request, records it and returns it.
func (d *Director) ask(r *request) *request {
	t := r.task
	line, known := d.lines[r.wants.site]
	if !known {
		line = len(d.lines)
		d.lines[r.wants.site] = line
	}
	d.serial++
	r.holds, r.line, r.serial, r.knows = slices.Clone(t.claims), line, d.serial, t.learn()
	own := make(clock, line+1)
	own[line] = r.serial
	t.knows, t.owner.all = t.knows.join(own), t.owner.all.join(own)
	for _, held := range r.holds {
		if held.site != nil {
			d.depend(dependency{held, r})
		}
	}
	return r
}
