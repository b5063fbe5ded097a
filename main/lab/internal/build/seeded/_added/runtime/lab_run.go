package runtime

import "unsafe"

// A labRun is the state of a run: one execution of a test in a synctest bubble, in which a seed
// determines all random choices. The process has only one P, so the state needs no lock.
type labRun struct {
	seeded bool // whether LabSeed was called in this bubble
	seed   uint64
	turns  labTurns // the run's scheduler

	// These fields make the iteration order of maps reproducible.
	assigned    labTable // sequence number of the last assignment to each pointer-containing key
	assignments uint64   // the latest sequence number
	ranges      labTable // the number of range loops, by goroutine and map type
	rangesAt    int64    // the virtual time to which the counts in ranges apply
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

// LabRun returns the ID of the caller's run, or 0 outside of runs.
func LabRun() uint64 {
	if gp := getg(); labRunOf(gp) != nil {
		return gp.bubble.id
	}
	return 0
}

var (
	labVariables map[string][]any // pointers to package-level variables, keyed by import path
	labResets    []func()         // called at the start of each run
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

// The test framework must also compile with the unmodified runtime. So the entry points below are
// methods of an existing type, Frames, and the framework detects them with a type assertion.

// LabSeed starts a run with the given seed in the caller's bubble, after calling the functions
// registered with LabBeforeRun. All other goroutines in the bubble must be blocked.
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

// LabVariables returns the pointers registered with LabRegister, keyed by import path.
func (*Frames) LabVariables() map[string][]any { return labVariables }

// LabCopyMap overwrites a map with a clone of another one. Unlike copying the entries one by one,
// cloning reproduces the internal layout, on which the order of iteration depends.
func (*Frames) LabCopyMap(to unsafe.Pointer, from any) { labCopyMap(to, from) }
