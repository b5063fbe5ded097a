package instrument

import (
	"go/ast"
	"go/types"
	"regexp"
)

// A function is a declared function or method that has a body.
type function struct {
	*ast.FuncDecl
	file *file
}

// declaredFunctions returns the file's functions, in the order of the source.
func (f *file) declaredFunctions() []function {
	var funcs []function
	for _, decl := range f.Decls {
		if fn, ok := decl.(*ast.FuncDecl); ok && fn.Body != nil {
			funcs = append(funcs, function{FuncDecl: fn, file: f})
		}
	}
	return funcs
}

// possibleCallees returns the package's functions that a call may invoke, judging by name alone.
func (f *file) possibleCallees(call *ast.CallExpr) []function {
	selector, callsMethod := call.Fun.(*ast.SelectorExpr)
	if callsMethod && f.packageOf(selector.X) != "" {
		return nil
	}
	var callees []function
	for _, fn := range f.functions[lastName(call.Fun)] {
		isMethod := fn.Recv != nil
		if isMethod == callsMethod {
			callees = append(callees, fn)
		}
	}
	return callees
}

// staticCallee returns the package's function to which the type checker has resolved a call.
func (f *file) staticCallee(call *ast.CallExpr) (function, bool) {
	used := f.info.Uses[lastIdent(call.Fun)]
	for _, fn := range f.possibleCallees(call) {
		if used != nil && used.Pos() == fn.Name.Pos() {
			return fn, true
		}
	}
	return function{}, false
}

// isHandler reports whether fn has the form of an RPC handler: func (T) Name(args A, reply *R).
func isHandler(fn *ast.FuncDecl) bool {
	isExportedMethod := fn.Recv != nil && fn.Name.IsExported()
	params := fn.Type.Params
	if !isExportedMethod || fn.Type.Results != nil || params.NumFields() != 2 {
		return false
	}
	return is[*ast.StarExpr](params.List[len(params.List)-1].Type)
}

// isExempt reports whether a function must not be instrumented.
func isExempt(fn *ast.FuncDecl) bool {
	switch receiverTypeName(fn) {
	case "Persister", "config": // the course's disk and test harness
		return true
	}
	name := fn.Name.Name
	// Tracing calls these methods through package fmt. If they were instrumented, enabling tracing
	// would change the behavior of a run.
	isFormatter := name == "String" || name == "Error"
	// The call of a wrapper such as rf.lock() is instrumented instead, which is more informative.
	isLockWrapper := fn.Recv != nil && fn.Type.Results == nil && isLockMethod(name)
	return isFormatter || isLockWrapper
}

// killNames matches names such as killed and isDead, which indicate whether a server was killed.
var killNames = regexp.MustCompile(`(?i)kill|\b(is)?dead\b`)

// isKillRelated reports whether fn is Kill, or a predicate such as killed.
func isKillRelated(fn *ast.FuncDecl) bool {
	if fn.Name.Name == "Kill" {
		return true
	}
	return returnsOnly(fn, "bool") && killNames.MatchString(fn.Name.Name)
}

// isHelper reports whether fn is a short function that returns a value and has no side effects,
// such as lastLogIndex. Failure reports give the lines of such functions a low priority. body is
// analyzed in place of fn.Body, and logging statements don't count towards its length.
func (fn function) isHelper(body *ast.BlockStmt) bool {
	const maxStatements = 6
	statementCount := 0
	usesLock := false
	ast.Inspect(body, func(n ast.Node) bool {
		if call, ok := n.(*ast.CallExpr); ok && isLockMethod(lastName(call.Fun)) {
			usesLock = true
		}
		if s, ok := n.(ast.Stmt); ok && !is[*ast.BlockStmt](s) {
			if fn.file.onlyLogs(s) {
				return false
			}
			statementCount++
		}
		return true
	})
	isEntryPoint := usesLock && fn.Name.IsExported() // such as Raft's GetState
	if fn.Type.Results == nil || statementCount > maxStatements || isEntryPoint {
		return false
	}
	variant := *fn.FuncDecl
	variant.Body = body
	return !fn.file.effectOf(&variant).hasSideEffect
}

// receiverTypeName returns the name of a method's receiver type, or "" for a function.
func receiverTypeName(fn *ast.FuncDecl) string {
	if fn.Recv.NumFields() == 0 {
		return ""
	}
	for n := range ast.Preorder(fn.Recv.List[0].Type) {
		if id, ok := n.(*ast.Ident); ok {
			return id.Name
		}
	}
	return ""
}

// returnsOnly reports whether a function has exactly one result, of the named type.
func returnsOnly(fn *ast.FuncDecl, typeName string) bool {
	results := fn.Type.Results
	return results.NumFields() == 1 && types.ExprString(results.List[0].Type) == typeName
}

// parameters returns the identifiers that parameter lists declare, with _ for an unnamed parameter.
// A list may be nil.
func parameters(lists ...*ast.FieldList) []ast.Expr {
	var params []ast.Expr
	for _, list := range lists {
		if list == nil {
			continue
		}
		for _, field := range list.List {
			if field.Names == nil {
				params = append(params, ast.NewIdent("_"))
			}
			for _, name := range field.Names {
				params = append(params, name)
			}
		}
	}
	return params
}
