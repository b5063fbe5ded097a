package steps

import (
	"fmt"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"6.824/labrpc/labtest/syllabus"
	"6.824/main/internal/screen"
	"6.824/main/lab/internal/run/runner"
)

// A Module describes the Go module in which the learner works, and how it was tested.
type Module struct {
	Lab            string // name of the lab, as passed to "lab new"
	AssignmentFile string // path of the assignment's text, relative to the working directory

	SupportsCompare bool // whether "lab run -compare" supports the lab
	IsFullInstall   bool // whether this lab command includes all labs and our solutions
	Race            bool // whether the tests ran with the race detector

	// CanBeBaseOf reports whether the given lab can be built on this module. The field may be nil.
	CanBeBaseOf func(lab string) bool
}

// Print prints the overview of all steps, and tells the learner what to do next.
func (p *Progress) Print(out screen.Screen, module Module) {
	tested, toCome := p.overview(out)
	fmt.Fprintln(out)
	for _, line := range slices.Concat(tested, toCome) {
		fmt.Fprintln(out, line)
	}

	next := p.nextStep()
	if next == nil {
		printFinished(out, module)
		return
	}
	printHeading(out, next)
	p.printWhatToRead(out, module, next)
	printWhatToRun(out, module, next)
	p.printReadingReminder(out, next)
}

// PrintBrief is the form of [Progress.Print] that follows a failure report. It prints no commands,
// because the report has the command that repeats the failure.
func (p *Progress) PrintBrief(out screen.Screen, module Module) {
	tested, _ := p.overview(out)
	fmt.Fprintln(out, strings.Join(tested, "   "))
	if next := p.nextStep(); next != nil {
		printHeading(out, next)
		p.printWhatToRead(out, module, next)
		p.printReadingReminder(out, next)
	}
}

// printHeading names the step to work on next.
func printHeading(out screen.Screen, next *step) {
	heading := out.Say("Next: part %s, step %d of %d: %s",
		next.part.DisplayName, next.Number, len(next.part.Steps), next.Title)
	fmt.Fprintln(out, out.Paint(screen.Bold, heading))
}

// printWhatToRead points to the next step in the assignment's text. If a later step discusses the
// test that failed, it points to that step too.
func (p *Progress) printWhatToRead(out screen.Screen, module Module, next *step) {
	if position, ok := findHeading(module.AssignmentFile, next); ok {
		fmt.Fprintln(out, out.Say("  read  %s", position))
	} else {
		fmt.Fprintln(out, out.Say(
			"  read  the README of a new module (lab new %s DIR): %s lacks this step",
			module.Lab, filepath.Base(module.AssignmentFile)))
	}

	related, test := p.findStepAboutFailure(next)
	if related == next {
		return
	}
	if position, ok := findHeading(module.AssignmentFile, related); ok {
		fmt.Fprintln(out, out.Say("  read  %s, about %s", position, test))
	}
}

// findStepAboutFailure looks for a step, at or after current, whose text mentions one of the
// failed tests of current. It tries the failures in the order in which they are reported. It
// returns the step and the name of the test, or current and "" if there is no such step.
func (p *Progress) findStepAboutFailure(current *step) (*step, string) {
	for _, failure := range runner.RankFailures(current.tallies) {
		scenario := failure.Tally.Job.Scenario
		for _, candidate := range p.steps[slices.Index(p.steps, current):] {
			if candidate.mentions(scenario) {
				return candidate, scenario.Name
			}
		}
	}
	return current, ""
}

// findHeading returns the position of a step's heading in the assignment's Markdown file, such as
// "README.md:42". The heading can be missing if the learner has edited the file, or if an earlier
// release wrote the file.
func findHeading(file string, s *step) (position string, found bool) {
	content, err := os.ReadFile(file)
	if err != nil {
		return "", false
	}
	text := strings.ReplaceAll(string(content), "`", "") // Titles are stored without backquotes.

	inPart := false
	for i, line := range strings.Split(text, "\n") {
		line = strings.TrimSpace(line)
		if strings.HasPrefix(line, "## ") {
			inPart = strings.HasSuffix(line, s.part.Title)
		} else if inPart && strings.HasPrefix(line, "#### ") && strings.HasSuffix(line, s.Title) {
			return fmt.Sprintf("%s:%d", file, i+1), true
		}
	}
	return "", false
}

// printWhatToRun prints the commands that test the next step.
func printWhatToRun(out screen.Screen, module Module, next *step) {
	if next.state == inconclusive {
		fmt.Fprintln(out, out.Say("  why   %s", out.Pasteable("lab run -v")))
	}
	for _, command := range next.Commands {
		fmt.Fprintln(out, out.Say("  test  %s", out.Pasteable(command)))
	}

	rerun := "lab run"
	if module.Race {
		rerun += " -race" // Without the flag, a step that has a data race would seem to pass.
	}
	fmt.Fprintln(out, out.Say("  then  %s", out.Pasteable(rerun)))
}

// printReadingReminder reminds a learner who is starting a new part to read the earlier steps.
// Tests cannot verify everything that a step asks for, so a step can pass before the learner has
// read it.
func (p *Progress) printReadingReminder(out screen.Screen, next *step) {
	const minEarlierSteps = 2 // The learner was already told to read the first step.

	index := slices.Index(p.steps, next)
	if index < minEarlierSteps || next.Number > 1 {
		return
	}
	if previous := p.steps[index-1]; previous.state == passed {
		fmt.Fprintln(out, out.Say("A step can be green before you have written it. "+
			"Read each one up to step %d of part %s.", previous.Number, previous.part.DisplayName))
	}
}

// printFinished suggests what to do after all steps have passed.
func printFinished(out screen.Screen, module Module) {
	fmt.Fprintln(out, out.Paint(screen.Bold, out.Say("All parts are green. Next:")))
	fmt.Fprintln(out, out.Say("  your points: %s", out.Pasteable("lab grade")))

	// The following commands need a full installation. If this program is a module's partial copy,
	// clear its name from out, so that the commands begin with a plain "lab".
	if !module.IsFullInstall {
		out.Lab = ""
	}
	if module.SupportsCompare {
		command := out.Pasteable("lab run -compare")
		fmt.Fprintln(out, out.Say("  your code beside our solutions: %s", command))
	}
	next := syllabus.Of(module.Lab).Next
	hasNext := next != ""
	if hasNext {
		command := out.Pasteable(newLabCommand(module, next))
		fmt.Fprintln(out, out.Say("  the next lab: %s", command))
	}
	if !module.IsFullInstall && (module.SupportsCompare || hasNext) {
		fmt.Fprintln(out, out.Say(
			"A command that begins with plain lab needs one that make install has installed."))
	}
}

// newLabCommand returns the command that creates the module for the named lab in a directory next
// to module, such as "lab new kvraft1 ../mykvraft -from .".
func newLabCommand(module Module, lab string) string {
	root := path.Dir(module.AssignmentFile)
	dir := path.Join(root, "../my"+strings.TrimSuffix(lab, "1"))
	command := "lab new " + lab + " " + dir
	if module.CanBeBaseOf != nil && module.CanBeBaseOf(lab) {
		command += " -from " + root
	}
	return command
}
