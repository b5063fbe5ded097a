package instrument

import (
	"go/ast"
	"go/token"
	"go/types"
)

// packageInfo holds the results of analyzing a whole package. All files of the package share one
// packageInfo.
type packageInfo struct {
	typeInfo
	stateInfo

	functions    map[string][]function // functions and methods, keyed by unqualified name
	genericFuncs map[string]bool       // the names of the functions with type parameters
	channelNames map[string]bool       // the names of the variables and fields that are channels
	requestTypes map[string]bool       // the type names of the RPC handlers' arguments
	replyTypes   map[string]bool       // the type names of the RPC handlers' replies

	globalValues map[string]ast.Expr // the initializers of package-level constants and variables
	fixedGlobals map[string]bool     // package-level names that never change after init

	loggers      map[*ast.FuncDecl]bool // the functions that only log or assert
	resultUnused map[ast.Node]bool      // the calls whose results are discarded
	unguarded    map[ast.Node]bool      // the nodes of RPC handlers that never synchronize

	// Cached results of [function.effect], [function.writesThrough] and
	// [function.unconditionalWrites].
	effectCache              map[*ast.FuncDecl]effect
	writesThroughCache       map[ast.Expr]bool
	unconditionalWritesCache map[function]varSet
}

// analyzePackage analyzes the files of a package, and sets their packageInfo.
func analyzePackage(files []*file) {
	p := &packageInfo{
		functions:                map[string][]function{},
		genericFuncs:             map[string]bool{},
		channelNames:             findChannelNames(files),
		requestTypes:             map[string]bool{},
		replyTypes:               map[string]bool{},
		globalValues:             map[string]ast.Expr{},
		fixedGlobals:             map[string]bool{},
		loggers:                  map[*ast.FuncDecl]bool{},
		resultUnused:             map[ast.Node]bool{},
		unguarded:                map[ast.Node]bool{},
		effectCache:              map[*ast.FuncDecl]effect{},
		writesThroughCache:       map[ast.Expr]bool{},
		unconditionalWritesCache: map[function]varSet{},
	}
	var funcs []function
	for _, f := range files {
		f.packageInfo = p
		p.addGlobals(f)
		for _, fn := range f.declaredFunctions() {
			if fn.Type.TypeParams != nil {
				p.genericFuncs[fn.Name.Name] = true
			}
			if !isTestHarness(f.path) {
				funcs = append(funcs, fn)
				p.addFunction(fn)
			}
		}
	}
	p.typeInfo = checkTypes(files)
	p.findLoggers(funcs)
	p.findState(funcs)
	p.removeAssignedGlobals(funcs)
	p.findUnguarded(funcs)
}

// addFunction records a function, its call statements and, for an RPC handler, its message types.
func (p *packageInfo) addFunction(fn function) {
	p.functions[fn.Name.Name] = append(p.functions[fn.Name.Name], fn)
	for n := range ast.Preorder(fn.Body) {
		if s, ok := n.(*ast.ExprStmt); ok {
			p.resultUnused[s.X] = true
		}
	}
	if isHandler(fn.FuncDecl) {
		params := fn.Type.Params.List
		addTypeName(p.requestTypes, params[0].Type)
		addTypeName(p.replyTypes, params[len(params)-1].Type)
	}
}

// addTypeName adds the name of a type to a set, unless the type is unnamed or predeclared.
func addTypeName(set map[string]bool, typ ast.Expr) {
	if name := typeName(typ); name != "" && types.Universe.Lookup(name) == nil {
		set[name] = true
	}
}

// addGlobals records a file's package-level names and their initializers. It adds every name to
// p.fixedGlobals; removeAssignedGlobals later removes the names that change.
func (p *packageInfo) addGlobals(f *file) {
	for _, decl := range f.Decls {
		genDecl, ok := decl.(*ast.GenDecl)
		if !ok {
			continue
		}
		for name, value := range declaredIn(genDecl) {
			p.fixedGlobals[name] = true
			if genDecl.Tok != token.TYPE {
				p.globalValues[name] = value
			}
		}
	}
}

// removeAssignedGlobals removes from p.fixedGlobals the names that a function assigns to, or takes
// the address of. It ignores init functions and loggers.
func (p *packageInfo) removeAssignedGlobals(funcs []function) {
	for _, fn := range funcs {
		if fn.Name.Name == "init" || p.loggers[fn.FuncDecl] {
			continue
		}
		for n := range ast.Preorder(fn.Body) {
			for _, target := range targetsOf(n) {
				delete(p.fixedGlobals, rootName(target))
			}
			if operand := addressOperand(n); operand != nil {
				delete(p.fixedGlobals, rootName(operand))
			}
		}
	}
}
