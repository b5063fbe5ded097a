package course

import (
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"slices"
	"strings"

	"6.824/main/lab/internal/build/edit"
)

// A processRewriter rewrites the files of one package, so that several simulated processes can run
// the package within one real process. It preserves line numbers. For the functions of labprocess,
// see package mr/mrtest/standin/process.
//
// These edits give each process its own package-level variables:
//
//	a use of the variable x   becomes (*labprocess.Var(&x))
//	var x = f()               also gets a function that assigns f() to the process's x
//	func init()               is renamed, so that each process can call it
//
// Unless variablesOnly is set, it also makes these edits:
//
//	go f(y)                   becomes go labprocess.Go(f)(y)
//	time.AfterFunc(d, f)      becomes time.AfterFunc(d, labprocess.Go(f))
//	time.Sleep(d)             becomes labprocess.Sleep(d)
//	gob.Register(x)           becomes gob.Register(labprocess.Registered(x))
type processRewriter struct {
	names          nameResolver
	runtimePackage string // the import path of labprocess
	variablesOnly  bool   // whether to make only the first group of edits

	// keepStartupInit makes the package's init functions also run when the real process starts.
	// That is necessary if another package imports this package, because Go then evaluates the
	// importer's variable initializers, which may depend on those functions.
	keepStartupInit bool

	renamedInits []string // the new names of the package's init functions

	edits   []edit.Edit // the edits for the current file
	trailer string      // declarations to append to the current file
}

// perProcessStdVariables are the variables of the standard library that must be separate for each
// process.
var perProcessStdVariables = []string{
	"net/http.DefaultServeMux", "net/rpc.DefaultServer", "os.Stderr", "os.Stdout",
}

// rewriteFile returns the new text of file, whose current text is src.
func (r *processRewriter) rewriteFile(fset *token.FileSet, file *ast.File, src []byte) []byte {
	r.edits = []edit.Edit{addImport(file, "labprocess", r.runtimePackage)}
	r.trailer = "\nvar _ = labprocess.Var[int]\n" // avoids an unused import
	for _, decl := range file.Decls {
		ast.Inspect(decl, r.visit)
	}

	// Copy each variable initializer into a function. The declaration keeps its initializer too,
	// because the variable's type may be inferred from it.
	for i, initializer := range r.names.info.InitOrder {
		value := initializer.Rhs
		if value.Pos() < file.FileStart || value.Pos() > file.FileEnd {
			continue // declared in another file
		}
		valueText := edit.ApplyRange(r.edits, file, src, value.Pos(), value.End())
		assignment := perProcessAssignment(initializer.Lhs, string(valueText))
		position := fset.Position(value.Pos())
		r.trailer += fmt.Sprintf("//line %s:%d:1\n", position.Filename, position.Line)
		r.trailer += fmt.Sprintf("func %s() { %s }\n", initializerFuncName(i), assignment)
	}
	return append(edit.Apply(r.edits, file, src), r.trailer...)
}

// initFuncs returns the functions that initialize the package, in the order in which Go would run
// them. Call it after all files have been rewritten.
func (r *processRewriter) initFuncs() []string {
	var funcs []string
	for i := range r.names.info.InitOrder {
		funcs = append(funcs, initializerFuncName(i))
	}
	return append(funcs, r.renamedInits...)
}

func initializerFuncName(index int) string { return fmt.Sprint("labVariable", index) }

// perProcessAssignment returns a statement that assigns the expression value to the current
// process's copies of variables.
func perProcessAssignment(variables []*types.Var, value string) string {
	var targets []string
	for _, variable := range variables {
		if variable.Name() == "_" {
			targets = append(targets, "_")
		} else {
			targets = append(targets, "*labprocess.Var(&"+variable.Name()+")")
		}
	}
	assignment := strings.Join(targets, ", ") + " = " + value
	if assignment == "_ = nil" {
		return "" // "var _ T = nil" is valid Go, but "_ = nil" is not
	}
	return assignment
}

