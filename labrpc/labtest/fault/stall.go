package fault

import (
	"fmt"
	"slices"
	"strings"
)

// The kinds of faults that hit goroutines. They need code that the lab command has instrumented.
const (
	Stall  = "stall"  // one goroutine, at one site
	Stalls = "stalls" // any number of them, drawn from the seed
)

// IsStall reports whether f is of the kind [Stall] or [Stalls].
func IsStall(f Fault) bool { return f.Kind == Stall || f.Kind == Stalls }

var stallKind = &kind{
	doc: "the first goroutine of these nodes that comes to the site stands still until the end; " +
		"of those that come exactly at the beginning, the n-th",
	fields: "nodes site n?",
	check: func(f *Fault) error {
		pattern := func(name string) bool { return strings.HasSuffix(name, "*") }
		switch {
		case f.For == 0:
			return fmt.Errorf(`a stall needs "for"`)
		case f.N < 0:
			return fmt.Errorf("n is the number of a goroutine, from 1, not %d", f.N)
		case pattern(f.Site) || slices.ContainsFunc(f.Nodes, pattern):
			return fmt.Errorf("a stall needs whole names; the kind %q takes a *", Stalls)
		}
		return nil
	},
}

var stallsKind = &kind{
	doc: "goroutines stand still at one in n visits of a site, and more often at its first " +
		"visits, each for up to longest",
	fields: "nodes? site? n longest",
	check: func(f *Fault) error {
		if f.N < 1 || f.Longest < 0 {
			return fmt.Errorf("n and longest must be above 0, not %d and %v", f.N, f.Longest)
		}
		return nil
	},
}
