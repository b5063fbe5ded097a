package course

import (
	"go/ast"
	"go/token"
	"go/types"
	"io/fs"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"6.824/labrpc/labtest/contract"
)

// A part of a lab is unwritten if a trial run shows that the code does none of its work. But so
// may a part with a bug, such as a persist that nobody calls. This file tells the two apart: any
// attempt in the source makes a part count as written, and its tests run.

// Unattempted returns the parts of a lab at which the packages in and below dir show no attempt.
func Unattempted(lab, dir string) []contract.Part {
	var files []*ast.File
	_ = filepath.WalkDir(dir, func(name string, d fs.DirEntry, err error) error {
		if err != nil || !d.IsDir() {
			return nil
		} else if name != dir && (d.Name()[0] == '.' || ModulePath(name) != "") {
			return fs.SkipDir
		}
		files = append(files, parse(sources(name))...)
		return nil
	})
	return unattempted(lab, files)
}

// unattempted is [Unattempted] for the files of all packages that a lab is built from.
func unattempted(lab string, files []*ast.File) (parts []contract.Part) {
	p := newIndex(files)
	starts := p.methods("Start", func(f *ast.FuncType) bool { return f.Results.NumFields() == 3 })
	compacts := p.methods("Snapshot",
		func(f *ast.FuncType) bool { return f.Params.NumFields() > 1 })
	stub := !slices.ContainsFunc(compacts, p.hasEffect)
	if lab == "raft" && starts != nil && !slices.ContainsFunc(starts, p.hasEffect) {
		parts = append(parts, contract.Log)
	}
	// A persist that only encodes has forgotten to save. Without a Start, the Raft is a library's.
	if starts != nil && !p.saves() && !slices.ContainsFunc(p.functions["persist"], p.hasEffect) {
		parts = append(parts, contract.Persistence)
	}
	switch {
	case lab == "raft":
	case p.inService(callsSnapshot):
		stub = stub && compacts != nil
	default:
		stub = !p.inService(comparesLimit)
	}
	if stub {
		parts = append(parts, contract.Snapshots)
	}
	return parts
}

// An index has the names of some code: a call may mean any function of that name.
type index struct {
	own       []*ast.File // without the course's testers
	functions map[string][]*ast.FuncDecl
	variables map[string]bool // of packages
	persister map[string]bool // its fields
}

func newIndex(files []*ast.File) *index {
	p := &index{functions: map[string][]*ast.FuncDecl{}, variables: map[string]bool{},
		persister: map[string]bool{}}
	for _, file := range files {
		isTester := ofTester(file)
		if !isTester {
			p.own = append(p.own, file)
		}
		for _, decl := range file.Decls {
			switch d := decl.(type) {
			case *ast.FuncDecl:
				if !isTester || ofPersister(d) {
					p.functions[d.Name.Name] = append(p.functions[d.Name.Name], d)
				}
			case *ast.GenDecl:
				p.declare(d)
			}
		}
	}
	return p
}

// testerType matches the types by which the testers since 2025 drive a server.
var testerType = regexp.MustCompile(`^(?i:(rf|rsm)(srv|proxy))$`)

// ofTester reports whether a file is a part of the course's tests, although it is no _test.go.
func ofTester(file *ast.File) bool {
	return file.Name.Name == "tester" || hasNode(file, func(n ast.Node) bool {
		t, isType := n.(*ast.TypeSpec)
		spec, isImport := n.(*ast.ImportSpec)
		return isType && testerType.MatchString(t.Name.Name) ||
			isImport && spec.Path.Value == `"testing"`
	})
}

func (p *index) declare(d *ast.GenDecl) {
	for _, spec := range d.Specs {
		switch s := spec.(type) {
		case *ast.ValueSpec:
			for _, id := range s.Names {
				p.variables[id.Name] = d.Tok == token.VAR && id.Name != "_" || p.variables[id.Name]
			}
		case *ast.TypeSpec:
			if t, ok := s.Type.(*ast.StructType); ok && s.Name.Name == "Persister" {
				for _, field := range t.Fields.List {
					for _, id := range field.Names {
						p.persister[id.Name] = true
					}
				}
			}
		}
	}
}

func ofPersister(f *ast.FuncDecl) bool {
	return f.Recv.NumFields() > 0 && typeOf(f.Recv.List[0].Type) == "Persister"
}

// methods returns the methods with a name whose signatures fit.
func (p *index) methods(name string, fits func(*ast.FuncType) bool) (found []*ast.FuncDecl) {
	for _, f := range p.functions[name] {
		if f.Recv != nil && fits(f.Type) {
			found = append(found, f)
		}
	}
	return found
}

