// Package traps has only tests. They show that the suites catch each trap of an assignment and
// each breach of its contract, and that lab run then leads to the right step. Each trap, and each
// sentence, table row or line of code of a contract, is a claim.
//
// The patches are in testdata/LAB.txt. A paragraph there is an entry, an indented line continues
// the line above it, and # begins a comment. An entry may have several claims, and a claim several
// entries.
//
//	solution: DIR          the small solution; LAB.go.txt may adapt it to the skeleton
//	seeds: 1               limits the other steps' seeds in a costly lab, unless -allseeds is set
//	part: NAME             the part of the entries below
//	> CLAIM                for a trap, its summary and a hash of its text
//	step: PART N "WORDS"   the step whose rule the patch breaks, and its words for the rule
//	check: NAME            the check that the patch must fail; without it, any will do
//	mutant: NAME           the patch is this mutant of the solution, which changes one line
//	- OLD and + NEW        the patch replaces a piece of one line, which must occur only once
//	in: T.F                the function in which to look for OLD
//	import: PATH           the patch needs this import
//	no rule: WHY           the sentence asks nothing of the learner's code
//	uncaught: WHY          no test catches a breach; the assignment must say "tests can't catch"
//
// With a patch, lab run must name the entry's step as the next one, and a test that the trap names
// must fail. Without the patch, the failing seed must pass.
package traps

import (
	"crypto/sha256"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/yuin/goldmark/ast"
	extast "github.com/yuin/goldmark/extension/ast"

	"6.824/labrpc/labtest/syllabus"
	"6.824/main/lab/internal/lang/translation"
	"6.824/main/lab/internal/learn/skeleton"
)

// A claim is a sentence of a part's contract, or one of its traps.
type claim struct {
	part string
	text string // on one line; of a trap: "trap: SUMMARY (HASH OF ITS TEXT)"
}

// A place is a step of an assignment.
type place struct {
	part string
	step int
}

func (p place) String() string { return fmt.Sprintf("part %s, step %d", p.part, p.step) }

// An assignment is what the tests need of a lab's text.
type assignment struct {
	parts  []string
	claims []claim
	traps  map[claim]string // the text of each
	steps  map[place]string // likewise
	blocks map[claim]string // the paragraph, list or table of each sentence
}

// labs returns the labs that have an assignment of their own.
func labs() []string {
	return slices.DeleteFunc(skeleton.Labs(),
		func(lab string) bool { return syllabus.Base(lab) != lab })
}

// readAssignment returns the assignment of a lab, with what only other editions of it say.
func readAssignment(t *testing.T, lab string) *assignment {
	var editions []string
	for _, edition := range skeleton.Labs() {
		if syllabus.Base(edition) == lab {
			text, err := skeleton.AssignmentText(edition)
			require.NoError(t, err)
			editions = append(editions, text)
		}
	}
	return parseAssignment(strings.Join(editions, ""))
}

var (
	partHeading = regexp.MustCompile(`^## Part (\w+): `)
	summary     = regexp.MustCompile(`<summary>(.*)</summary>`)
)

func parseAssignment(markdown string) *assignment {
	a := &assignment{traps: map[claim]string{}, steps: map[place]string{},
		blocks: map[claim]string{}}
	var at place
	var section, title, trap string
	add := func(text string) claim {
		c := claim{at.part, text}
		if !slices.Contains(a.claims, c) {
			a.claims = append(a.claims, c)
		}
		return c
	}
	for _, b := range translation.Split([]byte(markdown)) {
		text := oneLine(b.Text)
		switch m := partHeading.FindStringSubmatch(text); {
		case m != nil:
			if at, section = (place{part: m[1]}), ""; !slices.Contains(a.parts, at.part) {
				a.parts = append(a.parts, at.part)
			}
		case strings.HasPrefix(text, "# "), strings.HasPrefix(text, "## "),
			strings.HasPrefix(text, "### "):
			section = strings.TrimLeft(text, "# ")
		case section == "The contract":
			for _, sentence := range sentencesOf(b) {
				a.blocks[add(sentence)] = text
			}
		case section == "Steps":
			if strings.HasPrefix(text, "#### ") {
				at.step++
			}
			a.steps[at] += text + " "
		case section != "Traps":
		case summary.MatchString(text):
			title, trap = summary.FindStringSubmatch(text)[1], ""
		case text == "</details>":
			hash := sha256.Sum256([]byte(trap))
			a.traps[add(fmt.Sprintf("trap: %s (%x)", title, hash[:3]))] = trap
		default:
			trap += text + " "
		}
	}
	return a
}

func oneLine(text string) string { return strings.Join(strings.Fields(text), " ") }

var (
	bullet   = regexp.MustCompile(`(?m)^ *(?:[-*]|\d+\.) `)
	sentence = regexp.MustCompile("(?:`[^`]*`|[^`])+?(?:[.?!][\"*)]* |$)")
)

// sentencesOf returns the sentences of prose or of a list, the rows of a table without its head,
// or the lines of code.
func sentencesOf(b translation.Block) (all []string) {
	var pieces []string
	switch b.Node.Kind() {
	case extast.KindTable:
		pieces = strings.Split(b.Text, "\n")[2:]
	case ast.KindCodeBlock, ast.KindFencedCodeBlock:
		pieces = strings.Split(strings.ReplaceAll(b.Text, "```", ""), "\n")
	case ast.KindList:
		for _, item := range bullet.Split(b.Text, -1) {
			pieces = append(pieces, sentence.FindAllString(oneLine(item), -1)...)
		}
	default:
		pieces = sentence.FindAllString(oneLine(b.Text), -1)
	}
	for _, piece := range pieces {
		if piece = oneLine(piece); piece != "" {
			all = append(all, piece)
		}
	}
	return all
}
