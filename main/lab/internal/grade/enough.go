package grade

import (
	"path"
	"slices"
	"strings"

	"6.824/labrpc/labtest/contract"
)

// A test earns its points in one part, but lab run tests a part with every scenario that the part
// and the earlier ones are enough for. This file says which those are.

// PartsOf returns the parts that a scenario's lab has in [Default]. They must not be changed.
func PartsOf(sc contract.Scenario) []Part { return defaults()[LabOf(sc.Suite)] }

// place returns the position of a part in a scenario's lab, -1 if the lab has no such part.
func place(sc contract.Scenario, part string) int {
	return slices.IndexFunc(PartsOf(sc), func(p Part) bool { return p.Name == part })
}

// LabOf returns the lab whose parts apply to a suite: kvsrv for kvsrv2024, say.
func LabOf(suite string) string { return strings.TrimSuffix(suite, "2024") }

// OwnPart returns the part of [Default] in which a scenario earns points, "" if there is none.
func OwnPart(sc contract.Scenario) string {
	return PartOf(LabOf(sc.Suite), path.Base(sc.Test)) // sc.Name may be that of the learner's year
}

// FirstPart returns the earliest part of [Default] that is tested with a scenario, "" if none is.
func FirstPart(sc contract.Scenario) string {
	own := OwnPart(sc)
	if i := place(sc, sc.Enough); i >= 0 && i < place(sc, own) {
		return sc.Enough
	}
	return own
}

// addsNothing reports whether a part only has further tests of the earlier ones.
func addsNothing(part string) bool { return part == "networks" || part == "beyond" }

// Tests reports whether a part is tested with a scenario. A scenario of another part counts only
// if it can run.
func Tests(part string, sc contract.Scenario) bool {
	first := place(sc, FirstPart(sc))
	return OwnPart(sc) == part ||
		(sc.Skip == "" && !addsNothing(part) && 0 <= first && first <= place(sc, part))
}

// Later returns the pieces of a lab, such as snapshots, that only the parts after one add. The
// tests of that part must do without them, or a mistake in a later part would fail it. all are the
// scenarios of the lab's suite.
func Later(part string, all []contract.Scenario) []contract.Part {
	return slices.DeleteFunc(contract.Parts(), func(piece contract.Part) bool {
		added := false
		for _, sc := range all {
			if first := FirstPart(sc); sc.About.Has(piece) && !addsNothing(first) {
				added = true
				if place(sc, first) <= place(sc, part) {
					return true
				}
			}
		}
		return !added
	})
}
