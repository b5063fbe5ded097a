package course

import (
	"cmp"
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"6.824/main/lab/internal/build/edit"
)

// This file rewrites the packages of a MapReduce, so that several simulated processes can run in
// one real process: see package mr/mrtest/standin/process. Line numbers stay the same.
//
//	x, a package-level variable     (*labprocess.Var(&x))
//	var x = f(), func init()        also functions that each process calls as it starts
//	go f(y), time.AfterFunc(d, f)   labprocess.Go(f) in place of f
//	time.Sleep                      labprocess.Sleep
//	gob.Register(x)                 labprocess.Registered(x) in place of x
//
// The servers of 2026 get only the first two of these: see servers.go.

// startFile is the generated file that registers a package's initializers for each new process.
const startFile = "lab_start.go"

// standInVariables are the variables of the standard library that each process needs a copy of.
var standInVariables = []string{"net/http.DefaultServeMux", "net/rpc.DefaultServer", "os.Stderr",
	"os.Stdout"}

// A rewritten is a package that has been rewritten to run as simulated processes.
type rewritten struct {
	types *types.Package
	texts map[string][]byte // by the paths of the originals
	start []string          // the functions that initialize it, in their order

	variables []string // its package-level ones, for servers of 2026
}

// read returns the text of a file of the repository, rewritten if it is to run as processes in
// the simulator.
func (w *writer) read(name string) ([]byte, error) {
	if !w.rewrites(filepath.Dir(name)) {
		return readText(name)
	}
	p, err := w.rewrite(filepath.Dir(name))
	if err != nil {
		return nil, err
	}
	return p.texts[name], nil
}

func (w *writer) simulatesProcesses() bool { return w.lab.name == "mr" && !w.real() }

func (w *writer) rewrites(dir string) bool {
	return w.simulatesProcesses() || w.simulatesServers(dir)
}

// processPackage returns the path of the package that rewritten code calls.
func (w *writer) processPackage() string {
	if w.simulatesProcesses() {
		return w.kit.Path + standIns + "process"
	}
	return w.kit.Path + "/labrpc/labtest/stall"
}

// rewrite rewrites a package, and those of the repository that it imports.
func (w *writer) rewrite(dir string) (*rewritten, error) {
	if p, ok := w.rewritten[dir]; ok {
		return p, nil
	}
	p := &rewritten{texts: map[string][]byte{}}
	w.rewritten[dir] = p
	for _, name := range w.sources(dir) {
		text, err := readText(name)
		if err != nil {
			return nil, err
		}
		p.texts[name] = text
	}
	if w.simulatesProcesses() {
		withoutTester(p.texts)
	}
	r := &rewriter{fset: token.NewFileSet(), onlyVariables: w.perServer, info: types.Info{
		Defs: map[*ast.Ident]types.Object{}, Uses: map[*ast.Ident]types.Object{}}}
	var files []*ast.File
	for _, name := range slices.Sorted(maps.Keys(p.texts)) {
		file, err := edit.Parse(r.fset, name, p.texts[name])
		if err != nil {
			return nil, w.syntaxError(err)
		}
		files = append(files, file)
	}
	if r.onlyVariables {
		p.variables = variablesIn(files)
	} else if err := w.checkReach(dir, r.fset, files); err != nil {
		return nil, err
	}
	// Only the scopes of names matter here. The compiler reports what else is wrong.
	imports := &importer{writer: w, dir: dir}
	checker := types.Config{Importer: imports, Error: func(error) {}}
	p.types, _ = checker.Check(dir, r.fset, files, &r.info)
	if imports.err != nil {
		return nil, imports.err
	}
	r.pkg = p.types
	r.imported = r.onlyVariables || dir != w.repo.Dir(w.lab.name)
	for i := range r.info.InitOrder {
		p.start = append(p.start, fmt.Sprint("labVariable", i))
	}
	for _, file := range files {
		name := r.fset.File(file.FileStart).Name()
		p.texts[name] = r.rewrite(file, p.texts[name], w.processPackage())
	}
	p.start = append(p.start, r.inits...)
	return p, nil
}

// writeStart writes the [startFile] of a package's copy, if it needs one.
func (w *writer) writeStart(dir, to string) error {
	p := w.rewritten[dir]
	if p == nil || len(p.start)+len(p.variables) == 0 {
		return os.RemoveAll(filepath.Join(to, startFile)) // another lab may have needed one
	}
	call := "OnStart(" + strings.Join(p.start, ", ") + ")"
	if w.perServer {
		call = perServerCall(w.rel(dir), p)
	}
	return os.WriteFile(filepath.Join(to, startFile), fmt.Appendf(nil,
		"package %s\n\nimport labprocess %q\n\nfunc init() { labprocess.%s }\n",
		p.types.Name(), w.processPackage(), call), 0o644)
}

