package stalls

import (
	"slices"
	"strings"
	"unsafe"
)

// This file records the order in which goroutines take locks and use channels. From that record,
// cycles.go predicts deadlocks that would occur only under a different interleaving. The method is
// that of lock graphs (Havelund, "Using Runtime Analysis to Guide Model Checking of Java
// Programs", 2000), extended to channels:
//
//   - A goroutine holds a lock that it has taken, and a channel of which it is the only receiver.
//   - It requests a lock by calling Lock, and a channel by a send that must wait for the receiver.
//
// Two requests cannot deadlock if one happens before the other because of a go statement, a
// channel, a sync.Cond, a sync.WaitGroup, or the end of the process's boot. Vector clocks track
// that relation. When in doubt, the analysis treats two requests as ordered, which may miss a
// deadlock but never reports a false one.

// A resource is a lock or a channel. Exactly one field is set.
type resource struct {
	lock    *Lock
	channel *channel
}

// A claim is a resource that a goroutine holds or requests.
type claim struct {
	resource
	site       *Site // the Lock, send or receive; nil in code that is not instrumented
	forReading bool  // whether the claim is a read lock
}

// excludes reports whether two goroutines cannot hold c and other at the same time.
func (c claim) excludes(other claim) bool {
	bothRead := c.forReading && other.forReading
	return c.resource == other.resource && !bothRead
}

// A request is one attempt by a goroutine to get a resource while it holds others.
type request struct {
	task      *task
	wanted    claim
	allHeld   []claim // the resources that the goroutine held at the time
	siteIndex int     // the index of wanted.site in every clock
	serial    uint32  // the number of the request in its run, from 1
	clock     clock   // the requests that happened before this one

	// These fields are set for a send in a select statement.
	otherCases int // the number of the select's other cases
	selection  *selectExecution
}

func (r *request) happensBefore(other *request) bool {
	return r.siteIndex < len(other.clock) && other.clock[r.siteIndex] >= r.serial
}

// A prediction is the state of the analysis for a whole run.
type prediction struct {
	// channels holds the record of each Go channel, by address. The key is a pointer rather than a
	// uintptr, so that the channel is not garbage collected and its address is not reused.
	channels   map[unsafe.Pointer]*channel
	siteIndex  map[*Site]int // each site's index in the clocks; nil after Director.Close
	lastSerial uint32
	cycles     []cycle // the possible deadlocks, in the order of their discovery
}

// processOrder is the state of the analysis for one process.
type processOrder struct {
	allRequests  clock // all requests of the process so far
	bootRequests clock // the requests during the boot, which happen before all later requests
	graph        lockGraph
}

// taskOrder is the state of the analysis for one goroutine.
type taskOrder struct {
	clock        clock
	claims       []claim          // the resources that the goroutine holds
	sendingOn    []*channel       // the channels of its latest send, select or close
	selection    *selectExecution // the select that it is about to execute, or nil
	lastReleased *Lock

	// noLockSinceSite means that the goroutine has taken no lock since its last site, so the next
	// acquisition can be attributed to that site.
	noLockSinceSite bool
	// inGroupWait means that the goroutine has called a method named Wait, which is assumed to be
	// sync.WaitGroup.Wait. If the call then takes a lock, the method was sync.Cond.Wait, and the
	// flag is cleared.
	inGroupWait bool
}

// predictsFor reports whether the analysis covers a goroutine. It covers live processes in runs
// with stalls.
func (d *Director) predictsFor(t *task) bool {
	isRunning := d.stallsEnabled && d.prediction.siteIndex != nil
	return isRunning && t.owner.Process != nil && t.owner.Alive()
}

// syncClock joins into the goroutine's clock the happens-before edges from the process's boot,
// from a WaitGroup, and from the senders on its channels. It returns the updated clock.
func (t *task) syncClock() clock {
	t.clock = t.clock.join(t.owner.bootRequests)
	if t.inGroupWait { // the members of a WaitGroup are unknown, so assume all goroutines
		t.clock = t.clock.join(t.owner.allRequests)
		t.inGroupWait = false
	}
	for _, c := range t.claims {
		if ch := c.channel; ch != nil && ch.lastSender != nil {
			t.clock = t.clock.join(ch.sendersClock).join(ch.lastSender.clock)
		}
	}
	return t.clock
}

