package suites

import (
	"go/ast"
	"go/token"
	"path/filepath"
	"slices"
	"strings"

	"6.824/main/lab/internal/build/edit"
)

// TestFunctions returns the test functions that may run scenarios: those that pass their
// *testing.T to a function or method Test or Run (suite.Test(t), rafttest.Run(t, newRaft)), or to
// a helper in the same test files that does. This way, listing the scenarios need not run the
// package's ordinary tests. It looks at the source only, and includes doubtful cases.
// An empty result means all tests.
func (s Suite) TestFunctions() []string {
	if s.Tests != nil {
		return s.Tests
	}
	leads := map[string]bool{}     // functions that pass a parameter to Test or Run
	calls := map[string][]string{} // functions that pass a parameter to another function
	var tests []string
	for _, name := range s.testFiles {
		file, err := edit.Parse(token.NewFileSet(), filepath.Join(s.Dir, name), nil)
		if err != nil {
			continue // the compiler will report it
		}
		for _, decl := range file.Decls {
			f, ok := decl.(*ast.FuncDecl)
			if !ok || f.Body == nil || f.Recv != nil {
				continue
			}
			if strings.HasPrefix(f.Name.Name, "Test") {
				tests = append(tests, f.Name.Name)
			}
			direct, callees := passesOn(f)
			leads[f.Name.Name] = leads[f.Name.Name] || direct
			calls[f.Name.Name] = append(calls[f.Name.Name], callees...)
		}
	}
	for changed := true; changed; {
		changed = false
		for name, callees := range calls {
			if !leads[name] && slices.ContainsFunc(callees,
				func(callee string) bool { return leads[callee] }) {
				leads[name], changed = true, true
			}
		}
	}
	return slices.DeleteFunc(tests, func(name string) bool { return !leads[name] })
}

// passesOn reports whether f passes one of its parameters to x.Test or x.Run as the first
// argument, and returns the functions of its package that it passes one to.
func passesOn(f *ast.FuncDecl) (direct bool, callees []string) {
	params := map[string]bool{}
	for _, field := range f.Type.Params.List {
		for _, name := range field.Names {
			params[name.Name] = true
		}
	}
	ast.Inspect(f.Body, func(n ast.Node) bool {
		call, ok := n.(*ast.CallExpr)
		if !ok {
			return true
		}
		isParam := func(e ast.Expr) bool {
			id, ok := e.(*ast.Ident)
			return ok && params[id.Name]
		}
		switch callee := call.Fun.(type) {
		case *ast.SelectorExpr:
			pkg, _ := callee.X.(*ast.Ident)
			bubble := pkg != nil && pkg.Name == "synctest" // an ordinary test's
			if (callee.Sel.Name == "Test" || callee.Sel.Name == "Run") && !bubble &&
				len(call.Args) > 0 && isParam(call.Args[0]) {
				direct = true
			}
		case *ast.Ident:
			if slices.ContainsFunc(call.Args, isParam) {
				callees = append(callees, callee.Name)
			}
		}
		return true
	})
	return direct, callees
}
