package grade

import (
	"fmt"
	"slices"
	"strings"
)

// SelectPart restricts grading to the parts with the given name, as the flag -part does. It
// returns an error if no part has that name.
//
// A part number such as 3A refers to different parts in different years of the course. The lab and
// the year, which may be "" and 0, resolve the ambiguity, as described at [Scheme.Resolve].
func (s Scheme) SelectPart(name, lab string, year int) error {
	var knownNames []string
	found := false
	for currentLab, parts := range s {
		interpretations := s.resolvePartNumber(name, currentLab, lab, year)
		for i, part := range parts {
			selected := part.hasName(name)
			if len(interpretations) > 0 {
				selected = slices.ContainsFunc(interpretations[0], func(candidate PartName) bool {
					return candidate.Lab == currentLab && candidate.Part == part.Name
				})
			}
			parts[i].deselected = !selected
			found = found || selected
			knownNames = append(knownNames, part.Name)
		}
	}
	if !found {
		slices.Sort(knownNames)
		return fmt.Errorf("unknown part %q; known: %s",
			name, strings.Join(slices.Compact(knownNames), ", "))
	}
	return nil
}

// resolvePartNumber returns the interpretations of the part number name, the most likely first,
// for use in selecting the parts of lab. The argument requestedLab is the lab that the user asked
// for, or "". The result is nil if name is not a part number, or if the user asked for a different
// lab.
func (s Scheme) resolvePartNumber(name, lab, requestedLab string, year int) [][]PartName {
	if !IsPartNumber(name) {
		return nil
	}
	if requestedLab == "" && year != 0 {
		// The year determines which lab the number belongs to.
		return s.Resolve(name, "", year)
	}
	if requestedLab == "" || requestedLab == lab {
		return s.Resolve(name, lab, year)
	}
	return nil
}

// hasName reports whether name is the part's name or alias, ignoring case.
func (p Part) hasName(name string) bool {
	isAlias := p.Alias != "" && strings.EqualFold(p.Alias, name)
	return isAlias || strings.EqualFold(p.Name, name)
}

// IsSelected reports whether any part of lab is selected for grading.
func (s Scheme) IsSelected(lab string) bool {
	return slices.ContainsFunc(s[lab], func(p Part) bool { return !p.deselected })
}

// Rounds groups the selected parts of lab into rounds that are graded one after another. Each part
// is in the round after its prerequisite, or in the first round if it has no selected
// prerequisite.
func (s Scheme) Rounds(lab string) [][]Part {
	var rounds [][]Part
	roundOfPart := map[string]int{}
	for _, part := range s[lab] {
		if part.deselected {
			continue
		}
		round := 0
		if previous, ok := roundOfPart[part.Prerequisite]; ok {
			round = previous + 1
		}
		roundOfPart[part.Name] = round
		if round == len(rounds) {
			rounds = append(rounds, nil)
		}
		rounds[round] = append(rounds[round], part)
	}
	return rounds
}
