package skeleton

import (
	"regexp"
	"strings"

	"github.com/yuin/goldmark/ast"

	"6.824/labrpc/labtest/words"
)

// A Part is a separately graded section of an assignment.
type Part struct {
	Name        string // the name in the grading rubric, such as "2A"
	DisplayName string // the name that the student sees, such as "3A"; see [Renumber]
	Title       string
	Steps       []Step
}

// A Step is a unit of work within a part. It is complete when its tests pass.
type Step struct {
	Number         int // position within the part, starting at 1
	Title          string
	Tests          []string // test names as in the grading rubric, or glob patterns
	NeedsWholePart bool     // whether all other tests of the part must pass, too
	Commands       []string // the commands that run the tests, as the student sees them
}

// The Markdown heading levels of parts and steps.
const (
	partLevel = 2
	stepLevel = 4
)

var (
	partHeading = regexp.MustCompile(`^## Part (\w+): `)
	stepHeading = regexp.MustCompile(`^#### Step (\d+): `)

	// headingTitle captures the text after the first English or Chinese colon of a heading.
	headingTitle = regexp.MustCompile(`^#+ .*?(?:: |：)(.+)`)

	// testCommand matches a command that runs individual tests. It captures either a name, as in
	// "lab run ./TestBasic", or a glob pattern, as in "lab run './Test*'".
	testCommand = regexp.MustCompile(`^lab run (?:\./(\w+)|'\./([\w*?\[\]-]+)')$`)

	// partCommand matches a command that tests a whole part: "lab run 2A" or "lab grade -part 2A".
	partCommand = regexp.MustCompile(`^lab (?:run (\w+)|grade -part (\w+))$`)
)

// Parts returns the parts of a lab's assignment, with titles in lang. It returns nil for an
// unknown lab.
func Parts(lab string, lang words.Language) []Part {
	blocks, err := readAssignment(files, lab)
	if err != nil {
		return nil // the lab is unknown: a test ensures that all embedded assignments parse
	}

	var parts []Part
	for _, section := range splitSections(blocks, partLevel) {
		heading := section[0]
		match := partHeading.FindStringSubmatch(heading.english)
		if match == nil {
			continue
		}
		parts = append(parts, Part{
			Name:        match[1],
			DisplayName: Renumber(lab, match[1]),
			Title:       parseTitle(heading, lab, lang),
			Steps:       parseSteps(section, lab, lang),
		})
	}
	return parts
}

// parseSteps returns the steps of one part, given the part's Markdown blocks. A step's tests are
// taken from the commands at the end of its section.
func parseSteps(part []block, lab string, lang words.Language) []Step {
	var steps []Step
	for _, section := range splitSections(part, stepLevel) {
		heading := section[0]
		if !stepHeading.MatchString(heading.english) {
			continue
		}

		step := Step{Number: len(steps) + 1, Title: parseTitle(heading, lab, lang)}
		for _, command := range stepCommands(section) {
			if match := testCommand.FindStringSubmatch(command); match != nil {
				step.Tests = append(step.Tests, match[1]+match[2]) // exactly one group matches
			}
			if partCommand.MatchString(command) {
				step.NeedsWholePart = true
			}
			step.Commands = append(step.Commands, Renumber(lab, command))
		}
		steps = append(steps, step)
	}
	return steps
}

// splitSections returns the sections that start with a heading of the given level. A section
// includes its heading and its subsections.
func splitSections(blocks []block, level int) [][]block {
	var sections [][]block
	inSection := false
	for _, b := range blocks {
		switch blockLevel := b.headingLevel(); {
		case blockLevel == level:
			sections = append(sections, []block{b})
			inSection = true
		case blockLevel > 0 && blockLevel < level:
			inSection = false
		case inSection:
			last := len(sections) - 1
			sections[last] = append(sections[last], b)
		}
	}
	return sections
}

// parseTitle returns the plain title of a part or step: "elections" for "## Part 2A: elections".
func parseTitle(heading block, lab string, lang words.Language) string {
	match := headingTitle.FindStringSubmatch(heading.text(lang))
	if match == nil {
		return ""
	}
	title := strings.ReplaceAll(strings.TrimSpace(match[1]), "`", "")
	return Renumber(lab, title)
}

// stepCommands returns the lines of the code block at the end of a step, or nil if there is none.
func stepCommands(step []block) []string {
	last := step[len(step)-1]
	if last.node.Kind() != ast.KindCodeBlock {
		return nil
	}
	var commands []string
	for line := range strings.Lines(last.english) {
		commands = append(commands, strings.TrimSpace(line))
	}
	return commands
}