// quiet matches the callees that change nothing of a server: locks, reads and debugging output.
var quiet = regexp.MustCompile(`^(len|cap|int|int64|min|max|panic)$|^(fmt|log|slog|time)\.|` +
	`^atomic\.Load|\.(R?Lock|R?Unlock|Load)$|(?i:((print|debug)\w*|logf)$)`)

// hasEffect reports whether a function may change anything but its own variables.
func (p *index) hasEffect(f *ast.FuncDecl) bool {
	return p.reachesEffect(f, map[*ast.FuncDecl]bool{})
}

func (p *index) reachesEffect(f *ast.FuncDecl, seen map[*ast.FuncDecl]bool) bool {
	if f.Body == nil || seen[f] {
		return f.Body == nil
	}
	seen[f] = true
	return hasNode(f.Body, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.SendStmt:
			return true
		case *ast.CallExpr:
			if _, literal := n.Fun.(*ast.FuncLit); literal ||
				quiet.MatchString(types.ExprString(n.Fun)) {
				return false
			}
			callees := p.functions[lastName(n.Fun)]
			return callees == nil || slices.ContainsFunc(callees,
				func(callee *ast.FuncDecl) bool { return p.reachesEffect(callee, seen) })
		}
		return slices.ContainsFunc(targets(n), func(target ast.Expr) bool {
			id, plain := target.(*ast.Ident)
			return !plain || p.variables[id.Name]
		})
	})
}

// saves reports whether anything but the Persister itself names a way to write to it.
func (p *index) saves() bool {
	writes := func(f *ast.FuncDecl) bool {
		return ofPersister(f) && f.Name.Name != "Copy" && f.Body != nil &&
			hasNode(f.Body, func(n ast.Node) bool {
				return slices.ContainsFunc(targets(n), p.isPersisted)
			})
	}
	for _, file := range p.own {
		for _, decl := range file.Decls {
			if f, ok := decl.(*ast.FuncDecl); ok && ofPersister(f) {
				continue
			}
			if hasNode(decl, func(n ast.Node) bool {
				if s, ok := n.(*ast.SelectorExpr); ok {
					return strings.HasPrefix(s.Sel.Name, "Save") ||
						slices.ContainsFunc(p.functions[s.Sel.Name], writes)
				}
				return slices.ContainsFunc(targets(n), func(target ast.Expr) bool {
					// Not rf.snapshot, but rf.persister.snapshot.
					return p.isPersisted(target) &&
						strings.Count(types.ExprString(target), ".") > 1
				})
			}) {
				return true
			}
		}
	}
	return false
}

// isPersisted reports whether an expression selects a field that the Persister has.
func (p *index) isPersisted(e ast.Expr) bool {
	s, ok := e.(*ast.SelectorExpr)
	return ok && p.persister[s.Sel.Name]
}

// inService reports whether a node outside the package of Raft matches.
func (p *index) inService(match func(ast.Node) bool) bool {
	return slices.ContainsFunc(p.own,
		func(file *ast.File) bool { return file.Name.Name != "raft" && hasNode(file, match) })
}

func callsSnapshot(n ast.Node) bool {
	call, ok := n.(*ast.CallExpr)
	return ok && lastName(call.Fun) == "Snapshot" && len(call.Args) > 1
}

// comparesLimit reports whether n computes with maxraftstate or with the size that it limits.
// Until 2020, each student had a method of their own in place of Snapshot.
func comparesLimit(n ast.Node) bool {
	e, ok := n.(*ast.BinaryExpr)
	return ok && limit.MatchString(types.ExprString(e))
}

var limit = regexp.MustCompile(`(?i)maxraftstate|RaftStateSize|PersistBytes`)

// targets returns what a statement assigns to.
func targets(n ast.Node) []ast.Expr {
	switch n := n.(type) {
	case *ast.AssignStmt:
		if n.Tok != token.DEFINE {
			return n.Lhs
		}
	case *ast.IncDecStmt:
		return []ast.Expr{n.X}
	}
	return nil
}

// lastName returns the name of a callee without its receiver or package, "" if it has none.
func lastName(e ast.Expr) string {
	switch e := e.(type) {
	case *ast.Ident:
		return e.Name
	case *ast.SelectorExpr:
		return e.Sel.Name
	}
	return ""
}

// hasNode reports whether root or a node below it matches.
func hasNode(root ast.Node, match func(ast.Node) bool) bool {
	for n := range ast.Preorder(root) {
		if match(n) {
			return true
		}
	}
	return false
}
