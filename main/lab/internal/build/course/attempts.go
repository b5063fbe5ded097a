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

// A part of a lab looks unwritten if a trial run shows none of its work. But a part with a bug can
// look the same, such as a persist that nobody calls. This file tells the two apart: if the source
// shows any attempt at a part, the part counts as written, and its tests run.

// Unattempted returns the parts of a lab that the packages in and below dir make no attempt at.
// A trial run can't show that those in stubs are missing, since the library does some of their
// work.
func Unattempted(lab, dir string) (parts, stubs []contract.Part) {
	var files, own []*ast.File // with and without the copies of earlier labs
	_ = filepath.WalkDir(dir, func(name string, d fs.DirEntry, err error) error {
		if err != nil || !d.IsDir() {
			return nil
		} else if name != dir && (d.Name()[0] == '.' || ModulePath(name) != "") {
			return fs.SkipDir
		}
		pkg := parse(sources(name))
		files = append(files, pkg...)
		if filepath.Dir(name) != filepath.Join(dir, Earlier) {
			own = append(own, pkg...)
		}
		return nil
	})
	parts = unattempted(lab, files)
	// That an earlier lab takes snapshots is no attempt at those of this one.
	if slices.Contains(unattempted(lab, own), contract.Snapshots) &&
		!slices.Contains(parts, contract.Snapshots) {
		parts = append(parts, contract.Snapshots)
	}
	switch found, stub := snapshotEncoder(own); {
	case stub:
		stubs = append(stubs, contract.Snapshots)
	case found && lab != "raft": // an attempt, even if nobody calls it
		parts = slices.DeleteFunc(parts,
			func(part contract.Part) bool { return part == contract.Snapshots })
	}
	return parts, stubs
}

// snapshotEncoder reports whether a service has exactly one method Snapshot, and whether that only
// returns nil, as in its skeleton. The library's rsm saves such a snapshot with a header.
func snapshotEncoder(files []*ast.File) (found, stub bool) {
	encoders := newIndex(files).methods("Snapshot", func(f *ast.FuncType) bool {
		return f.Params.NumFields() == 0 && f.Results.NumFields() == 1
	})
	if len(encoders) != 1 || encoders[0].Body == nil || len(encoders[0].Body.List) != 1 {
		return len(encoders) == 1, false
	}
	r, ok := encoders[0].Body.List[0].(*ast.ReturnStmt)
	return true, ok && len(r.Results) == 1 && types.ExprString(r.Results[0]) == "nil"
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
	// A persist that encodes but never saves is an attempt. If there is no Start, the Raft comes
	// from a library.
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

// An index lists the declarations of some code by name. It has no type information, so a call may
// refer to any function with that name.
type index struct {
	own       []*ast.File // without the course's testers
	functions map[string][]*ast.FuncDecl
	variables map[string]bool // the package-level ones
	persister map[string]bool // the fields of the Persister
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

// testerType matches the types through which the testers since 2025 control a server.
var testerType = regexp.MustCompile(`^(?i:(rf|rsm)(srv|proxy))$`)

// ofTester reports whether a file belongs to the course's tests, although it is not a _test.go
// file.
func ofTester(file *ast.File) bool {
	return file.Name.Name == "tester" || hasNode(file, func(n ast.Node) bool {
		t, isType := n.(*ast.TypeSpec)
		spec, isImport := n.(*ast.ImportSpec)
		return (isType && testerType.MatchString(t.Name.Name)) ||
			(isImport && spec.Path.Value == `"testing"`)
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

// readOnlyCall matches the calls that leave a server's state alone: locks, reads and debug output.
var readOnlyCall = regexp.MustCompile(
	`^(len|cap|int|int64|min|max|panic)$|^(fmt|log|slog|time)\.|` +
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
				readOnlyCall.MatchString(types.ExprString(n.Fun)) {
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

// saves reports whether any code outside the Persister writes to it, or refers to a method that
// does.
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

// inService reports whether a syntax node outside package raft matches.
func (p *index) inService(match func(ast.Node) bool) bool {
	return slices.ContainsFunc(p.own,
		func(file *ast.File) bool { return file.Name.Name != "raft" && hasNode(file, match) })
}

func callsSnapshot(n ast.Node) bool {
	call, ok := n.(*ast.CallExpr)
	return ok && lastName(call.Fun) == "Snapshot" && len(call.Args) > 1
}

// comparesLimit reports whether n is a binary expression with maxraftstate or the size of Raft's
// state. That shows an attempt at snapshots in code of 2020 or earlier, when students chose their
// own name for the method Snapshot.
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
