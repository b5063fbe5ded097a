package mutate

import (
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"6.824/labrpc/labtest/textfile"
	"6.824/main/lab/internal/build/edit"
	"6.824/main/lab/internal/build/gotool"
)

// Generate returns the mutants of the code under test in and below dir. If dir has only tests, it
// returns those of all code under test. packages go by import path, and must compile.
func Generate(packages map[string]gotool.Code, dir string) ([]*Mutant, error) {
	l := &loader{code: packages, fset: token.NewFileSet(), done: map[string]*pkg{}}
	var near, all []*Mutant
	for _, path := range slices.Sorted(maps.Keys(packages)) {
		if !packages[path].UnderTest {
			continue
		}
		p, err := l.load(path)
		if err != nil {
			return nil, err
		}
		functions, err := p.functions(dir)
		if err != nil {
			return nil, err
		}
		splits := findSplits(p.info, functions)
		for _, fn := range functions {
			if fn.isExempt() {
				continue
			}
			fn.mutate(splits)
			all = append(all, fn.mutants...)
			if filepath.IsLocal(fn.name) {
				near = append(near, fn.mutants...)
			}
		}
	}
	if len(near) > 0 {
		return near, nil
	}
	return all, nil
}

// A loader type-checks packages as far as it has their source. Types from the standard library
// and from downloaded modules stay unknown, which only costs some mutants.
type loader struct {
	code map[string]gotool.Code
	fset *token.FileSet
	done map[string]*pkg
}

type pkg struct {
	types *types.Package
	info  *types.Info
	files []*file
}

func (l *loader) Import(path string) (*types.Package, error) {
	if len(l.code[path].Texts) == 0 {
		return nil, os.ErrNotExist
	}
	p, err := l.load(path)
	return p.types, err
}

func (l *loader) load(path string) (*pkg, error) {
	if p := l.done[path]; p != nil {
		return p, nil
	}
	p := &pkg{info: &types.Info{Types: map[ast.Expr]types.TypeAndValue{},
		Defs: map[*ast.Ident]types.Object{}, Uses: map[*ast.Ident]types.Object{}}}
	code := l.code[path]
	var trees []*ast.File
	for _, name := range slices.Sorted(maps.Keys(code.Texts)) {
		tree, err := edit.Parse(l.fset, name, code.Texts[name])
		if err != nil {
			return p, err
		}
		trees = append(trees, tree)
		p.files = append(p.files, &file{tree: tree, fset: l.fset, info: p.info, path: name,
			text: code.Texts[name], original: l.fset.Position(tree.Package).Filename})
	}
	config := types.Config{Importer: l, IgnoreFuncBodies: !code.UnderTest, Error: func(error) {}}
	p.types, _ = config.Check(path, l.fset, trees, p.info)
	l.done[path] = p
	return p, nil
}

// functions returns the package's functions, in files whose names are relative to dir.
func (p *pkg) functions(dir string) (all []*function, err error) {
	for _, f := range p.files {
		text, err := textfile.ReadFile(f.original)
		if err != nil {
			return nil, err
		}
		f.lines = strings.Split(strings.TrimSuffix(string(text), "\n"), "\n")
		if f.name, err = filepath.Rel(dir, f.original); err != nil {
			return nil, err
		}
		for _, decl := range f.tree.Decls {
			if d, ok := decl.(*ast.FuncDecl); ok && d.Body != nil {
				all = append(all, &function{file: f, decl: d, counts: map[string]int{}})
			}
		}
	}
	return all, nil
}

// A file is one that the compiler reads. For a repository of the course it is a copy with the same
// lines, to some of which package course has added.
type file struct {
	tree       *ast.File
	fset       *token.FileSet
	info       *types.Info
	path, text string

	original string   // the path of the author's file
	name     string   // the same, relative to the suite's directory
	lines    []string // of the author's file
}

func (f *file) offset(p token.Pos) int { return f.fset.Position(p).Offset }
func (f *file) line(p token.Pos) int   { return f.fset.Position(p).Line }

func (f *file) source(n ast.Node) string { return f.text[f.offset(n.Pos()):f.offset(n.End())] }

// with returns the file's text with edits.
func (f *file) with(edits []edit.Edit) string {
	return string(edit.Apply(edits, f.tree, []byte(f.text)))
}

// locate returns the line and column of a position in the author's file, from 0 on. Behind what
// was added to the line, it counts from the end.
func (f *file) locate(p token.Pos) (line, column int) {
	at := f.offset(p)
	line = f.line(p) - 1
	before := f.text[strings.LastIndexByte(f.text[:at], '\n')+1 : at]
	if strings.HasPrefix(f.lines[line], before) {
		return line, len(before)
	}
	after, _, _ := strings.Cut(f.text[at:], "\n")
	return line, max(0, len(f.lines[line])-len(strings.TrimSuffix(after, "\r")))
}

// A function is a declared function, with the function literals in it.
type function struct {
	*file
	decl    *ast.FuncDecl
	mutants []*Mutant
	counts  map[string]int // of mutants, by operator
	current token.Pos      // see [Mutant.reached]
}

// title returns the function's name, with the type if it is a method: Raft.Start.
func (fn *function) title() string {
	if fn.decl.Recv == nil {
		return fn.decl.Name.Name
	}
	receiver, _, _ := strings.Cut(types.ExprString(fn.decl.Recv.List[0].Type), "[")
	return strings.TrimPrefix(receiver, "*") + "." + fn.decl.Name.Name
}

// has reports whether a line is in the function. folder is the name of the file's directory, or "".
func (fn *function) has(folder, file string, line int) bool {
	return file == filepath.Base(fn.original) &&
		(folder == "" || folder == filepath.Base(filepath.Dir(fn.original))) &&
		fn.line(fn.decl.Pos()) <= line && line <= fn.line(fn.decl.End())
}

// exempt matches the titles of functions that get no mutants: those that the course hands out,
// those that format a value, and init and _, of which a file may have several.
var exempt = regexp.MustCompile(
	`(?i)^(Persister|rfsrv|Rfproxy|TesterProxy)\.|^newRfsrv|\.(String|Error)$|^(init|_)$`)

func (fn *function) isExempt() bool {
	name := fn.decl.Name.Name
	return exempt.MatchString(fn.title()) || diagnostic.MatchString(name) ||
		locking.MatchString(name) || fn.isTester()
}

// isTester reports whether a file is part of the tests, as the course's config.go and test.go are.
func (f *file) isTester() bool {
	return slices.ContainsFunc(f.tree.Imports,
		func(spec *ast.ImportSpec) bool { return spec.Path.Value == `"testing"` })
}

func (fn *function) add(operator, change string, edits ...edit.Edit) {
	fn.counts[operator]++
	fn.mutants = append(fn.mutants, &Mutant{Operator: operator, Change: change,
		Name: fmt.Sprintf("%s/%s/%s/%d", filepath.ToSlash(fn.name), fn.title(), operator,
			fn.counts[operator]),
		Line: fn.line(edits[0].At), fn: fn, edits: edits, reached: fn.current})
}
