package runtime

import (
	"internal/stringslite"
	"unsafe"
)

// A labRun is the state of a seeded bubble. The process has one P, so it needs no lock.
type labRun struct {
	seeded bool
	seed   uint64
	turns  labTurns

	assigned    labTable // per map key with an address in it, the number of its last assignment
	assignments uint64
	ranges      labTable // per goroutine and map type, the range loops at the instant rangesAt
	rangesAt    int64
}

// labRunOf returns the run that gp belongs to, or nil.
//
//go:nosplit
func labRunOf(gp *g) *labRun {
	if b := gp.bubble; b != nil && b.lab.seeded {
		return &b.lab
	}
	return nil
}

// LabRun returns the number of the caller's run, or 0 outside of runs.
func LabRun() uint64 {
	if gp := getg(); labRunOf(gp) != nil {
		return gp.bubble.id
	}
	return 0
}

var (
	labVariables map[string][]any // pointers, by package
	labResets    []func()
)

// LabRegister registers pointers to the variables of a package under test.
func LabRegister(pkg string, variables ...any) {
	if labVariables == nil {
		labVariables = map[string][]any{}
	}
	labVariables[pkg] = variables
}

// LabBeforeRun registers a function that resets state of the standard library.
func LabBeforeRun(reset func()) { labResets = append(labResets, reset) }

// The kit must also compile with the stock runtime. So its entry points are methods of a type that
// both runtimes have, and it finds them by a type assertion.

// LabSeed makes the caller's bubble a run. All other goroutines in it must be blocked.
func (*Frames) LabSeed(seed uint64) {
	for _, reset := range labResets {
		reset()
	}
	gp := getg()
	b := gp.bubble
	for i, member := range [...]*g{b.root, b.main, gp} {
		member.lab = labG{key: labMix(seed, uint64(i))}
	}
	b.lab.turns.holder.set(gp)
	b.lab.seed, b.lab.seeded = seed, true
}

// LabVariables returns what LabRegister was given.
func (*Frames) LabVariables() map[string][]any { return labVariables }

// LabCopyMap overwrites a map with a clone of another one. Unlike assignments, that reproduces the
// layout, on which the order of iteration depends.
func (*Frames) LabCopyMap(to unsafe.Pointer, from any) { labCopyMap(to, from) }

// labInit is the state of package initialization, during which the clock and random numbers are
// the same in every process.
var labInit struct {
	g     guintptr // nil before and after
	looks int64    // at the clock
}

// labInitialize initializes packages. A process without flags of the kit runs no seeds. It may be
// one of several workers, whose random ids must differ.
func labInitialize(tasks []*initTask) {
	for _, arg := range argslice {
		if stringslite.HasPrefix(arg, "-lab.") {
			labInit.g.set(getg())
		}
		if stringslite.HasPrefix(arg, "-lab.break") {
			labDebugged = true
		}
	}
	doInit(tasks)
	labInit.g = 0
}

// LabInitializing reports whether the caller initializes a package.
//
//go:nosplit
func LabInitializing() bool { return labInit.g.ptr() == getg() }

// labInitNow returns a time shortly before the one at which bubbles begin. It advances with each
// call, so that seeds taken from it differ and a loop that waits for it ends.
func labInitNow() (sec int64, nsec int32, mono int64) {
	const year2000, microsecond = 946684800e9, 1000
	labInit.looks++
	now := year2000 + (labInit.looks-1000)*microsecond
	return now / 1e9, int32(now % 1e9), 0
}
