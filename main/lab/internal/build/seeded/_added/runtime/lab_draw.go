package runtime

import _ "unsafe" // for go:linkname

// A draw is a function of the goroutine, the instant, the purpose, and the number of such draws
// before it. So a goroutine that draws more, as one that traces may, changes no draw of another
// goroutine and none of a later instant.
type labPurpose uint64

const (
	labForTurn labPurpose = iota
	labForGo
	labForSelect
	labForTimer
	labForNumber
	labPurposes
)

// labG is the state of a goroutine in a run.
type labG struct {
	key   uint64 // drawn by its parent
	at    int64
	draws [labPurposes]uint64 // at that instant

	due         uint64   // its place in the ready queue
	left, right guintptr // its children there
	yields      bool     // it has called Gosched
	collects    bool     // it is in GC, whose calls of Gosched depend on the heap
	ofInit      bool     // it stems from an initialization that each run repeats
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

// LabNumber returns a random number for the program.
//
//go:linkname LabNumber
func LabNumber() uint64 {
	if LabSeeded() {
		return labDraw(getg(), labForNumber)
	}
	return rand()
}

// labSalt returns the seed for a hash table. It counts no draw: how many tables a goroutine makes
// depends on caches, on tracing and on escape analysis.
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

// labNewTimer draws a timer's rank. That can't wait until the timer enters the heap: a select adds
// its timers in the order of their addresses.
func labNewTimer(t *timer) {
	if gp := getg(); labRunOf(gp) != nil {
		t.rand = uint32(labDraw(gp, labForTimer))
	}
}

// labRank orders timers of one instant, differently at each instant.
func (tw timerWhen) labRank() uint64 { return labMix(uint64(tw.timer.rand), uint64(tw.when)) }
