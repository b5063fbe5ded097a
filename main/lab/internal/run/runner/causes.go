package runner

import (
	"path"
	"slices"

	"6.824/labrpc/labtest/contract"
)

// A Group holds failures that probably have the same cause, the most informative first.
type Group []FailedSeed

// A causeKey is the same for failures that probably have the same cause.
type causeKey struct {
	suite   string
	kind    contract.Kind
	symptom Symptom
}

// GroupByCause sorts the failures of all tallies into groups, in the order of [RankFailures].
//
// Failures belong together if their reports blame the same source location, and the violated
// checks have the same kind (such as safety) or the same headline (the one-line summary shown to
// the student). A failure without a location joins the first group that violates the same check.
func GroupByCause(tallies []*Tally) []Group {
	var groups []Group
	groupIndex := map[causeKey]int{}
	for _, failed := range RankFailures(tallies) {
		failed.pinSymptom()
		key, keyWithoutLocation := failed.causeKeys()

		i, ok := groupIndex[key]
		if !ok {
			i = slices.IndexFunc(groups, failed.hasSameLineAndCheck)
		}
		if i < 0 {
			i = len(groups)
			groups = append(groups, nil)
		}
		groups[i] = append(groups[i], failed)

		groupIndex[key] = i
		if _, ok := groupIndex[keyWithoutLocation]; !ok {
			groupIndex[keyWithoutLocation] = i
		}
	}
	return groups
}

// pinSymptom stores the current symptom and location, so that they stay the same if the report is
// later replaced by that of a minimized run.
func (f *Failure) pinSymptom() {
	symptom := f.Symptom()
	f.pinnedSymptom = &symptom
	f.Location = BlamedLocation(&f.Report().Failure)
	if f.Location == "" { // Use the location from the stack trace, without its directory.
		_, f.Location = path.Split(symptom.Location)
	}
}

// causeKeys returns the key of the failure's group, and the key under which failures that have the
// same check but no location can join that group.
func (f FailedSeed) causeKeys() (key, keyWithoutLocation causeKey) {
	key = causeKey{suite: f.Tally.Job.Scenario.Suite, kind: f.kind(), symptom: f.Symptom()}
	key.symptom.SecondCheck = ""
	keyWithoutLocation = key
	if key.symptom.Location != "" && !f.PanickedOrDied() {
		key.symptom.FirstCheck = "" // One faulty line can violate several checks.
		keyWithoutLocation.symptom.Location = ""
	}
	return key, keyWithoutLocation
}

// hasSameLineAndCheck reports whether the failure blames the same line of code as the first
// failure of group, and satisfies [FailedSeed.hasSameCheck].
func (f FailedSeed) hasSameLineAndCheck(group Group) bool {
	if f.Location == "" || f.Location != group[0].Location {
		return false
	}
	line, _ := BlamedLine(&f.Report().Failure)
	groupLine, _ := BlamedLine(&group[0].Report().Failure)
	return line.Code == groupLine.Code && f.hasSameCheck(group)
}

// hasSameCheck reports whether the failure violates the same check as the first failure of group.
// Checks with the same headline count as one, since the reader cannot tell them apart.
func (f FailedSeed) hasSameCheck(group Group) bool {
	hasSameHeadline := f.Headline != "" && f.Headline == group[0].Headline
	return hasSameHeadline || f.FirstCheck() == group[0].FirstCheck()
}

// SplitByCheck splits the group by violated check. Checks with the same headline stay together.
func (g Group) SplitByCheck() []Group {
	var subgroups []Group
	for _, failed := range g {
		if i := slices.IndexFunc(subgroups, failed.hasSameCheck); i >= 0 {
			subgroups[i] = append(subgroups[i], failed)
		} else {
			subgroups = append(subgroups, Group{failed})
		}
	}
	return subgroups
}

// FollowUpFailures returns the failures in g whose runs went on to violate a second check, which
// may point to a separate bug. It returns one failure per second check, and omits checks that are
// already the first check of a failure in groups.
func (g Group) FollowUpFailures(groups []Group) Group {
	isListed := map[string]bool{}
	for _, failed := range slices.Concat(groups...) {
		isListed[failed.FirstCheck()] = true
	}

	var failures Group
	for _, failed := range g {
		secondCheck := failed.Symptom().SecondCheck
		if secondCheck != "" && !isListed[secondCheck] {
			isListed[secondCheck] = true
			failures = append(failures, failed)
		}
	}
	return failures
}