// An importer gives the type checker the packages of the repository, and empty ones for the rest.
type importer struct {
	*writer
	dir string
	err error // the first error in one of the repository's packages
}

func (im *importer) Import(name string) (*types.Package, error) {
	if _, dir := im.imported(im.dir, name); dir != "" && im.rewrites(dir) {
		p, err := im.rewrite(dir)
		im.err = cmp.Or(im.err, err)
		if err == nil && p.types != nil {
			return p.types, nil
		}
	}
	empty := types.NewPackage(name, likelyName(name))
	empty.MarkComplete()
	return empty, nil
}

// A rewriter rewrites the files of one package.
type rewriter struct {
	fset  *token.FileSet
	info  types.Info
	pkg   *types.Package
	inits []string // the new names of its init functions
	// imported says that another package of the repository imports this one. Go initializes the
	// importer's variables once, outside any simulated process, and they may rely on this
	// package's init functions.
	imported bool

	onlyVariables bool // all else stays as it is

	edits []edit.Edit // for the current file
	tail  string      // text to append to the current file
}

// rewrite returns the new text of a file.
func (r *rewriter) rewrite(file *ast.File, text []byte, processPackage string) []byte {
	r.edits = []edit.Edit{
		edit.Insert(file.Name.End(), fmt.Sprintf("; import labprocess %q", processPackage))}
	r.tail = "\nvar _ = labprocess.Var[int]\n"
	for _, decl := range file.Decls {
		ast.Inspect(decl, r.visit)
	}
	between := func(from, to token.Pos) []byte {
		return edit.Between(r.edits, file, text, from,
			to)
	}
	// The declaration keeps its initializer, which may determine the variable's type.
	for i, initializer := range r.info.InitOrder {
		value := initializer.Rhs
		if value.Pos() < file.FileStart || value.Pos() > file.FileEnd {
			continue
		}
		var left []string
		for _, v := range initializer.Lhs {
			left = append(left, "*labprocess.Var(&"+v.Name()+")")
			if v.Name() == "_" {
				left[len(left)-1] = "_"
			}
		}
		assignment := strings.Join(left, ", ") + " = " + string(between(value.Pos(), value.End()))
		if assignment == "_ = nil" { // which needs the type of its declaration
			assignment = ""
		}
		at := r.fset.Position(value.Pos())
		r.tail += fmt.Sprintf("//line %s:%d:1\nfunc labVariable%d() { %s }\n", at.Filename,
			at.Line, i, assignment)
	}
	return append(between(file.FileStart, file.FileEnd), r.tail...)
}

// wrap inserts text before and after a node. after is always closing parentheses, so the order of
// several at one position does not matter.
func (r *rewriter) wrap(x ast.Node, before, after string) {
	r.edits = append(r.edits, edit.Insert(x.Pos(), before), edit.Insert(x.End(), after))
}

// visit adds the edits of a node.
func (r *rewriter) visit(n ast.Node) bool {
	switch n := n.(type) {
	case *ast.FuncDecl:
		if n.Recv == nil && n.Name.Name == "init" {
			name := fmt.Sprint("labInit", len(r.inits))
			r.inits, r.edits = append(r.inits, name), append(r.edits, edit.Replace(n.Name.Pos(), 4,
				name))
			if r.imported {
				r.tail += fmt.Sprintf("func init() { %s() }\n", name)
			}
		}
	case *ast.GenDecl: // the length of an array variable is a constant, which must stay one
		return n.Tok != token.CONST
	case *ast.ArrayType:
		return false
	case *ast.GoStmt:
		if !r.onlyVariables && r.isValue(n.Call.Fun) {
			r.wrap(n.Call.Fun, "labprocess.Go(", ")")
		}
	case *ast.CallExpr:
		if r.onlyVariables {
			break
		}
		if f := r.started(n); f != nil && r.isValue(f) {
			r.wrap(f, "labprocess.Go(", ")")
		} else if r.registers(n) {
			r.wrap(n.Args[len(n.Args)-1], "labprocess.Registered(", ")")
		}
	case *ast.KeyValueExpr: // a key that the checker has not resolved is a field of a foreign type
		if key, ok := n.Key.(*ast.Ident); ok && r.info.Uses[key] == nil {
			ast.Inspect(n.Value, r.visit)
			return false
		}
	case *ast.SelectorExpr:
		r.selector(n)
		return false
	case *ast.Ident:
		if isGlobal(r.meaning(n)) {
			r.wrap(n, "(*labprocess.Var(&", "))")
		}
	}
	return true
}

