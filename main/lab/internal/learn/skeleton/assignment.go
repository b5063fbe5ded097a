package skeleton

import (
	"bytes"
	"fmt"
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/yuin/goldmark/ast"

	"6.824/labrpc/labtest/words"
	"6.824/main/lab/internal/lang/translation"
)

// A block is a top-level block of Markdown in both languages, or a directive. A directive is an
// HTML comment on a line of its own, outside lists:
//
//	check: NAME             the headline of that check's report, from the hints
//	see: scene LAB/ID       a scene of the playground; likewise challenge LAB/ID
//	see: run TOUR/HEADING   the run below that heading of a tour
//	only: LAB … to end      the blocks between them are for these labs only
//	passage: NAME to end    names the blocks between them
//	include: LAB/NAME       that passage of another lab, with its translation
//
// A link leads to https://…, to a file of the skeleton, or to an assignment, as in lab:kvsrv.
type block struct {
	english, chinese string
	node             ast.Node // of the English source
	verb, arg        string   // of a directive
	place            string   // file and line
}

func (b block) in(lang words.Language) string {
	if lang == words.Chinese {
		return b.chinese
	}
	return b.english
}

// level returns the level of a heading, and 0 for other blocks.
func (b block) level() int {
	if heading, ok := b.node.(*ast.Heading); ok {
		return heading.Level
	}
	return 0
}

func (b block) errorf(format string, args ...any) error {
	return fmt.Errorf("%s: %s", b.place, fmt.Sprintf(format, args...))
}

var directive = regexp.MustCompile(`^<!-- *([a-z]+)(?:: *(.*?))? *-->\n$`)

// readBlocks returns the blocks of a document as they are written.
func readBlocks(tree fs.FS, name string) (blocks []block, err error) {
	text, err := fs.ReadFile(tree, name)
	if err != nil {
		return nil, err
	}
	translated, err := translation.Load(tree, name)
	if err != nil {
		return nil, err
	}
	for _, split := range translation.Split(bytes.ReplaceAll(text, []byte("\r"), nil)) {
		english := strings.TrimRight(split.Text, "\n")
		b := block{english: english, chinese: translated.Of(english), node: split.Node,
			place: fmt.Sprintf("%s:%d", name, split.Line)}
		if m := directive.FindStringSubmatch(split.Text); m != nil {
			b.verb, b.arg = m[1], m[2]
		} else if strings.Contains(english, "<!--") {
			return nil, b.errorf("a comment must be one directive, with blank lines around it")
		}
		blocks = append(blocks, b)
	}
	return blocks, nil
}

// source returns the file with the assignment of a lab.
func source(lab string) string { return path.Join("labs", SuiteOf(lab), Page+".txt") }

// assignment returns the text of a lab. Only the directives check and see are left in it.
func assignment(tree fs.FS, lab string) ([]block, error) {
	blocks, err := readBlocks(tree, source(lab))
	if err != nil {
		return nil, err
	}
	return expand(tree, lab, blocks, nil)
}

// Text returns the English Markdown of a lab's assignment, without directives and with the names of
// the rubric.
func Text(lab string) (text string, err error) {
	blocks, err := assignment(files, lab)
	for _, b := range blocks {
		if b.verb == "" {
			text += b.english + "\n\n"
		}
	}
	return text, err
}

// expand follows the directives only, passage and include. including are the passages that are
// being included.
func expand(tree fs.FS, lab string, blocks []block, including []string) (out []block, err error) {
	for len(blocks) > 0 {
		b := blocks[0]
		more := []block(nil)
		blocks = blocks[1:]
		switch b.verb {
		case "", "check", "see":
			more = []block{b}
		case "only", "passage":
			var inside []block
			if inside, blocks, err = enclosed(b, blocks); err != nil {
				return nil, err
			}
			labs := strings.Fields(b.arg)
			if b.verb == "only" && slices.ContainsFunc(labs, func(l string) bool {
				return !slices.Contains(Labs(), l)
			}) {
				return nil, b.errorf("%q names an unknown lab", b.arg)
			}
			if b.verb == "passage" || slices.Contains(labs, lab) {
				more, err = expand(tree, lab, inside, including)
			}
		case "include":
			if slices.Contains(including, b.arg) {
				return nil, b.errorf("%s includes itself", b.arg)
			}
			if more, err = passage(tree, b); err == nil {
				more, err = expand(tree, lab, more, append(slices.Clip(including), b.arg))
			}
		default:
			err = b.errorf("unexpected %q", b.verb)
		}
		if err != nil {
			return nil, err
		}
		out = append(out, more...)
	}
	return out, nil
}

// enclosed splits the blocks that follow a directive at its end.
func enclosed(begin block, blocks []block) (inside, rest []block, err error) {
	depth := 0
	for i, b := range blocks {
		switch b.verb {
		case "only", "passage":
			depth++
		case "end":
			depth--
			if depth < 0 {
				return blocks[:i], blocks[i+1:], nil
			}
		}
	}
	return nil, nil, begin.errorf("%s has no end", begin.verb)
}

// passage returns the blocks that a directive includes.
func passage(tree fs.FS, include block) ([]block, error) {
	owner, name, _ := strings.Cut(include.arg, "/")
	blocks, err := readBlocks(tree, source(owner))
	if err != nil {
		return nil, include.errorf("%v", err)
	}
	i := slices.IndexFunc(blocks, func(b block) bool {
		return b.verb == "passage" && b.arg == name
	})
	if i < 0 {
		return nil, include.errorf("%s has no passage %q", owner, name)
	}
	inside, _, err := enclosed(blocks[i], blocks[i+1:])
	return inside, err
}
