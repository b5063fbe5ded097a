package instrument

import (
	"go/ast"
	"go/token"
	"go/types"
	"regexp"
	"slices"
	"strings"
)

// This file finds the code that only logs or asserts, which a report never quotes. It goes by what
// the code does, since people call their helpers anything.

// A function is a declared function or method with a body.
type function struct {
	*ast.FuncDecl
	file *file
}

// An effect says what a piece of code may do, apart from computing values.
type effect struct {
	logs bool // it prints
	acts bool // it changes state, communicates or waits
}

// A program has what is known about a whole package. Functions are known by their names alone.
type program struct {
	functions map[string][]function
	effects   map[*ast.FuncDecl]effect
	loggers   map[*ast.FuncDecl]bool
	switches  map[string]bool // constants, and variables that only initialization assigns to

	requests, replies map[string]bool // the types of the handlers' parameters

	variables
	forEffect map[ast.Node]bool // the calls whose results are not used
	changed   map[ast.Expr]bool // see [function.changes]
	written   map[function]keys // see [function.plainWrites]

	values    map[string]ast.Expr // of its constants and variables
	unguarded map[ast.Node]bool   // see unguarded.go
}

// analyze gives the files of a package their program. Their imports must be known.
func analyze(files []*file) {
	p := &program{functions: map[string][]function{}, effects: map[*ast.FuncDecl]effect{},
		loggers: map[*ast.FuncDecl]bool{}, switches: map[string]bool{},
		requests: map[string]bool{}, replies: map[string]bool{}, values: map[string]ast.Expr{},
		forEffect: map[ast.Node]bool{}, changed: map[ast.Expr]bool{}, written: map[function]keys{}}
	var all []function
	for _, f := range files {
		f.program = p
		for _, decl := range f.Decls {
			if fn, ok := decl.(*ast.FuncDecl); ok && fn.Body != nil && !isTester(f.path) {
				all = append(all, function{fn, f})
				p.functions[fn.Name.Name] = append(p.functions[fn.Name.Name], function{fn, f})
			}
		}
	}
	for _, fn := range all {
		p.loggers[fn.FuncDecl] = fn.isLogger()
		if isHandler(fn.FuncDecl) {
			params := fn.Type.Params.List
			for i, set := range []map[string]bool{p.requests, p.replies} {
				name := typeName(params[min(i, len(params)-1)].Type)
				set[name] = name != "" && types.Universe.Lookup(name) == nil
			}
		}
		for n := range ast.Preorder(fn.Body) {
			if s, ok := n.(*ast.ExprStmt); ok {
				p.forEffect[s.X] = true
			}
		}
	}
	p.findVariables(files, all)
	p.findFormatters(all)
	p.findSwitches(files, all)
	p.findUnguarded(all)
}

// effect returns what a call of the function may do.
func (fn function) effect() effect {
	e, known := fn.file.effects[fn.FuncDecl]
	if !known {
		fn.file.effects[fn.FuncDecl] = effect{acts: true} // for a recursive call
		e = fn.file.effectOf(fn.FuncDecl)
		if fn.hasLoggerForm() && e.logs && (printing.MatchString(fn.Name.Name) || fn.formats()) {
			e.acts = false // it only counts its lines, say, or opens its file
		}
		fn.file.effects[fn.FuncDecl] = e
	}
	return e
}

// isLogger reports whether the function is called only for what it prints or asserts.
func (fn function) isLogger() bool {
	e := fn.effect()
	return fn.hasLoggerForm() && !e.acts && (e.logs || fn.formats())
}

// hasLoggerForm reports whether the function has no results, or those of fmt.Printf.
func (fn function) hasLoggerForm() bool {
	r := fn.Type.Results
	return r == nil || (len(r.List) == 2 && typeName(r.List[0].Type) == "int" &&
		typeName(r.List[1].Type) == "error")
}