// updateOrderAt is called when the goroutine reaches a site, a point just before or after a
// synchronizing operation. It adds the happens-before edges from the receivers of the goroutine's
// latest sends, and then records the effect of the site's operation.
func (t *task) updateOrderAt(site *Site) {
	for _, ch := range t.sendingOn {
		if ch.lastReceiver != nil {
			t.clock = t.clock.join(ch.receiversClock).join(ch.lastReceiver.syncClock())
		}
	}
	t.noLockSinceSite = true
	t.selection = nil

	switch opName := site.Op.What; opName {
	case "select":
		t.selection = &selectExecution{}
		t.sendingOn = nil
	case "a send", "a case of select", "close":
		t.sendingOn = nil
	case "Wait":
		t.syncClock()
		t.inGroupWait = true
	case "Signal", "Broadcast":
		// The sync.Cond's lock is one that the goroutine holds, or has just released.
		for _, c := range t.claims {
			t.recordSignal(c.lock)
		}
		t.recordSignal(t.lastReleased)
	}
}

// recordSignal records that the goroutine signals a sync.Cond whose lock may be l. A goroutine
// that later returns from Wait on that lock inherits the signaler's clock. l may be nil.
func (t *task) recordSignal(l *Lock) {
	if l != nil {
		l.signalClock = l.signalClock.join(t.syncClock())
	}
}

// recordLock records that a goroutine has taken a lock.
func (p *prediction) recordLock(t *task, l *Lock) {
	// Find the name of the method that took the lock. The name is known only if the goroutine's
	// last site directly precedes the call.
	method := ""
	if t.noLockSinceSite && !t.lastSite.After {
		method = strings.ToLower(t.lastSite.Op.What)
	}
	if method == "wait" { // a sync.Cond takes its lock again
		t.clock = t.clock.join(l.signalClock)
		t.inGroupWait = false
	}

	c := claim{resource: resource{lock: l}, forReading: method == "rlock" || method == "tryrlock"}
	switch method {
	case "lock", "rlock", "wait":
		c.site = t.lastSite
		p.requestLock(t, c)
	case "trylock", "tryrlock": // these never block, so they are not requests
		c.site = t.lastSite
	}

	for _, held := range t.claims {
		if ch := held.channel; ch != nil && !slices.Contains(ch.receiverLocks, l) {
			ch.receiverLocks = append(ch.receiverLocks, l)
		}
	}
	t.claims = append(t.claims, c)
	t.noLockSinceSite = false
}

// requestLock adds the request for a lock, if it could be a part of a deadlock.
func (p *prediction) requestLock(t *task, wanted claim) {
	lock := wanted.lock
	// Even a writer that holds nothing can block a reader's second RLock.
	mayBlockReader := lock.wasReadLocked && !wanted.forReading
	if len(t.claims) > 0 || mayBlockReader {
		r := &request{task: t, wanted: wanted}
		p.addRequest(r)
		if mayBlockReader {
			lock.lastWriter = r
		}
	}
	if wanted.forReading {
		lock.wasReadLocked = true
	}
}

// dropClaim records that the goroutine no longer holds a lock.
func (t *task) dropClaim(l *Lock) {
	t.lastReleased = l
	for i, c := range slices.Backward(t.claims) {
		if c.lock == l {
			t.claims = slices.Delete(t.claims, i, i+1)
			return
		}
	}
}

// addRequest numbers a request, stamps it with its goroutine's clock and claims, and adds its
// edges to the lock graph.
func (p *prediction) addRequest(r *request) {
	index, known := p.siteIndex[r.wanted.site]
	if !known {
		index = len(p.siteIndex)
		p.siteIndex[r.wanted.site] = index
	}
	p.lastSerial++

	t := r.task
	r.allHeld = slices.Clone(t.claims)
	r.siteIndex = index
	r.serial = p.lastSerial
	r.clock = t.syncClock()

	tick := make(clock, index+1)
	tick[index] = r.serial
	t.clock = t.clock.join(tick)
	t.owner.allRequests = t.owner.allRequests.join(tick)

	for _, held := range r.allHeld {
		if held.site != nil {
			p.addDependency(dependency{held: held, request: r})
		}
	}
}
