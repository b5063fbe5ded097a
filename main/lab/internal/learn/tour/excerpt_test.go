package tour

// An excerpt is a block of Go in any Markdown file of the repository, below a comment that says
// where it is from: a file, relative to the page, and a function, method, type, constant or
// variable in it.
//
//	<!-- code consensus/election.go Node.handleRequestVote
//	// 2. Grant the vote … n.votedFor = from
//	VoteGranted: true}
//	-->
//	```go
//	```
//
// Each further line of the comment selects a part: the one line that contains a text, or with
// "FROM … TO" all from there to the next line that contains TO. The signature and closing braces
// are added, and "// …" stands for the rest. Without parts, the excerpt is the whole declaration.
// TestExcerpts compares the blocks with the source, and with -update fills them.

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/scanner"
	"go/token"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/textfile"
	"6.824/main/lab/internal/lang/translation"
)

const (
	repository    = "../../../../.."
	excerptBegins = "<!-- code "
)

// excerpt is what the comment above an excerpt says.
type excerpt struct {
	file, name string
	parts      []string
}

// excerptOf parses a block of a page, and reports whether it is the comment of an excerpt.
func excerptOf(page string, b block) (excerpt, bool) {
	text, ok := strings.CutPrefix(b.text, excerptBegins)
	if !ok || b.kind != commentBlock {
		return excerpt{}, false
	}
	text, _, _ = strings.Cut(text, "-->")
	lines := strings.Split(strings.TrimSpace(text), "\n")
	file, name, _ := strings.Cut(lines[0], " ")
	return excerpt{filepath.Join(filepath.Dir(page), file), name, lines[1:]}, true
}

// quote returns the text of the excerpt.
func (e excerpt) quote() (string, error) {
	source, err := textfile.ReadFile(e.file)
	if err != nil {
		return "", err
	}
	lines, head, err := declaration(source, e.name)
	if err != nil || len(e.parts) == 0 {
		return strings.Join(lines, ""), err
	}
	shown := make([]bool, len(lines))
	for i := range shown {
		shown[i] = i < head || i == len(lines)-1
	}
	for _, part := range e.parts {
		first, last, err := locate(lines, part)
		if err != nil {
			return "", fmt.Errorf("%s: %w", e.name, err)
		}
		for i := first; i <= last; i++ {
			shown[i] = true
		}
	}
	closeBraces(lines, shown)
	var out strings.Builder
	elided := false
	for i, line := range lines {
		code := strings.TrimLeft(line, "\t")
		switch {
		case shown[i]:
			out.WriteString(line)
			elided = false
		case !elided && code != "\n":
			out.WriteString(line[:len(line)-len(code)] + "// …\n")
			elided = true
		}
	}
	return out.String(), nil
}

// declaration returns the lines of a declaration without its doc comment, and how many of them are
// its signature. The name of a method is Type.Method.
func declaration(source []byte, name string) (lines []string, head int, err error) {
	set := token.NewFileSet()
	file, err := parser.ParseFile(set, "", source, parser.SkipObjectResolution)
	if err != nil {
		return nil, 0, err
	}
	for _, d := range file.Decls {
		if !slices.Contains(declared(d), name) {
			continue
		}
		first, last := set.Position(d.Pos()).Line, set.Position(d.End()).Line
		head = 1
		if f, ok := d.(*ast.FuncDecl); ok {
			head += set.Position(f.Type.End()).Line - first
		}
		return slices.Collect(strings.Lines(string(source)))[first-1 : last], head, nil
	}
	return nil, 0, fmt.Errorf("%s is not declared there", name)
}

// declared returns the names that a declaration declares.
func declared(d ast.Decl) (names []string) {
	if f, ok := d.(*ast.FuncDecl); ok {
		if f.Recv != nil {
			for n := range ast.Preorder(f.Recv.List[0].Type) { // past * and before type parameters
				if receiver, ok := n.(*ast.Ident); ok {
					return []string{receiver.Name + "." + f.Name.Name}
				}
			}
		}
		return []string{f.Name.Name}
	}
	for _, spec := range d.(*ast.GenDecl).Specs {
		switch spec := spec.(type) {
		case *ast.TypeSpec:
			names = append(names, spec.Name.Name)
		case *ast.ValueSpec:
			for _, name := range spec.Names {
				names = append(names, name.Name)
			}
		}
	}
	return names
}

// locate returns the first and the last line of a part.
func locate(lines []string, part string) (first, last int, err error) {
	from, to, _ := strings.Cut(part, " … ")
	has := func(text string) func(string) bool {
		return func(line string) bool { return strings.Contains(line, text) }
	}
	first = slices.IndexFunc(lines, has(from))
	if first < 0 || slices.ContainsFunc(lines[first+1:], has(from)) {
		return 0, 0, fmt.Errorf("%q must be in exactly one line", from)
	}
	if last = first + slices.IndexFunc(lines[first:], has(to)); last < first {
		return 0, 0, fmt.Errorf("%q does not follow %q", to, from)
	}
	return first, last, nil
}

