package suites

import (
	"go/ast"
	"go/token"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"6.824/main/lab/internal/build/edit"
)

// TestFunctions returns the names of the test functions that may run scenarios, so that callers
// can list the scenarios without running the package's ordinary tests. If the result is empty,
// callers should run all tests.
//
// A test qualifies if it passes its *testing.T to a function or method named Test or Run, as in
// suite.Test(t) or rafttest.Run(t, newRaft). It may do so through helpers in the package's test
// files. The analysis is purely syntactic, and errs on the side of including a test.
func (s Suite) TestFunctions() []string {
	if s.Tests != nil {
		return s.Tests
	}

	var tests []string
	runsSuite := map[string]bool{}     // keyed by function name
	helpersOf := map[string][]string{} // keyed by the name of the caller
	for _, fn := range s.parseTestFiles() {
		name := fn.Name.Name
		if strings.HasPrefix(name, "Test") {
			tests = append(tests, name)
		}
		callsSuite, helpers := analyzeCalls(fn)
		if callsSuite {
			runsSuite[name] = true
		}
		helpersOf[name] = append(helpersOf[name], helpers...)
	}

	// Propagate from helpers to their callers until nothing changes.
	for changed := true; changed; {
		changed = false
		for caller, helpers := range helpersOf {
			for _, helper := range helpers {
				if runsSuite[helper] && !runsSuite[caller] {
					runsSuite[caller] = true
					changed = true
				}
			}
		}
	}
	return slices.DeleteFunc(tests, func(name string) bool { return !runsSuite[name] })
}

// parseTestFiles returns the functions, but not the methods, that the package's test files define.
func (s Suite) parseTestFiles() []*ast.FuncDecl {
	var funcs []*ast.FuncDecl
	for _, name := range s.testFiles {
		file, err := edit.Parse(token.NewFileSet(), filepath.Join(s.Dir, name), nil)
		if err != nil {
			continue // the compiler will report the error
		}
		for _, decl := range file.Decls {
			if fn, ok := decl.(*ast.FuncDecl); ok && fn.Body != nil && fn.Recv == nil {
				funcs = append(funcs, fn)
			}
		}
	}
	return funcs
}

// analyzeCalls reports whether fn passes one of its parameters as the first argument of x.Test or
// x.Run. It also returns the functions of the same package to which fn passes a parameter.
func analyzeCalls(fn *ast.FuncDecl) (callsSuite bool, helpers []string) {
	params := map[string]bool{}
	for _, field := range fn.Type.Params.List {
		for _, name := range field.Names {
			params[name.Name] = true
		}
	}
	isParam := func(expr ast.Expr) bool {
		ident, ok := expr.(*ast.Ident)
		return ok && params[ident.Name]
	}

	for node := range ast.Preorder(fn.Body) {
		call, ok := node.(*ast.CallExpr)
		if !ok || len(call.Args) == 0 {
			continue
		}
		switch callee := call.Fun.(type) {
		case *ast.SelectorExpr:
			if isSuiteEntryPoint(callee) && isParam(call.Args[0]) {
				callsSuite = true
			}
		case *ast.Ident:
			if slices.ContainsFunc(call.Args, isParam) {
				helpers = append(helpers, callee.Name)
			}
		}
	}
	return callsSuite, helpers
}

// isSuiteEntryPoint reports whether callee has the form x.Test or x.Run. It excludes package
// synctest, which ordinary tests call in the same way.
func isSuiteEntryPoint(callee *ast.SelectorExpr) bool {
	if pkg, ok := callee.X.(*ast.Ident); ok && pkg.Name == "synctest" {
		return false
	}
	return callee.Sel.Name == "Test" || callee.Sel.Name == "Run"
}

// RunsProcesses reports whether the package is a user's MapReduce whose test functions run it only
// as real processes (mrtest.RunCourse), and never in the simulator (mrtest.Run or mrtest.Suite).
func (s Suite) RunsProcesses() bool {
	if s.IsReference() {
		return false // a reference implementation
	}

	var src strings.Builder
	for _, name := range TestFileNames(s.Dir) {
		text, _ := os.ReadFile(filepath.Join(s.Dir, name)) // the build will report an error
		src.Write(text)
	}
	calls := func(name string) bool { return strings.Contains(src.String(), name+"(") }
	return calls("mrtest.RunCourse") && !calls("mrtest.Run") && !calls("mrtest.Suite")
}