// formats reports whether the function's parameters end as those of fmt.Printf do.
func (fn function) formats() bool {
	params := fn.Type.Params.List
	if len(params) < 2 {
		return false
	}
	_, variadic := params[len(params)-1].Type.(*ast.Ellipsis)
	return variadic && typeName(params[len(params)-2].Type) == "string"
}

var (
	// printing matches the usual names of functions that log.
	printing = regexp.MustCompile(`(?i)^[a-z]?print|debug|assert|` +
		`^(d?log|trace|info|warn(ing)?)(f|ln)?$`)
	fatal = regexp.MustCompile(`^(panic|Panic|Fatal|Exit)(f|ln)?$`)
	verb  = regexp.MustCompile(`%[-+# \d.]*[vdsqtxT]`)
)

// effectOf returns what a function's body or a statement may do. A function that panics asserts
// something, whereas a statement that does so acts, as does one that jumps.
func (f *file) effectOf(root ast.Node) (e effect) {
	_, isFunc := root.(*ast.FuncDecl)
	locals := declaredIn(root)
	statements := map[ast.Node]bool{}
	assigns := func(x ast.Expr) {
		id, plain := x.(*ast.Ident)
		e.acts = e.acts || !((plain && (locals[id.Name] != nil || id.Name == "_")) ||
			isFresh(locals[rootName(x)]))
	}
	ast.Inspect(root, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.ExprStmt:
			statements[n.X] = true
		case *ast.DeferStmt:
			statements[n.Call] = true
		case *ast.AssignStmt:
			for _, x := range n.Lhs {
				assigns(x)
			}
		case *ast.IncDecStmt:
			assigns(n.X)
		case *ast.ReturnStmt, *ast.BranchStmt:
			e.acts = e.acts || !isFunc
		case *ast.GoStmt, *ast.SendStmt, *ast.SelectStmt:
			e.acts = true
		case *ast.UnaryExpr:
			e.acts = e.acts || n.Op == token.ARROW
		case *ast.CallExpr:
			c := f.effectOfCall(n, statements[n] && !isFresh(locals[rootName(n.Fun)]))
			if fatal.MatchString(lastName(n.Fun)) {
				c = effect{logs: true, acts: !isFunc}
			}
			e.logs = e.logs || c.logs
			e.acts = e.acts || c.acts
			return !c.logs || c.acts // what is printed is only computed
		}
		return true
	})
	return e
}

// effectOfCall returns what a call may do. forEffect says that its caller uses no result.
func (f *file) effectOfCall(call *ast.CallExpr, forEffect bool) (e effect) {
	name := lastName(call.Fun)
	pkg := ""
	if x, ok := call.Fun.(*ast.SelectorExpr); ok {
		pkg = f.packageOf(x.X)
	}
	if isLocking(name) {
		return e
	}
	if callees := f.callees(call); callees != nil {
		for _, fn := range callees {
			e.logs = e.logs || fn.effect().logs || fn.isLogger()
			e.acts = e.acts || fn.effect().acts
		}
		return e
	}
	hasFormat := slices.ContainsFunc(call.Args, func(x ast.Expr) bool {
		text, ok := x.(*ast.BasicLit)
		return ok && verb.MatchString(text.Value)
	})
	switch {
	case pkg == "fmt" && strings.HasPrefix(name, "Fprint"):
		// Another writer may be the file that the code is there to write.
		terminal := len(call.Args) > 0 &&
			strings.HasPrefix(types.ExprString(call.Args[0]), "os.Std")
		return effect{logs: true, acts: !terminal}
	case pkg == "log", pkg == "log/slog", pkg == "fmt" && strings.HasPrefix(name, "Print"),
		forEffect && pkg != "fmt" && (hasFormat || printing.MatchString(name)):
		return effect{logs: true}
	}
	_, operates := f.operation(call)
	operates = operates && !strings.Contains(name, "Load")
	return effect{acts: forEffect || operates || usesStorage(call)}
}

// storage matches the usual names of the methods that save state, or read it back.
var storage = regexp.MustCompile(`(?i)^(persist|save|snapshot$|(en|de)code|(un)?marshal|restore|` +
	`read(persist|snap|raft))`)