// closeBraces shows the closing line of each brace whose opening line is shown.
func closeBraces(lines []string, shown []bool) {
	text := []byte(strings.Join(lines, ""))
	file := token.NewFileSet().AddFile("", -1, len(text))
	var s scanner.Scanner
	s.Init(file, text, nil, 0)
	var open []int // lines
	for pos, tok, _ := s.Scan(); tok != token.EOF; pos, tok, _ = s.Scan() {
		switch line := file.Line(pos) - 1; tok {
		case token.LBRACE:
			open = append(open, line)
		case token.RBRACE:
			shown[line] = shown[line] || shown[open[len(open)-1]]
			open = open[:len(open)-1]
		}
	}
}

// requote returns the text of a page with its excerpts as the source has them.
func requote(page, text string) (string, error) {
	blocks, err := parseBlocks([]byte(text))
	if err != nil {
		return "", err
	}
	lines := slices.Collect(strings.Lines(text))
	for i, b := range slices.Backward(blocks) { // so that the lines above keep their numbers
		e, ok := excerptOf(page, b)
		if !ok {
			if b.kind == proseBlock && strings.Contains(b.text, "  "+excerptBegins) &&
				!strings.HasPrefix(b.text, "    ") {
				return "", fmt.Errorf("line %d: an excerpt can't be part of a list", b.line)
			}
			continue
		}
		if i+1 == len(blocks) || blocks[i+1].openingFence != "```go\n" {
			return "", fmt.Errorf("line %d: an excerpt needs a ```go block", b.line)
		}
		code, err := e.quote()
		if err != nil {
			return "", fmt.Errorf("line %d: %w", b.line, err)
		}
		old := blocks[i+1]
		lines = slices.Replace(lines, old.line, old.line+strings.Count(old.text, "\n"), code)
	}
	return strings.Join(lines, ""), nil
}

// pagesWithExcerpts returns the English pages that quote code, by their files. The Chinese ones
// have copies of their code blocks, which the tests of package translation compare.
func pagesWithExcerpts(t *testing.T) map[string]string {
	pages := map[string]string{}
	visit := func(file string, d fs.DirEntry, err error) error {
		if err == nil && d.Name() == ".git" && d.IsDir() {
			return fs.SkipDir
		}
		if err != nil || filepath.Ext(strings.TrimSuffix(file, ".txt")) != ".md" ||
			translation.IsChinese(d.Name()) {
			return err
		}
		text, err := textfile.ReadFile(file)
		if strings.Contains(string(text), excerptBegins) {
			pages[file] = string(text)
		}
		return err
	}
	require.NoError(t, filepath.WalkDir(repository, visit))
	require.NotEmpty(t, pages)
	return pages
}

func TestExcerpts(t *testing.T) {
	for page, text := range pagesWithExcerpts(t) {
		require.NotContains(t, filepath.ToSlash(page), "main/lab/internal/learn/",
			"students get the pages there, and an excerpt would give a solution away")
		fresh, err := requote(page, text)
		require.NoError(t, err, page)
		switch {
		case fresh == text:
		case *update:
			require.NoError(t, os.WriteFile(page, []byte(fresh), 0o644))
		default:
			same := 0
			for same < min(len(text), len(fresh)) && text[same] == fresh[same] {
				same++
			}
			t.Errorf("%s:%d: the quoted code has changed. Read the text around it, and then: "+
				"make tours",
				page, 1+strings.Count(text[:same], "\n"))
		}
	}
}

func TestRequote(t *testing.T) {
	dir := t.TempDir()
	const method = "func (l *List[T]) Add(x T,\n\ty T) {\n\tone()\n\n" +
		"\tif two {\n\t\tthree()\n\t}\n\tone()\n}\n"
	require.NoError(t, os.WriteFile(filepath.Join(dir, "a.go"),
		[]byte("package a\n\ntype List[T any] []T\n\n// Add adds.\n"+method), 0o644))
	page := func(comment, code string) string {
		return "Text.\n\n<!-- code a.go " + comment + " -->\n```go\n" + code + "```\n\nMore.\n"
	}
	for comment, want := range map[string]string{
		"List":     "type List[T any] []T\n",
		"List.Add": method,
		"List.Add\nif two … three": "func (l *List[T]) Add(x T,\n\ty T) {\n\t// …\n" +
			"\tif two {\n\t\tthree()\n\t}\n\t// …\n}\n",
	} {
		got, err := requote(filepath.Join(dir, "a.md"), page(comment, "old\n")+page(comment, ""))
		require.NoError(t, err)
		require.Equal(t, page(comment, want)+page(comment, want), got)
	}
	for text, want := range map[string]string{
		page("Add", ""):                      "line 3: Add is not declared there",
		page("List.Add\none()", ""):          `"one()" must be in exactly one line`,
		page("List.Add\nfour", ""):           `"four" must be in exactly one line`,
		page("List.Add\nthree … two", ""):    `"two" does not follow "three"`,
		"<!-- code a.go List -->\n":          "needs a ```go block",
		"- one\n  <!-- code a.go List -->\n": "can't be part of a list",
	} {
		_, err := requote(filepath.Join(dir, "a.md"), text)
		require.ErrorContains(t, err, want)
	}
}
