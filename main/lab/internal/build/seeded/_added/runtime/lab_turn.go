package runtime

import "internal/runtime/atomic"

// labTurns is the deterministic scheduler of one seeded test run. Only one goroutine of the run,
// the holder of the turn, is visible to Go's scheduler. The other runnable goroutines wait in a
// priority queue. The holder keeps the turn while it is preempted, makes a system call or waits
// for the garbage collector, so none of these events changes the order.
type labTurns struct {
	holder guintptr
	ready  guintptr // a skew heap, ordered by labG.due
	clock  uint64   // logical time: the holder's labG.due when it got the turn
	slices int      // time slices that the holder has used up
	spun   bool     // whether a goroutine of this run lost its turn for busy-waiting
}

const (
	// labSpread bounds the random delay, in logical time, of a goroutine that becomes runnable.
	// The delay makes any order possible, and the bound prevents starvation.
	labSpread = 1 << 24
	// labLate is the extra delay of a goroutine that is woken from outside the run, in real time.
	// Such a goroutine runs after the run's other pending work.
	labLate = labSpread << 12

	// A holder that uses labFirstSpin time slices of 10 to 20 ms is assumed to be busy-waiting,
	// and loses its turn. From then on, the run uses the lower limit labNextSpin.
	labFirstSpin, labNextSpin = 50, 3
)

// labSliceOver distinguishes the end of a time slice from a preemption by the collector. Sysmon
// sets it.
var labSliceOver atomic.Bool

// labDebugged reports whether a debugger is stepping through the process. Every step then exhausts
// a time slice, which must not be mistaken for busy-waiting.
var labDebugged bool

// add queues a runnable goroutine, due after delay plus a random amount. If there is no holder, it
// also assigns the turn.
func (t *labTurns) add(gp *g, delay uint64) {
	gp.lab.due = t.clock + delay + labDraw(gp, labForTurn)%labSpread
	gp.lab.left, gp.lab.right = 0, 0
	t.merge(t.ready.ptr(), gp)
	if t.holder == 0 {
		t.pass()
	}
}

// pass gives the turn to the goroutine that is due first, if there is one.
func (t *labTurns) pass() {
	t.holder, t.slices = t.ready, 0
	if gp := t.holder.ptr(); gp != nil {
		t.clock = gp.lab.due
		t.merge(gp.lab.left.ptr(), gp.lab.right.ptr())
		if !labSliceOver.Load() {
			// Let gp inherit the current time slice. Otherwise a busy goroutine outside the run
			// would get a whole slice every few turns.
			runqput(getg().m.p.ptr(), gp, true)
			return
		}
		// The time slice is over, so use the global queue, as a preemption does. Otherwise
		// goroutines that yield to each other would starve those outside the run.
		labSliceOver.Store(false)
		lock(&sched.lock)
		globrunqput(gp)
		unlock(&sched.lock)
	}
}

// merge merges the heaps rooted at a and b, and stores the result in t.ready.
func (t *labTurns) merge(a, b *g) {
	link := &t.ready
	for a != nil && b != nil {
		if b.lab.due < a.lab.due {
			a, b = b, a
		}
		link.set(a)
		rest := a.lab.right.ptr()
		a.lab.right = a.lab.left
		link, a = &a.lab.left, rest
	}
	if a == nil {
		a = b
	}
	link.set(a)
}

// labHeld returns the scheduler of gp's run if gp is the holder, or else nil.
func labHeld(gp *g) *labTurns {
	if r := labRunOf(gp); r != nil && r.turns.holder.ptr() == gp {
		return &r.turns
	}
	return nil
}

// labStart replaces runqput for the new goroutine gp. If gp belongs to a run, labStart derives
// gp's random key from parent, and adds gp to the run's queue.
func labStart(parent *g, pp *p, gp *g, next bool) {
	r := labRunOf(gp)
	if r == nil {
		runqput(pp, gp, next)
		return
	}
	if parent == getg().m.g0 { // time.AfterFunc
		parent = gp.bubble.root
	}
	gp.lab = labG{key: labDraw(parent, labForGo)}
	r.turns.add(gp, 0)
}

// labWake replaces runqput for a goroutine that was blocked. A goroutine that is left over from
// the first initialization of a reinitialized package stays blocked.
func labWake(pp *p, gp *g, next bool) {
	switch r, waker := labRunOf(gp), getg().m.curg; {
	case gp.lab.ofInit && labInit.retired && labWaitsForOthers(gp):
		casgstatus(gp, _Grunnable, _Gwaiting)
	case r == nil || r.turns.holder.ptr() == gp:
		runqput(pp, gp, next)
	case waker != nil && waker.bubble != gp.bubble:
		r.turns.add(gp, labLate)
	default:
		r.turns.add(gp, 0)
	}
}

// labPark ends the turn of a goroutine that has blocked, unless it waits for the runtime. A
// goroutine that waits for a socket or a pipe is woken by the poller, and then runs out of turn.
func labPark(gp *g) {
	if labPrecedesRuns(gp); labWaitsForOthers(gp) {
		labEndTurn(gp)
	}
}

// labWaitsForOthers reports whether gp is blocked on another goroutine, a timer or I/O, rather
// than on the runtime itself.
func labWaitsForOthers(gp *g) bool {
	w := gp.waitreason
	return w.isIdleInSynctest() || w.isChanWait() || w.isSyncWait() || w == waitReasonIOWait
}

// labEndTurn passes the turn to the next goroutine if gp is the holder.
func labEndTurn(gp *g) {
	if t := labHeld(gp); t != nil {
		t.pass()
	}
}

// labYield ends the turn of a runnable goroutine if it has called Gosched, or is busy-waiting. It
// reports whether the turn ended.
func labYield(gp *g, preempted bool) bool {
	asked, over := !preempted && gp.lab.yields, labSliceOver.Load()
	if asked {
		gp.lab.yields = false
	}
	labSliceOver.Store(false)
	t := labHeld(gp)
	if t == nil || gp.lab.collects || t.ready == 0 {
		return false
	}
	if !asked {
		if over && !labDebugged {
			t.slices++
		}
		if t.slices < labNextSpin || t.slices < labFirstSpin && !t.spun {
			return false
		}
		t.spun = true
	}
	t.add(gp, labSpread) // behind all goroutines that are runnable now
	labSliceOver.Store(over)
	t.pass()
	return true
}

// labSwitch transfers the turn during a coroutine switch. The target inherits the caller's random
// state, so the two behave like one goroutine.
func labSwitch(from, to *g) {
	if r := labRunOf(to); r != nil && r.turns.holder.ptr() == from {
		to.lab = from.lab
		r.turns.holder.set(to)
	}
}