// started returns the function that a call runs on a new goroutine, or nil. It knows
// time.AfterFunc, and the method Go of a WaitGroup or an errgroup.
func (r *rewriter) started(call *ast.CallExpr) ast.Expr {
	f, ok := call.Fun.(*ast.SelectorExpr)
	switch {
	case !ok || r.info.Uses[f.Sel] != nil: // the repository declares it
	case f.Sel.Name == "AfterFunc" && len(call.Args) == 2:
		return call.Args[1]
	case f.Sel.Name == "Go" && len(call.Args) == 1:
		return call.Args[0]
	}
	return nil
}

// registers reports whether a call registers its last argument with gob.
func (r *rewriter) registers(call *ast.CallExpr) bool {
	f, ok := call.Fun.(*ast.SelectorExpr)
	if !ok || !strings.HasPrefix(f.Sel.Name, "Register") || len(call.Args) == 0 {
		return false
	}
	pkg := r.packageOf(f)
	return pkg != nil && (pkg.Path() == "encoding/gob" || pkg.Name() == "labgob")
}

func (r *rewriter) selector(x *ast.SelectorExpr) {
	switch pkg := r.packageOf(x); {
	case pkg == nil:
		ast.Inspect(x.X, r.visit)
	case isGlobal(pkg.Scope().Lookup(x.Sel.Name)):
		r.wrap(x, "(*labprocess.Var(&", "))")
	case r.onlyVariables:
	case pkg.Path() == "time" && x.Sel.Name == "Sleep":
		name := x.X.(*ast.Ident).Name
		r.edits = append(r.edits, edit.Replace(x.Pos(), len(name), "labprocess"))
		r.tail += fmt.Sprintf("var _ %s.Duration\n", name) // the file may have no other use for it
	case slices.Contains(standInVariables, pkg.Path()+"."+x.Sel.Name):
		r.wrap(x, "(*labprocess.Var(&", "))")
	}
}

// meaning returns what a name refers to, nil if it declares something or is unknown. The checker
// skips some names within expressions whose types it does not know.
func (r *rewriter) meaning(id *ast.Ident) types.Object {
	if used := r.info.Uses[id]; used != nil {
		return used
	}
	scope := r.pkg.Scope().Innermost(id.Pos())
	if _, declares := r.info.Defs[id]; declares || scope == nil {
		return nil
	}
	_, found := scope.LookupParent(id.Name, id.Pos())
	return found
}

// packageOf returns the package that qualifies a name, nil if none does.
func (r *rewriter) packageOf(x *ast.SelectorExpr) *types.Package {
	if id, ok := x.X.(*ast.Ident); ok {
		if pkg, ok := r.meaning(id).(*types.PkgName); ok {
			return pkg.Imported()
		}
	}
	return nil
}

// isValue reports whether fn can be passed as a value. A built-in function can't, nor can a
// generic one whose type arguments are inferred. Their goroutines are not wrapped, so a panic in
// one ends the whole test.
func (r *rewriter) isValue(fn ast.Expr) bool {
	given := 0 // type arguments
	switch x := ast.Unparen(fn).(type) {
	case *ast.IndexExpr:
		fn, given = x.X, 1
	case *ast.IndexListExpr:
		fn = x.X
		given = len(x.Indices)
	}
	var meant types.Object
	switch x := ast.Unparen(fn).(type) {
	case *ast.Ident:
		meant = r.meaning(x)
	case *ast.SelectorExpr:
		if pkg := r.packageOf(x); pkg != nil {
			if slices.Contains([]string{"maps", "slices"}, pkg.Path()) {
				return false
			}
			meant = pkg.Scope().Lookup(x.Sel.Name)
		}
	}
	switch f := meant.(type) {
	case *types.Builtin:
		return false
	case *types.Func:
		return f.Signature().TypeParams().Len() == given
	}
	return true
}

func isGlobal(o types.Object) bool {
	v, ok := o.(*types.Var)
	return ok && v.Pkg() != nil && v.Parent() == v.Pkg().Scope()
}
