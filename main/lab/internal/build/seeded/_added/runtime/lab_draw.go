package runtime

import _ "unsafe" // for go:linkname

// This file derives the random choices of a test run from the run's seed. Each random number,
// called a draw, is a hash of the goroutine's key, the virtual time, the purpose, and a counter.
// An extra draw, for example by tracing code, therefore affects neither other goroutines nor later
// virtual times.

// A labPurpose says what a draw is used for. Each purpose has its own counter.
type labPurpose uint64

const (
	labForTurn   labPurpose = iota // the scheduling order
	labForGo                       // the key of a new goroutine
	labForSelect                   // the order of select cases
	labForTimer                    // the order of simultaneous timers
	labForNumber                   // a random number requested by the program
	labPurposes                    // the number of purposes
)

// labG is the state of a goroutine in a run.
type labG struct {
	key   uint64              // the goroutine's own seed, drawn by its parent
	at    int64               // the virtual time of the latest draw
	draws [labPurposes]uint64 // the number of draws at that time, by purpose

	due         uint64   // the priority in the heap of runnable goroutines; lowest first
	left, right guintptr // the children in that heap
	yields      bool     // whether the goroutine is yielding in Gosched
	collects    bool     // whether it is in runtime.GC, which yields unpredictably
	ofInit      bool     // whether it was started by an initializer that each run repeats
}

// labMix hashes two numbers with the finalizer of SplitMix64.
//
//go:nosplit
func labMix(a, b uint64) uint64 {
	x := a + (b+1)*0x9e3779b97f4a7c15
	x = (x ^ x>>30) * 0xbf58476d1ce4e5b9
	x = (x ^ x>>27) * 0x94d049bb133111eb
	return x ^ x>>31
}

// labDraw returns gp's next random number for the given purpose.
func labDraw(gp *g, purpose labPurpose) uint64 {
	l := &gp.lab
	if b := gp.bubble; b != nil && l.at != b.now {
		l.at, l.draws = b.now, [labPurposes]uint64{}
	}
	l.draws[purpose]++
	return labMix(labMix(labMix(l.key, uint64(l.at)), uint64(purpose)), l.draws[purpose])
}

// LabSeeded reports whether the caller's random numbers are reproducible.
//
//go:nosplit
func LabSeeded() bool { return labRunOf(getg()) != nil || LabInitializing() }

// LabNumber returns a random number for packages such as math/rand. The number is reproducible if
// [LabSeeded] is true.
//
//go:linkname LabNumber
func LabNumber() uint64 {
	if LabSeeded() {
		return labDraw(getg(), labForNumber)
	}
	return rand()
}

// labSalt returns the seed for a hash table. It does not advance a draw counter, because the
// number of tables that a goroutine creates depends on caches, on tracing and on escape analysis.
//
//go:nosplit
func labSalt() uint64 {
	if gp := getg(); labRunOf(gp) != nil {
		return labMix(gp.lab.key, uint64(gp.bubble.now))
	}
	return 0
}

// labUnseeded returns a number that differs between processes, for names of temporary files.
//
//go:linkname labUnseeded
func labUnseeded() uint64 { return uint64(cheaprand64()) }

// labSelect returns a number below n, to shuffle the cases of a select.
func labSelect(n uint32) uint32 {
	if gp := getg(); labRunOf(gp) != nil {
		return uint32(labDraw(gp, labForSelect) % uint64(n))
	}
	return cheaprandn(n)
}

// labNewTimer draws the number that breaks ties between t and simultaneous timers. The draw
// happens when t is created rather than when it enters the timer heap, because a select adds its
// timers in address order, which is not reproducible.
func labNewTimer(t *timer) {
	if gp := getg(); labRunOf(gp) != nil {
		t.rand = uint32(labDraw(gp, labForTimer))
	}
}

// labRank returns the sort key for timers that fire at the same time. The key includes that time,
// so that periodic timers don't always fire in the same order.
func (tw timerWhen) labRank() uint64 { return labMix(uint64(tw.timer.rand), uint64(tw.when)) }
