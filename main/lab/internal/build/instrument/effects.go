package instrument

import (
	"go/ast"
	"regexp"
	"slices"
	"strings"
)

// An effect says what a piece of code may do apart from computing values.
type effect struct {
	logs          bool // whether it may print or assert
	hasSideEffect bool // whether it may change state, communicate or block; logging does not count
}

// merge adds the effects of other to e.
func (e *effect) merge(other effect) {
	e.logs = e.logs || other.logs
	e.hasSideEffect = e.hasSideEffect || other.hasSideEffect
}

var (
	// fatalNames matches the functions that end the program, such as panic and Fatalf.
	fatalNames = regexp.MustCompile(`^(panic|Panic|Fatal|Exit)(f|ln)?$`)
	// storageNames matches the usual names of the methods that save state or read it back.
	storageNames = regexp.MustCompile(
		`(?i)^(persist|save|snapshot$|(en|de)code|(un)?marshal|restore|read(persist|snap|raft))`)
)

func isFatalCall(call *ast.CallExpr) bool { return fatalNames.MatchString(lastName(call.Fun)) }

func isStorageCall(call *ast.CallExpr) bool {
	name := fieldName(call.Fun)
	return storageNames.MatchString(name) && name != "PersistBytes" // PersistBytes returns a size
}

// effect returns what a call of the function may do.
func (fn function) effect() effect {
	cache := fn.file.effectCache
	if e, ok := cache[fn.FuncDecl]; ok {
		return e
	}
	cache[fn.FuncDecl] = effect{hasSideEffect: true} // the assumption for a recursive call
	e := fn.file.effectOf(fn.FuncDecl)
	if e.logs && fn.looksLikeLogger() {
		e.hasSideEffect = false // a logger may count its lines, or open its file
	}
	cache[fn.FuncDecl] = e
	return e
}

// effectOf returns what a function declaration or a statement may do. For a statement, a jump or a
// panic is a side effect. For a whole function, a panic is treated as a failed assertion, which
// counts as logging.
func (f *file) effectOf(root ast.Node) effect {
	isStatement := !is[*ast.FuncDecl](root)
	locals := declaredIn(root)
	isNonLocal := func(target ast.Expr) bool { return !isLocalTarget(target, locals) }
	resultUnused := map[ast.Node]bool{}

	var total effect
	ast.Inspect(root, func(n ast.Node) bool {
		var e effect
		switch n := n.(type) {
		case *ast.ExprStmt:
			resultUnused[n.X] = true
		case *ast.DeferStmt:
			resultUnused[n.Call] = true
		case *ast.AssignStmt, *ast.IncDecStmt:
			e.hasSideEffect = slices.ContainsFunc(targetsOf(n), isNonLocal)
		case *ast.ReturnStmt, *ast.BranchStmt:
			e.hasSideEffect = isStatement
		case *ast.GoStmt, *ast.SendStmt, *ast.SelectStmt:
			e.hasSideEffect = true
		case *ast.UnaryExpr:
			e.hasSideEffect = isReceive(n)
		case *ast.CallExpr:
			// A method call on a newly allocated local value, such as a buffer, has no effect
			// outside root.
			hasLocalReceiver := isAllocation(locals[rootName(n.Fun)])
			e = f.effectOfCall(n, resultUnused[n] && !hasLocalReceiver)
			if isFatalCall(n) {
				e = effect{logs: true, hasSideEffect: isStatement}
			}
		}
		total.merge(e)
		onlyLogs := e == effect{logs: true}
		return !onlyLogs // skip the arguments of a logging call
	})
	return total
}

// isLocalTarget reports whether an assignment to target changes only one of the local variables,
// or newly allocated memory that such a variable refers to. locals maps the variables' names to
// their initial values.
func isLocalTarget(target ast.Expr, locals map[string]ast.Expr) bool {
	if id, ok := target.(*ast.Ident); ok {
		return id.Name == "_" || locals[id.Name] != nil
	}
	return isAllocation(locals[rootName(target)])
}

// effectOfCall returns what a call may do. Taking or releasing a lock does not count as an effect.
// An unknown function whose result is unused is assumed to have a side effect, unless it seems to
// log.
func (f *file) effectOfCall(call *ast.CallExpr, resultUnused bool) effect {
	name := lastName(call.Fun)
	if isLockMethod(name) {
		return effect{}
	}
	if callees := f.possibleCallees(call); callees != nil {
		var e effect
		for _, fn := range callees {
			e.merge(fn.effect())
			e.merge(effect{logs: fn.isLogger()})
		}
		return e
	}
	if e := f.loggingEffect(call, resultUnused); e.logs {
		return e
	}
	_, synchronizes := f.syncOpOf(call)
	communicates := synchronizes && !strings.Contains(name, "Load")
	return effect{hasSideEffect: resultUnused || communicates || isStorageCall(call)}
}

// callHasSideEffect reports whether a call within the package may have a side effect.
func (f *file) callHasSideEffect(call *ast.CallExpr) bool {
	return f.effectOfCall(call, f.resultUnused[call]).hasSideEffect
}
