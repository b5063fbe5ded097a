package runtime

import "internal/runtime/atomic"

// The goroutines of a run take turns. Go's scheduler knows only the one that holds the turn; other
// runnable ones wait here. The holder keeps the turn while it is preempted, makes a system call or
// waits for the collector, so none of these changes the order.
type labTurns struct {
	holder guintptr
	ready  guintptr // a skew heap, ordered by labG.due
	clock  uint64   // when the holder was due
	slices int      // time slices that the holder has used up
	spun   bool     // a goroutine of this run has lost its turn by force
}

const (
	// A goroutine becomes due up to labSpread after the holder. So any order is possible, and
	// nobody starves.
	labSpread = 1 << 24
	// One that is woken from outside, in real time, comes after all that the run still has to do.
	labLate = labSpread << 12

	// A holder that uses up so many time slices of 10 to 20 ms is taken to spin. A run that has
	// spun once will do it again, and gets less patience.
	labFirstSpin, labNextSpin = 50, 3
)

// labSliceOver tells the end of a time slice from a preemption by the collector. Sysmon sets it.
var labSliceOver atomic.Bool

// labDebugged says that a debugger steps through the process. A time slice is then over at each
// step, which is no sign of a spin.
var labDebugged bool

// add queues a runnable goroutine.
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
			// In the same time slice, or a busy goroutine outside would get one every few turns.
			runqput(getg().m.p.ptr(), gp, true)
			return
		}
		// As after a preemption, which goroutines that yield to each other would always escape.
		labSliceOver.Store(false)
		lock(&sched.lock)
		globrunqput(gp)
		unlock(&sched.lock)
	}
}

// merge makes the union of two heaps the ready queue.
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

// labHeld returns the turns of gp's run if gp is the holder, or else nil.
func labHeld(gp *g) *labTurns {
	if r := labRunOf(gp); r != nil && r.turns.holder.ptr() == gp {
		return &r.turns
	}
	return nil
}

// labStart queues a new goroutine.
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

// labWake queues a goroutine that was blocked.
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

// labPark ends the turn of a goroutine that has blocked, unless it waits for the runtime. One that
// waits for a socket or a pipe is woken by the poller, and then runs out of turn.
func labPark(gp *g) {
	if labPrecedesRuns(gp); labWaitsForOthers(gp) {
		labEndTurn(gp)
	}
}

func labWaitsForOthers(gp *g) bool {
	w := gp.waitreason
	return w.isIdleInSynctest() || w.isChanWait() || w.isSyncWait() || w == waitReasonIOWait
}

func labEndTurn(gp *g) {
	if t := labHeld(gp); t != nil {
		t.pass()
	}
}

// labYield ends the turn of a runnable goroutine if it has called Gosched, or spins. It reports
// whether it did.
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
	t.add(gp, labSpread) // after all that are ready now
	labSliceOver.Store(over)
	t.pass()
	return true
}

// labSwitch hands the turn to a coroutine, which draws as if it were its caller.
func labSwitch(from, to *g) {
	if r := labRunOf(to); r != nil && r.turns.holder.ptr() == from {
		to.lab = from.lab
		r.turns.holder.set(to)
	}
}
