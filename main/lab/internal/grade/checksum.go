package grade

import (
	"fmt"
	"hash/crc32"
	"maps"
	"reflect"
	"slices"
)

// Checksum identifies the scheme in a result file. Result files can be resumed or merged only if
// their checksums are equal.
//
// One checksum covers all labs, so any change to the default scheme would invalidate all files of
// earlier releases. To prevent that, Checksum hashes the scheme as those releases had it: without
// the parts and test patterns that were added later.
func (s Scheme) Checksum() uint32 {
	legacy := s.withoutUngradedMapReducePart().withLegacyPowParts()
	legacy = legacy.withoutPattern("shardkv", "Rejection")
	legacy = legacy.withoutPattern("lock", "Reliable*")
	return crc32.ChecksumIEEE(fmt.Append(nil, legacy))
}

// withoutUngradedMapReducePart returns the scheme without MapReduce's part "beyond", provided that
// this part is worth no points.
func (s Scheme) withoutUngradedMapReducePart() Scheme {
	if s["mr"] == nil {
		return s
	}
	parts := slices.DeleteFunc(slices.Clone(s["mr"]), func(part Part) bool {
		return part.Name == beyondPart && part.Points == 0
	})
	return s.withParts("mr", parts)
}

// withoutPattern returns the scheme with pattern removed from the tests of lab's first part.
func (s Scheme) withoutPattern(lab, pattern string) Scheme {
	parts := slices.Clone(s[lab])
	if len(parts) == 0 {
		return s
	}
	parts[0].Tests = slices.DeleteFunc(slices.Clone(parts[0].Tests), func(other string) bool {
		return other == pattern
	})
	return s.withParts(lab, parts)
}

// legacyPowParts are the default parts of the proof-of-work lab, pow, in releases up to commit
// 599c6425.
var legacyPowParts = []Part{
	{Name: "chain", Description: "one chain for all", Points: 50, Seeds: 10,
		Tests: []string{"Converge", "Partition", "Ties", "LateJoiner", "Ring", "Lossy", "Crash"}},
	{Name: "difficulty", Prerequisite: "chain", Description: "blocks come in time", Points: 10,
		Seeds: 5,
		Tests: []string{"Retarget", "WorkNotLength"}},
	{Name: "payments", Prerequisite: "chain", Description: "money that is spent once", Points: 25,
		Seeds: 10,
		Tests: []string{"Payments", "DoubleSpend", "Return", "LostReward", "Replay"}},
	{Name: "disk", Prerequisite: "chain", Description: "power failures", Points: 10, Seeds: 5,
		Tests: []string{"PowerFailure", "CrashInReorg"}},
	{Name: "beyond", Prerequisite: "chain", Description: "all at once", Points: 5, Seeds: 5,
		Tests: []string{"*"}},
}

// withLegacyPowParts returns the scheme with [legacyPowParts] in place of the current default
// parts of pow. It returns s unchanged if a teacher edited those parts, or selected "work" or
// "theft", the two parts that the legacy scheme lacks. In either case the checksum must differ
// from the legacy one.
func (s Scheme) withLegacyPowParts() Scheme {
	current := slices.Clone(s["pow"])
	deselected := map[string]bool{}
	for i, part := range current {
		deselected[part.Name] = part.deselected
		current[i].deselected = false
	}
	isEdited := !reflect.DeepEqual(current, defaultScheme()["pow"])
	// The two flags differ only if grading is restricted to one of these parts.
	selectsNewPart := deselected["work"] != deselected["theft"]
	if isEdited || selectsNewPart {
		return s
	}

	legacy := slices.Clone(legacyPowParts)
	for i, part := range legacy {
		legacy[i].deselected = deselected[part.Name]
	}
	return s.withParts("pow", legacy)
}

// withParts returns a copy of the scheme in which lab has the given parts.
func (s Scheme) withParts(lab string, parts []Part) Scheme {
	changed := maps.Clone(s)
	changed[lab] = parts
	return changed
}