func usesStorage(call *ast.CallExpr) bool {
	return storage.MatchString(fieldName(call.Fun)) && fieldName(call.Fun) != "PersistBytes"
}

// callees returns the functions of the package that a call may be of.
func (f *file) callees(call *ast.CallExpr) (all []function) {
	x, method := call.Fun.(*ast.SelectorExpr)
	if method && f.packageOf(x.X) != "" {
		return nil
	}
	for _, fn := range f.functions[lastName(call.Fun)] {
		if (fn.Recv != nil) == method {
			all = append(all, fn)
		}
	}
	return all
}

// onlyLogs reports whether a statement does nothing but log.
func (f *file) onlyLogs(s ast.Stmt) bool { return f.effectOf(s) == effect{logs: true} }

// findFormatters adds to the loggers the functions that make a string which is only ever logged.
func (p *program) findFormatters(all []function) {
	used := map[string]bool{}
	for _, fn := range all {
		ast.Inspect(fn.Body, func(n ast.Node) bool {
			if s, ok := n.(*ast.ExprStmt); p.loggers[fn.FuncDecl] || ok && fn.file.onlyLogs(s) {
				return false
			}
			if id, ok := n.(*ast.Ident); ok {
				used[id.Name] = true
			}
			return true
		})
	}
	for _, fn := range all {
		if returnsOnly(fn.FuncDecl, "string") && !used[fn.Name.Name] && !fn.effect().acts {
			p.loggers[fn.FuncDecl] = true
		}
	}
}

// findSwitches finds the names of the package whose values don't change while the code runs.
func (p *program) findSwitches(files []*file, all []function) {
	for _, f := range files {
		for _, decl := range f.Decls {
			if values, ok := decl.(*ast.GenDecl); ok {
				for name, value := range declaredIn(values) {
					p.switches[name] = true
					if values.Tok != token.TYPE {
						p.values[name] = value
					}
				}
			}
		}
	}
	for _, fn := range all {
		if fn.Name.Name == "init" || p.loggers[fn.FuncDecl] {
			continue
		}
		for n := range ast.Preorder(fn.Body) {
			for _, x := range targetsOf(n) {
				delete(p.switches, rootName(x))
			}
			if address, ok := n.(*ast.UnaryExpr); ok && address.Op == token.AND {
				delete(p.switches, rootName(address.X))
			}
		}
	}
}

// stopping matches the names by which code asks whether its server was killed.
var stopping = regexp.MustCompile(`(?i)kill|\b(is)?dead\b`)

// isRoutine reports whether a condition decides nothing of interest: it is constant, tests a
// switch such as Debug, asks whether the server was killed, or skips the server among its peers.
func (f *file) isRoutine(cond ast.Expr) bool {
	switch x := ast.Unparen(cond).(type) {
	case *ast.BasicLit:
		return true
	case *ast.Ident:
		return (f.locals[x.Name] == nil && (f.switches[x.Name] || x.Name == "true" ||
			x.Name == "false" || x.Name == "nil")) || stopping.MatchString(x.Name)
	case *ast.StarExpr:
		return f.isRoutine(x.X)
	case *ast.UnaryExpr:
		return f.isRoutine(x.X)
	case *ast.BinaryExpr:
		last := types.ExprString(x.Y)
		_, plain := x.X.(*ast.Ident)
		return (x.Op == token.LAND && last == "false") || x.Op == token.LOR && last == "true" ||
			((x.Op == token.EQL || x.Op == token.NEQ) && plain && fieldName(x.Y) == "me") ||
			(f.isRoutine(x.X) && f.isRoutine(x.Y))
	case *ast.SelectorExpr:
		if f.packageOf(x.X) != "" { // a constant or a switch of another package
			return true
		}
	}
	text := types.ExprString(cond)
	return stopping.MatchString(text) || strings.HasPrefix(text, "os.Getenv(") ||
		strings.Contains(strings.ToLower(text), "debug")
}
