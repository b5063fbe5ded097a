package sim

import (
	"slices"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/internal/checks"
)

// Kinds lists names of checks by their kind.
type Kinds map[contract.Kind][]string

// Declare says which of a suite's checks are not about safety. A report on one of liveness, say,
// quotes the goroutines that wait. Call it before one of these checks can fail.
func (w *World) Declare(kinds Kinds) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.kinds = append(w.kinds, kinds)
}

// Names of the kit's checks that suites don't make.
const (
	saneCase     = "the case makes sense"
	saneSchedule = "the fault schedule makes sense"
	assertion    = "the scenario's assertion"
	handled      = "one-way messages have handlers"
)

// kitKinds has the kinds of the kit's own checks, and of the usual name for liveness.
var kitKinds = Kinds{
	contract.Liveness: {TimeLimit, TimeGoesOn, NoDeadlock, NoPossibleDeadlock, "liveness",
		"no request is left waiting"},
	contract.Cost: {NothingLeft},
	contract.Setup: {NotVacuous, OneHistory, saneCase, saneSchedule, contract.Modelled,
		checks.UsesWorld, "a client does one operation at a time"},
}

// kindOf returns the kind of a check. w.mu is held, or the run is over.
func (w *World) kindOf(check string) contract.Kind {
	for _, kinds := range append(slices.Clip(w.kinds), kitKinds) {
		for kind, names := range kinds {
			if kind != contract.Scripted && kind != contract.Safety &&
				slices.Contains(names, check) {
				return kind
			}
		}
	}
	return contract.Safety
}

// isDeclared reports whether a suite has listed a check under a kind.
func (w *World) isDeclared(kind contract.Kind, check string) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return slices.ContainsFunc(w.kinds,
		func(k Kinds) bool { return slices.Contains(k[kind], check) })
}
