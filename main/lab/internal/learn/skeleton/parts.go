package skeleton

import (
	"regexp"
	"strings"

	"github.com/yuin/goldmark/ast"

	"6.824/labrpc/labtest/words"
)

// A Part is a part of an assignment. It earns the points of the rubric's part of that name.
type Part struct {
	Name  string // in the rubric: 2A
	As    string // in the lab's README: 3A in that of raft1
	Title string
	Steps []Step
}

// A Step is a piece of work that ends with tests that pass.
type Step struct {
	Number   int // from 1 in each part
	Title    string
	Tests    []string // names or patterns of path.Match, as the suite has them
	Whole    bool     // it also needs all tests of its part
	Commands []string // that run them, as in the lab's README
}

var (
	partHeading = regexp.MustCompile(`^## Part (\w+): `)
	stepHeading = regexp.MustCompile(`^#### Step (\d+): `)
	title       = regexp.MustCompile(`^#+ .*?(?:: |：)(.+)`)
	testCommand = regexp.MustCompile(`^lab run (?:\./(\w+)|'\./([\w*?\[\]-]+)')$`)
	partCommand = regexp.MustCompile(`^lab (?:run (\w+)|grade -part (\w+))$`)
	raftsPart   = regexp.MustCompile(`2([A-D])\b`)
)

// Renumber returns a text with the names of parts and tests that the README of a lab has. The
// course of raft1 calls Raft its lab 3.
func Renumber(lab, text string) string {
	if lab != "raft1" {
		return text
	}
	return raftsPart.ReplaceAllString(text, "3$1")
}

// Parts returns the parts of a lab's assignment with their titles in a language, nil for an
// unknown lab.
func Parts(lab string, lang words.Language) []Part {
	blocks, _ := assignment(files, lab) // embedded, and a test reads them all
	var parts []Part
	for _, text := range sections(blocks, 2) {
		if m := partHeading.FindStringSubmatch(text[0].english); m != nil {
			part := Part{Name: m[1], As: Renumber(lab, m[1]), Title: titleOf(text[0], lab, lang)}
			for _, s := range sections(text, 4) {
				if stepHeading.MatchString(s[0].english) {
					part.Steps = append(part.Steps, stepOf(s, len(part.Steps)+1, lab, lang))
				}
			}
			parts = append(parts, part)
		}
	}
	return parts
}

// sections returns each heading of a level with the blocks below it.
func sections(blocks []block, level int) (all [][]block) {
	inside := false
	for _, b := range blocks {
		if l := b.level(); l > 0 && l <= level {
			inside = l == level
			if inside {
				all = append(all, nil)
			}
		}
		if inside {
			all[len(all)-1] = append(all[len(all)-1], b)
		}
	}
	return all
}

// titleOf returns what follows the colon in the heading of a part or step.
func titleOf(heading block, lab string, lang words.Language) string {
	m := title.FindStringSubmatch(heading.in(lang))
	if m == nil {
		return ""
	}
	return Renumber(lab, strings.ReplaceAll(strings.TrimSpace(m[1]), "`", ""))
}

func stepOf(text []block, number int, lab string, lang words.Language) Step {
	step := Step{Number: number, Title: titleOf(text[0], lab, lang)}
	for _, command := range commandsOf(text) {
		if m := testCommand.FindStringSubmatch(command); m != nil {
			step.Tests = append(step.Tests, m[1]+m[2])
		}
		step.Whole = step.Whole || partCommand.MatchString(command)
		step.Commands = append(step.Commands, Renumber(lab, command))
	}
	return step
}

// commandsOf returns the lines of the code block with which a step ends.
func commandsOf(step []block) (commands []string) {
	if last := step[len(step)-1]; last.node.Kind() == ast.KindCodeBlock {
		for line := range strings.Lines(last.english) {
			commands = append(commands, strings.TrimSpace(line))
		}
	}
	return commands
}
