package traps

import (
	"encoding/json"
	"errors"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/textfile"
	"6.824/main/lab/internal/mutants"
)

// A solution is a lab's small solution.
type solution struct {
	files   map[string]string // its Go files without the tests, by name
	mutants []*mutants.Mutant
	module  string // the directory that the mutants apply to
	scratch string
}

func readSolution(t *testing.T, dir string) *solution {
	s := &solution{files: map[string]string{}, module: dir, scratch: t.TempDir()}
	names, _ := filepath.Glob(filepath.Join(dir, "*.go"))
	require.NotEmpty(t, names, "there is no solution in %q", dir)
	for _, name := range names {
		if !strings.HasSuffix(name, "_test.go") {
			text, err := textfile.ReadFile(name)
			require.NoError(t, err)
			s.files[filepath.Base(name)] = string(text)
		}
	}
	// A repository of the course has its module in src.
	for !exists(s.module, "go.mod") && !exists(s.module, "src/go.mod") {
		s.module = filepath.Join(s.module, "..")
	}
	var err error
	s.mutants, err = mutants.Load(filepath.Join(dir, "mutants"))
	require.NoError(t, err)
	return s
}

func exists(dir, name string) bool {
	_, err := os.Stat(filepath.Join(dir, name))
	return err == nil
}

// apply returns the file that an entry's patch changes, and its new text.
func (s *solution) apply(e *entry) (name, text string, err error) {
	if e.has("mutant") {
		name, text, err = s.mutate(e.fields["mutant"])
	} else {
		name, text, err = s.replace(e.fields["in"], e.fields["-"], e.fields["+"])
	}
	if err != nil {
		return "", "", err
	}
	if n := changedLines(s.files[name], text); n != 1 {
		return "", "", fmt.Errorf("the patch must change one line, not %d", n)
	}
	if e.has("import") {
		text = strings.Replace(text, "import (", fmt.Sprintf("import (%q", e.fields["import"]), 1)
	}
	_, err = parser.ParseFile(token.NewFileSet(), name, text, parser.SkipObjectResolution)
	return name, text, err
}

// mutate applies the mutant with a name.
func (s *solution) mutate(mutant string) (name, text string, err error) {
	i := slices.IndexFunc(s.mutants, func(m *mutants.Mutant) bool { return m.Name == mutant })
	if i < 0 {
		return "", "", fmt.Errorf("the solution has no mutant %q", mutant)
	}
	file, err := s.mutants[i].Patch.Overlay(s.module, s.scratch)
	if err != nil {
		return "", "", err
	}
	data, err := os.ReadFile(file)
	if err != nil {
		return "", "", err
	}
	var overlay struct{ Replace map[string]string }
	if err := json.Unmarshal(data, &overlay); err != nil {
		return "", "", err
	}
	if len(overlay.Replace) != 1 {
		return "", "", errors.New("the patch must change one line, not several files")
	}
	for original, patched := range overlay.Replace {
		name = filepath.Base(original)
		data, err = os.ReadFile(patched)
	}
	return name, string(data), err
}

// replace replaces a piece of code. It must occur once: in the function in, unless that is "".
func (s *solution) replace(in, old, fresh string) (name, text string, err error) {
	found := 0
	for file, original := range s.files {
		for _, span := range spans(original, in) {
			code := original[span[0]:span[1]]
			if n := strings.Count(code, old); n > 0 {
				found, name, code = found+n, file, strings.Replace(code, old, fresh, 1)
				text = original[:span[0]] + code + original[span[1]:]
			}
		}
	}
	if found != 1 {
		return "", "", fmt.Errorf("%q must occur once, not %d times; in: names a function", old,
			found)
	}
	return name, text, nil
}

// spans returns the offsets of the functions called F or T.F, or for "" those of the whole file.
func spans(text, function string) (all [][2]int) {
	if function == "" {
		return [][2]int{{0, len(text)}}
	}
	file, _ := parser.ParseFile(token.NewFileSet(), "", text, parser.SkipObjectResolution)
	for _, decl := range file.Decls {
		f, ok := decl.(*ast.FuncDecl)
		if !ok {
			continue
		}
		receiver := ""
		if f.Recv != nil {
			receiver = strings.TrimPrefix(types.ExprString(f.Recv.List[0].Type), "*") + "."
		}
		if function == f.Name.Name || function == receiver+f.Name.Name {
			all = append(all, [2]int{int(f.Pos() - file.FileStart), int(f.End() - file.FileStart)})
		}
	}
	return all
}

// changedLines returns the number of lines from the first that differs to the last, in the text in
// which they are more.
func changedLines(before, after string) int {
	a, b := strings.Split(before, "\n"), strings.Split(after, "\n")
	for len(a) > 0 && len(b) > 0 && a[0] == b[0] {
		a, b = a[1:], b[1:]
	}
	for len(a) > 0 && len(b) > 0 && a[len(a)-1] == b[len(b)-1] {
		a, b = a[:len(a)-1], b[:len(b)-1]
	}
	return max(len(a), len(b))
}
