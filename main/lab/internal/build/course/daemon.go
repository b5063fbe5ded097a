package course

import (
	"fmt"
	"go/ast"
	"go/token"
	"maps"
	"path/filepath"
	"slices"
	"strconv"

	"6.824/main/lab/internal/build/edit"
)

// In the course of 2026, the tests start each server as a separate program, called a daemon. This
// file adapts such code to the library's tester (its version of the course's test harness), which
// runs all servers in the test's process.

// UsesDaemons reports whether the repository's tester starts servers as daemons.
func (r *Repo) UsesDaemons() bool {
	return declaresFunc(parseDir(r.testerDir()), "InitDaemon")
}

// A daemonStarter describes a function of the course's tester that starts daemons. In 2025 the
// same function had different parameters, so the library offers the 2026 version under a new name.
type daemonStarter struct {
	argCount   int    // the number of arguments in 2026
	programArg int    // the index of the argument that names the daemon's program
	newName    string // the name of the function in the library's tester
}

// daemonStarters is keyed by the names of the functions in the course's tester.
var daemonStarters = map[string]daemonStarter{
	"MakeConfig":     {argCount: 5, programArg: 3, newName: "MakeDaemons"},
	"MakeGroupStart": {argCount: 4, programArg: 0, newName: "MakeDaemonsStart"},
}

// daemonEdits returns the edits that adapt a file of the package in dir to the library's tester.
// The edits rename the calls that start daemons, add missing Kill methods, and drop an unsupported
// field from TestClerk literals.
func (w *moduleWriter) daemonEdits(dir string, file *ast.File) []edit.Edit {
	if !w.repo.UsesDaemons() {
		return nil
	}

	var edits []edit.Edit
	for node := range ast.Preorder(file) {
		switch node := node.(type) {
		case *ast.CallExpr:
			edits = append(edits, w.renameDaemonStarter(node)...)
		case *ast.TypeSpec:
			if w.isServerWithoutKill(dir, node) {
				method := fmt.Sprintf("\nfunc (*%s) Kill() {}\n", node.Name.Name)
				edits = append(edits, edit.Insert(file.FileEnd, method))
			}
		case *ast.CompositeLit:
			if !w.usesRepoTests() {
				edits = append(edits, dropThirdClerkField(node)...)
			}
		}
	}
	return edits
}

// renameDaemonStarter returns the edit that renames a call to one of the [daemonStarters], and
// records which daemon the call starts. For any other call it returns nil.
func (w *moduleWriter) renameDaemonStarter(call *ast.CallExpr) []edit.Edit {
	callee, ok := call.Fun.(*ast.SelectorExpr)
	if !ok {
		return nil
	}
	starter, ok := daemonStarters[callee.Sel.Name]
	if !ok || len(call.Args) != starter.argCount {
		return nil
	}

	if literal, ok := call.Args[starter.programArg].(*ast.BasicLit); ok {
		name, _ := strconv.Unquote(literal.Value)
		w.daemonNames[name] = true
	}
	return []edit.Edit{replaceNode(callee.Sel, starter.newName)}
}

// isServerWithoutKill reports whether spec declares a server type that has no Kill method. A
// daemon is stopped by killing its process, but the library's tester stops a server by calling
// Kill.
func (w *moduleWriter) isServerWithoutKill(dir string, spec *ast.TypeSpec) bool {
	name := spec.Name.Name
	if name != "Raft" && name != "KVServer" {
		return false
	}
	_, isStruct := spec.Type.(*ast.StructType)
	return isStruct && !declaresFunc(parseFiles(w.filesToCopy(dir)), name+".Kill")
}

// dropThirdClerkField rewrites kvtest.TestClerk{a, b, c} to kvtest.TestClerk{a, b}, because the
// library's type lacks the field that was added in 2026. For any other literal it returns nil.
func dropThirdClerkField(literal *ast.CompositeLit) []edit.Edit {
	typ, ok := literal.Type.(*ast.SelectorExpr)
	if !ok || typ.Sel.Name != "TestClerk" || len(literal.Elts) != 3 {
		return nil
	}
	return []edit.Edit{replaceRange(literal.Elts[1].End(), literal.Elts[2].End(), "")}
}

// A daemon describes a program in the repository's directory main that makes a call such as
// tester.InitDaemon(os.Args[1:], raft.NewRfsrv).
type daemon struct {
	Name        string // the name of the program, such as "raft1d"
	ImportPath  string // the import path of the copied package that implements the server
	Constructor string // the function that creates the server, such as "NewRfsrv"
}

// copyDaemons returns the daemons that the copied tests start, and copies the packages that
// implement their servers.
func (w *moduleWriter) copyDaemons() ([]daemon, error) {
	mainDir := filepath.Join(w.repo.dir, "main")
	var daemons []daemon
	for _, name := range slices.Sorted(maps.Keys(w.daemonNames)) {
		mainFile := filepath.Join(mainDir, name+".go")
		file, err := edit.Parse(token.NewFileSet(), mainFile, nil)
		if err != nil {
			return nil, fmt.Errorf("the tests start a program %s: %w", name, err)
		}
		pkgName, constructor := findServerConstructor(file)
		if constructor == "" {
			return nil, fmt.Errorf("%s does not call tester.InitDaemon", mainFile)
		}

		for _, spec := range file.Imports {
			target := w.resolveImport(filepath.Dir(mainFile), importPathOf(spec))
			if target.sourceDir == "" || PackageName(target.sourceDir) != pkgName {
				continue
			}
			if _, err := w.copyPackage(target.sourceDir); err != nil {
				return nil, err
			}
			daemons = append(daemons,
				daemon{Name: name, ImportPath: target.path, Constructor: constructor})
		}
	}
	return daemons, nil
}

// findServerConstructor finds the last call of the form tester.InitDaemon(args, pkgName.funcName)
// in file. It returns empty strings if there is none.
func findServerConstructor(file *ast.File) (pkgName, funcName string) {
	for node := range ast.Preorder(file) {
		call, ok := node.(*ast.CallExpr)
		if !ok || len(call.Args) != 2 {
			continue
		}
		callee, ok := call.Fun.(*ast.SelectorExpr)
		if !ok || callee.Sel.Name != "InitDaemon" {
			continue
		}
		if qualifier, name, ok := splitSelector(call.Args[1]); ok {
			pkgName, funcName = qualifier, name
		}
	}
	return pkgName, funcName
}