// visit is the callback for [ast.Inspect] that collects the edits.
func (r *processRewriter) visit(node ast.Node) bool {
	switch node := node.(type) {
	case *ast.FuncDecl:
		if qualifiedName(node) == "init" {
			r.renameInit(node)
		}
	case *ast.GenDecl:
		// A constant expression may contain len(x) for an array x, and must remain constant.
		return node.Tok != token.CONST
	case *ast.ArrayType:
		return false // the length is a constant expression, too
	case *ast.GoStmt:
		r.rewriteGoroutine(node.Call.Fun)
	case *ast.CallExpr:
		r.rewriteCall(node)
	case *ast.KeyValueExpr:
		// An unresolved key is a field of an imported struct, even if a variable has its name.
		if key, ok := node.Key.(*ast.Ident); ok && !r.names.isResolved(key) {
			ast.Inspect(node.Value, r.visit)
			return false
		}
	case *ast.SelectorExpr:
		r.rewriteSelector(node)
		return false
	case *ast.Ident:
		if isGlobalVariable(r.names.objectOf(node)) {
			r.wrapVariable(node)
		}
	}
	return true
}

// renameInit gives an init function a name by which it can be called.
func (r *processRewriter) renameInit(fn *ast.FuncDecl) {
	name := fmt.Sprint("labInit", len(r.renamedInits))
	r.renamedInits = append(r.renamedInits, name)
	r.edits = append(r.edits, replaceNode(fn.Name, name))
	if r.keepStartupInit {
		r.trailer += fmt.Sprintf("func init() { %s() }\n", name)
	}
}

// rewriteGoroutine wraps fn, the function of a new goroutine, in labprocess.Go. A function that
// can't be passed as a value stays unwrapped, so a panic in it ends the whole test instead of one
// process.
func (r *processRewriter) rewriteGoroutine(fn ast.Expr) {
	if !r.variablesOnly && r.names.isFuncValue(fn) {
		r.wrap(fn, "labprocess.Go(", ")")
	}
}

// rewriteCall handles the library calls that start a goroutine or register a type with gob.
func (r *processRewriter) rewriteCall(call *ast.CallExpr) {
	callee, ok := call.Fun.(*ast.SelectorExpr)
	if r.variablesOnly || !ok || len(call.Args) == 0 {
		return
	}
	lastArg := call.Args[len(call.Args)-1]
	switch {
	case r.startsGoroutine(callee, len(call.Args)):
		r.rewriteGoroutine(lastArg)
	case r.isGobRegister(callee):
		r.wrap(lastArg, "labprocess.Registered(", ")")
	}
}

// startsGoroutine reports whether callee looks like time.AfterFunc, or like the method Go of a
// sync.WaitGroup or an errgroup.Group.
func (r *processRewriter) startsGoroutine(callee *ast.SelectorExpr, argCount int) bool {
	if r.names.isResolved(callee.Sel) {
		return false // the student's own function, whose body is rewritten instead
	}
	isAfterFunc := callee.Sel.Name == "AfterFunc" && argCount == 2
	isGroupGo := callee.Sel.Name == "Go" && argCount == 1
	return isAfterFunc || isGroupGo
}

// isGobRegister reports whether callee is Register or RegisterName of package gob or labgob.
func (r *processRewriter) isGobRegister(callee *ast.SelectorExpr) bool {
	pkg := r.names.packageOf(callee)
	if pkg == nil || !strings.HasPrefix(callee.Sel.Name, "Register") {
		return false
	}
	return pkg.Path() == "encoding/gob" || pkg.Name() == "labgob"
}

// rewriteSelector rewrites an expression x.name that refers to another package's variable or to
// time.Sleep. If x is not a package, it visits x instead.
func (r *processRewriter) rewriteSelector(selector *ast.SelectorExpr) {
	pkg := r.names.packageOf(selector)
	if pkg == nil {
		ast.Inspect(selector.X, r.visit)
		return
	}
	if isGlobalVariable(pkg.Scope().Lookup(selector.Sel.Name)) {
		r.wrapVariable(selector)
		return
	}
	if r.variablesOnly {
		return
	}

	fullName := pkg.Path() + "." + selector.Sel.Name
	switch {
	case fullName == "time.Sleep":
		r.edits = append(r.edits, replaceNode(selector.X, "labprocess"))
		// Keep the import of package time in use.
		r.trailer += fmt.Sprintf("var _ %s.Duration\n", types.ExprString(selector.X))
	case slices.Contains(perProcessStdVariables, fullName):
		r.wrapVariable(selector)
	}
}

func (r *processRewriter) wrapVariable(variable ast.Expr) {
	r.wrap(variable, "(*labprocess.Var(&", "))")
}

// wrap surrounds expr with prefix and suffix. Every suffix consists of closing parentheses, so the
// order of several suffixes at one position does not matter.
func (r *processRewriter) wrap(expr ast.Expr, prefix, suffix string) {
	r.edits = append(r.edits, edit.Insert(expr.Pos(), prefix), edit.Insert(expr.End(), suffix))
}
