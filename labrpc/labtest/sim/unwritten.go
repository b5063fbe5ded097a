package sim

import (
	"slices"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/fault"
)

// Without reports whether the code lacks a part, so that the caller must leave out what needs it.
// The run then counts as one that has tested less: see [contract.Part.Missed].
//
// Without persistence, a restart would break every promise. So the world isolates a machine in
// place of an injected crash that ends by itself, and ends the run at any other restart. What has
// happened until then is checked.
func (w *World) Without(part contract.Part) bool {
	if !w.Lacks(part) {
		return false
	}
	w.Count(part.Missed())
	return true
}

// Lacks is [World.Without] for a caller that leaves out nothing.
func (w *World) Lacks(part contract.Part) bool { return slices.Contains(w.unwritten, part) }

// reduced reports whether the run has left something out. Its conditions on counters are then
// not the right ones.
func (w *World) reduced() bool {
	return slices.ContainsFunc(w.unwritten,
		func(part contract.Part) bool { return w.Counter(part.Missed()) > 0 })
}

// survivable returns a fault, or the one that takes its place if the code has no persistence.
func (w *World) survivable(f fault.Fault) fault.Fault {
	if (f.Kind == "crash" || f.Kind == "crashatwrite") && f.For > 0 &&
		w.Without(contract.Persistence) {
		return fault.Fault{At: f.At, For: f.For, Kind: "isolate", Nodes: f.Nodes}
	}
	return f
}
