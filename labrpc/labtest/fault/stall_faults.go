package fault

import (
	"errors"
	"fmt"
	"slices"
)

// These kinds of faults stall goroutines: they delay a goroutine at a site, which is a place in
// the source code. They work only in code that the lab command has instrumented.
const (
	Stall  = "stall"  // delays one goroutine, at a given site
	Stalls = "stalls" // delays goroutines at random sites and times
)

// IsStall reports whether f is of the kind [Stall] or [Stalls].
func IsStall(f Fault) bool { return f.Kind == Stall || f.Kind == Stalls }

// stallKinds defines the fields of these faults. The simulator implements their effects.
var stallKinds = map[string]*kind{
	Stall: {
		doc: "the first goroutine of these nodes to reach the site, a place in the " +
			"code, is suspended until the end; if several reach it just as the fault " +
			"begins, n selects one",
		fields: []fieldUse{required(fieldNodes), required(fieldSite), optional(fieldN)},
		check:  checkSingleStall,
	},
	Stalls: {
		doc: "a goroutine is suspended at about one in n visits of a site, and more " +
			"often at the site's first visits; longest is the maximum duration",
		fields: []fieldUse{
			optional(fieldNodes), optional(fieldSite), required(fieldN), required(fieldLongest),
		},
		check: checkRandomStalls,
	},
}

// checkSingleStall validates a fault of the kind [Stall].
func checkSingleStall(f *Fault) error {
	switch {
	case f.For == 0:
		return errors.New(`a stall needs "for"`)
	case f.N < 0:
		return fmt.Errorf("n is the number of a goroutine, from 1, not %d", f.N)
	case isPattern(f.Site) || slices.ContainsFunc(f.Nodes, isPattern):
		return fmt.Errorf("a stall needs whole names; the kind %q takes a *", Stalls)
	}
	return nil
}

// checkRandomStalls validates a fault of the kind [Stalls].
func checkRandomStalls(f *Fault) error {
	if f.N < 1 || f.Longest < 0 {
		return fmt.Errorf("n and longest must be above 0, not %d and %v", f.N, f.Longest)
	}
	return nil
}
