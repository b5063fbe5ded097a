package steps

import (
	"slices"
	"strconv"

	"6.824/labrpc/labtest/contract"
	"6.824/main/internal/screen"
	"6.824/main/lab/internal/explain/report"
	"6.824/main/lab/internal/learn/skeleton"
)

// overview lists the steps by their state, with a line for each state. For example:
//
//	Green: 3A (step 1)
//	Red: 3A (step 2)
//	Still to come: 3A (step 3), 3B
//
// It returns the lines about the steps that have run, and the line about the others.
func (p *Progress) overview(out screen.Screen) (tested, toCome []string) {
	describe := func(heading string, states ...state) []string {
		names := p.describeStepsIn(states...)
		if len(names) == 0 {
			return nil
		}
		return []string{out.Say("%s: %s", heading, contract.Join(", ", names...))}
	}
	tested = slices.Concat(
		describe(out.Paint(screen.Good, out.Say("Green")), passed),
		describe(out.Say("Green last time"), passedBefore),
		describe(out.Paint(screen.Bad, out.Say("Red")), failed),
		describe(out.Say("Could not be tested"), inconclusive),
	)
	return tested, describe(out.Say("Still to come"), notRun, unimplemented)
}

// describeStepsIn names the steps that are in one of the given states, with one entry per part.
func (p *Progress) describeStepsIn(states ...state) []contract.Message {
	var parts []*skeleton.Part
	stepNumbers := map[*skeleton.Part][]int{}
	for _, s := range p.steps {
		if slices.Contains(states, s.state) {
			parts = append(parts, s.part)
			stepNumbers[s.part] = append(stepNumbers[s.part], s.Number)
		}
	}

	var names []contract.Message
	for _, part := range slices.Compact(parts) {
		names = append(names, describeSteps(part, stepNumbers[part]))
	}
	return names
}

// describeSteps formats the given step numbers of a part, as in "3A (steps 1-2)". If numbers
// includes every step, the result is only the part's name.
func describeSteps(part *skeleton.Part, numbers []int) contract.Message {
	name := contract.Verbatim(part.DisplayName)
	if _, err := strconv.Atoi(part.DisplayName); err == nil {
		name = contract.Say("part %s", part.DisplayName) // A bare number would look like a count.
	}

	switch len(numbers) {
	case len(part.Steps):
		return name
	case 1:
		return contract.Say("%s (step %d)", name, numbers[0])
	default:
		return contract.Say("%s (steps %s)", name, report.FormatRanges(numbers, ", "))
	}
}
