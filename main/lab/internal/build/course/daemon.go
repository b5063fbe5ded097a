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

// Daemons reports whether the repository runs each server as a process, as the labs of 2026 do.
// Our tester runs them inside the test's process instead.
func (r *Repo) Daemons() bool {
	return declares(parse(sources(filepath.Join(r.dir, tester))), "InitDaemon")
}

// inProcess returns the edits that make code of 2026 run in one process: it renames the calls that
// start daemons, and adds missing Kill methods.
func (w *writer) inProcess(dir string, file *ast.File) (edits []edit.Edit) {
	if !w.repo.Daemons() {
		return nil
	}
	ast.Inspect(file, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.CallExpr:
			f, ok := n.Fun.(*ast.SelectorExpr)
			name := ""
			program := ast.Expr(nil)
			switch {
			case ok && f.Sel.Name == "MakeConfig" && len(n.Args) == 5:
				name, program = "MakeDaemons", n.Args[3]
			case ok && f.Sel.Name == "MakeGroupStart" && len(n.Args) == 4:
				name, program = "MakeDaemonsStart", n.Args[0]
			default:
				return true
			}
			if text, ok := program.(*ast.BasicLit); ok {
				name, _ := strconv.Unquote(text.Value)
				w.daemons[name] = true
			}
			edits = append(edits, edit.Replace(f.Sel.Pos(), len(f.Sel.Name), name))
		case *ast.TypeSpec:
			_, ok := n.Type.(*ast.StructType)
			if name := n.Name.Name; ok && (name == "Raft" || name == "KVServer") &&
				!declared(parse(w.sources(dir)))[name+".Kill"] {
				edits = append(edits, edit.Insert(file.FileEnd,
					fmt.Sprintf("\nfunc (*%s) Kill() {}\n", name)))
			}
		case *ast.CompositeLit: // only the TestClerk of 2026 has a third field
			t, ok := n.Type.(*ast.SelectorExpr)
			if ok && t.Sel.Name == "TestClerk" && len(n.Elts) == 3 && !w.own {
				end := n.Elts[1].End()
				edits = append(edits, edit.Replace(end, int(n.Elts[2].End()-end), ""))
			}
		}
		return true
	})
	return edits
}

// A program describes a daemon in the folder main, whose main function has a call such as
// tester.InitDaemon(os.Args[1:], raft.NewRfsrv).
type program struct {
	Name    string // such as raft1d
	Package string // the import path of its server
	Func    string // the function that starts the server
}

// programs lists the daemons that the copied tests start, and copies their servers.
func (w *writer) programs() (all []program, err error) {
	for _, name := range slices.Sorted(maps.Keys(w.daemons)) {
		source := filepath.Join(w.repo.dir, "main", name+".go")
		file, err := edit.Parse(token.NewFileSet(), source, nil)
		if err != nil {
			return nil, fmt.Errorf("the tests start a program %s: %w", name, err)
		}
		start := startOf(file)
		if start == nil {
			return nil, fmt.Errorf("%s does not call tester.InitDaemon", source)
		}
		for _, spec := range file.Imports {
			imported, _ := strconv.Unquote(spec.Path.Value)
			renamed, dir := w.imported(filepath.Dir(source), imported)
			if dir == "" || PackageName(dir) != start.X.(*ast.Ident).Name {
				continue
			}
			if _, err := w.copy(dir); err != nil {
				return nil, err
			}
			all = append(all, program{name, renamed, start.Sel.Name})
		}
	}
	return all, nil
}

// startOf returns the function that a program gives to InitDaemon, pkg.Func, or nil.
func startOf(file *ast.File) (start *ast.SelectorExpr) {
	ast.Inspect(file, func(n ast.Node) bool {
		if call, ok := n.(*ast.CallExpr); ok && len(call.Args) == 2 {
			if f, ok := call.Fun.(*ast.SelectorExpr); ok && f.Sel.Name == "InitDaemon" {
				if arg, ok := call.Args[1].(*ast.SelectorExpr); ok {
					if _, ok := arg.X.(*ast.Ident); ok {
						start = arg
					}
				}
			}
		}
		return true
	})
	return start
}
