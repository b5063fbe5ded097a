package manual

import (
	"io/fs"
	"maps"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"github.com/yuin/goldmark"
	"github.com/yuin/goldmark/ast"
	"github.com/yuin/goldmark/text"
)

const (
	root = "../../../.."
	lab  = `(lab|go tool lab|go run \./main/lab)`
)

var (
	// invocation matches a line of a shell that starts go test or lab, at any place in a list.
	invocation = regexp.MustCompile(`(^|[;&|(] ?)(\w+=\S* )*(go test|` + lab + `)( |$)`)
	// commandName matches the name of a command, with which a sentence refers to it.
	commandName = regexp.MustCompile(`^(go test|` + lab + `( [a-z]+)?)$`)
	comment     = regexp.MustCompile(`(^|\s)#.*`)
)

// normalized returns a line of a shell without its prompt, its comment and spare blanks.
func normalized(line string) string {
	words := strings.Fields(comment.ReplaceAllString(line, ""))
	return strings.TrimPrefix(strings.Join(words, " "), "$ ")
}

// codeLines returns the lines of a node that is a code block, or the text of a code span.
func codeLines(n ast.Node, source []byte) []string {
	switch n.Kind() {
	case ast.KindCodeBlock, ast.KindFencedCodeBlock:
		block := strings.ReplaceAll(string(n.Lines().Value(source)), "\r", "")
		if strings.HasPrefix(block, "git apply ") {
			return nil // a tour's "Break it", which TestBreakItCommandsFail of package tour runs
		}
		return strings.Split(strings.ReplaceAll(block, "\\\n", " "), "\n")
	case ast.KindCodeSpan:
		var span string
		for part := n.FirstChild(); part != nil; part = part.NextSibling() {
			span += string(part.(*ast.Text).Value(source))
		}
		if !commandName.MatchString(normalized(span)) {
			return []string{span}
		}
	}
	return nil
}

// commandsIn returns the commands that a node of a page shows.
func commandsIn(n ast.Node, source []byte) (commands []string) {
	for _, line := range codeLines(n, source) {
		line = normalized(line)
		if invocation.MatchString(line) {
			commands = append(commands, line)
		}
	}
	for child := n.FirstChild(); child != nil; child = child.NextSibling() {
		commands = append(commands, commandsIn(child, source)...)
	}
	return commands
}

// shownIn maps each command that the pages of a tree show to one of these pages.
func shownIn(t *testing.T, tree fs.FS) map[string]string {
	pages := map[string]string{}
	require.NoError(t, fs.WalkDir(tree, ".", func(name string, e fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		hidden := name != "." && e.Name()[0] == '.'
		if e.IsDir() && (hidden || e.Name() == "testdata" || e.Name() == "node_modules") {
			return fs.SkipDir
		}
		if path.Ext(name) != ".md" {
			return nil
		}
		source, err := fs.ReadFile(tree, name)
		page := goldmark.DefaultParser().Parse(text.NewReader(source))
		for _, command := range commandsIn(page, source) {
			pages[command] = name
		}
		return err
	}))
	return pages
}

func TestCommandsAreFoundInBlocksAndSentences(t *testing.T) {
	const page = "Use `lab run`, `go test` or `lab run\n-v`, but not `label x`.\n\n" +
		"    $ lab list   raft # a comment\n      again   lab replay x\n    cd x && lab run\n\n" +
		"```sh\nA=1 go test . \\\n  -race\ngo run ./main/lab/translate\ngo tool lab\n```\n"
	shown := shownIn(t, fstest.MapFS{"a/b.zh.md": {Data: []byte(page)}})
	require.ElementsMatch(t, []string{"lab run -v", "lab list raft", "cd x && lab run",
		"A=1 go test . -race", "go tool lab"}, slices.Collect(maps.Keys(shown)))
}

func TestEachCommandIsRunOrHasAReason(t *testing.T) {
	shown := shownIn(t, os.DirFS(root))
	listed := map[string]bool{}
	for _, s := range sessions(t) {
		for _, step := range s.Steps {
			if step.Command == "" {
				continue
			}
			listed[step.Command] = true
			assert.NotEmpty(t, shown[step.Command], "%s: no page shows this any more:\n%s",
				sessionsFile, step.Command)
		}
	}
	for command, page := range shown {
		assert.True(t, listed[command], "%s shows a command that %s lacks:\n%s",
			page, sessionsFile, command)
	}
}
