package runtime

import "unsafe"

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
