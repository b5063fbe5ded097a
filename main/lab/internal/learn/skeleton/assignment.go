package skeleton

import (
	"io/fs"
	"path"
	"slices"
	"strings"

	"6.824/labrpc/labtest/syllabus"
)

// An assignment is written in Markdown with directives. A directive is an HTML comment on a line
// of its own, outside any list, such as "<!-- only: raft1 -->". Links in an assignment may point
// to an https URL, to a file of the skeleton, or to another assignment, as in "lab:kvsrv".
const (
	// "check: NAME" shows the headline of the failure report for the named check.
	checkDirective = "check"
	// "see: scene LAB/ID" and "see: challenge LAB/ID" refer the reader to the playground.
	// "see: run TOUR/HEADING" refers to the recorded run below that heading of a tour.
	seeDirective = "see"
	// "only: LAB ..." opens a region that appears only in the assignments of the listed labs.
	onlyDirective = "only"
	// "passage: NAME" opens a region that other assignments can include.
	passageDirective = "passage"
	// "end" closes the innermost open region.
	endDirective = "end"
	// "include: LAB/NAME" inserts a passage of another lab's assignment, with its translation.
	includeDirective = "include"
)

// assignmentPath returns the path of a lab's assignment among the embedded files.
func assignmentPath(lab string) string {
	return path.Join("labs", syllabus.Base(lab), Readme+".txt")
}

// readAssignment reads a lab's assignment and expands its regions and includes. The only
// directives left in the result are "check" and "see".
func readAssignment(tree fs.FS, lab string) ([]block, error) {
	blocks, err := readBlocks(tree, assignmentPath(lab))
	if err != nil {
		return nil, err
	}
	return expander{tree: tree, lab: lab}.expand(blocks)
}

// AssignmentText returns a lab's assignment as English Markdown without directives. Parts and
// tests have the names used in the grading rubric, even if the lab's students see other numbers;
// see [Renumber].
func AssignmentText(lab string) (string, error) {
	blocks, err := readAssignment(files, lab)
	if err != nil {
		return "", err
	}
	var text strings.Builder
	for _, b := range blocks {
		if b.directive == "" {
			text.WriteString(b.english + "\n\n")
		}
	}
	return text.String(), nil
}

// An expander resolves the directives "only", "passage" and "include" for one lab.
type expander struct {
	tree         fs.FS
	lab          string
	includeStack []string // arguments of the includes being expanded, to detect cycles
}

// expand returns blocks with each region and include replaced by its contents.
func (e expander) expand(blocks []block) ([]block, error) {
	var result []block
	for len(blocks) > 0 {
		current := blocks[0]
		blocks = blocks[1:]

		switch current.directive {
		case "", checkDirective, seeDirective:
			result = append(result, current)
		case onlyDirective, passageDirective:
			body, rest, err := cutRegion(current, blocks)
			if err != nil {
				return nil, err
			}
			expanded, err := e.expandRegion(current, body)
			if err != nil {
				return nil, err
			}
			result = append(result, expanded...)
			blocks = rest
		case includeDirective:
			expanded, err := e.expandInclude(current)
			if err != nil {
				return nil, err
			}
			result = append(result, expanded...)
		default:
			return nil, current.errorf("unexpected %q", current.directive)
		}
	}
	return result, nil
}

// expandRegion expands the body of a region. It returns no blocks if the region is for other labs.
func (e expander) expandRegion(opener block, body []block) ([]block, error) {
	if opener.directive == onlyDirective {
		labs := strings.Fields(opener.arg)
		for _, lab := range labs {
			if !slices.Contains(Labs(), lab) {
				return nil, opener.errorf("%q names an unknown lab", opener.arg)
			}
		}
		if !slices.Contains(labs, e.lab) {
			return nil, nil
		}
	}
	return e.expand(body)
}

// expandInclude reads and expands the passage that an include directive names.
func (e expander) expandInclude(include block) ([]block, error) {
	if slices.Contains(e.includeStack, include.arg) {
		return nil, include.errorf("%s includes itself", include.arg)
	}
	sourceLab, name, _ := strings.Cut(include.arg, "/")
	blocks, err := readBlocks(e.tree, assignmentPath(sourceLab))
	if err != nil {
		return nil, include.errorf("%v", err)
	}
	start := slices.IndexFunc(blocks, func(b block) bool {
		return b.directive == passageDirective && b.arg == name
	})
	if start < 0 {
		return nil, include.errorf("%s has no passage %q", sourceLab, name)
	}
	body, _, err := cutRegion(blocks[start], blocks[start+1:])
	if err != nil {
		return nil, err
	}

	nested := e
	nested.includeStack = append(slices.Clone(e.includeStack), include.arg)
	return nested.expand(body)
}

// cutRegion finds the "end" directive that closes the region started by opener. blocks must start
// just after opener. It returns the blocks before and after that directive.
func cutRegion(opener block, blocks []block) (body, rest []block, err error) {
	depth := 1
	for i, b := range blocks {
		switch b.directive {
		case onlyDirective, passageDirective:
			depth++
		case endDirective:
			depth--
		}
		if depth == 0 {
			return blocks[:i], blocks[i+1:], nil
		}
	}
	return nil, nil, opener.errorf("%s has no end", opener.directive)
}
