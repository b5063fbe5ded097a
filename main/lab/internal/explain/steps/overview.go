package steps

import (
	"fmt"
	"slices"
	"strconv"

	"6.824/labrpc/labtest/contract"
	"6.824/main/internal/screen"
	"6.824/main/lab/internal/explain/report"
	"6.824/main/lab/internal/learn/skeleton"
)

// PrintOverview lists the steps by their state. For example:
//
//	Green: 3A (step 1)
//	Red: 3A (step 2), 3B
//	Still to come: 3A (step 3), 3C
func (p *Progress) PrintOverview(out screen.Screen) {
	p.overviewPrinted = true

	printLine := func(heading string, states ...state) {
		if names := p.describeStepsIn(states...); len(names) > 0 {
			fmt.Fprintln(out, out.Say("%s: %s", heading, contract.Join(", ", names...)))
		}
	}
	fmt.Fprintln(out)
	printLine(out.Paint(screen.Good, out.Say("Green")), passed)
	printLine(out.Paint(screen.Bad, out.Say("Red")), failed)
	printLine(out.Say("Could not be tested"), inconclusive)
	printLine(out.Say("Still to come"), notRun, unimplemented)
}

// PrintFailedStep prints the title of the first failed step, and confirms that the preceding step
// passed. Without this, a learner who just finished the preceding step might attribute the failure
// report to it. It prints nothing unless there is a preceding step that passed.
func (p *Progress) PrintFailedStep(out screen.Screen) {
	current := p.firstStepIn(failed)
	index := slices.Index(p.steps, current)
	if index < 1 || p.steps[index-1].state != passed {
		return
	}

	previous := p.steps[index-1]
	success := out.Say("Step %d of part %s is green: %s",
		previous.Number, previous.part.DisplayName, previous.Title)
	failure := out.Say("The report below is about step %d of part %s: %s",
		current.Number, current.part.DisplayName, current.Title)
	fmt.Fprintf(out, "\n%s\n%s\n", out.Paint(screen.Good, success), failure)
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
