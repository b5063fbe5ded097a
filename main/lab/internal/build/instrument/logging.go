package instrument

import (
	"go/ast"
	"go/types"
	"regexp"
	"slices"
	"strings"
)

// This file recognizes code that only logs or asserts, which a failure report never quotes. It
// relies mostly on the code's effects, since logging helpers can have any name.

var (
	// loggerNames matches the usual names of functions that log, such as DPrintf and Infof.
	loggerNames = regexp.MustCompile(`(?i)^[a-z]?print|debug|assert|` +
		`^(d?log|trace|info|warn(ing)?)(f|ln)?$`)
	// formatVerb matches a verb of package fmt, such as %+v.
	formatVerb = regexp.MustCompile(`%[-+# \d.]*[vdsqtxT]`)
)

// findLoggers fills p.loggers with the functions that only log, and those that build a string which
// is only ever logged.
func (p *packageInfo) findLoggers(funcs []function) {
	for _, fn := range funcs {
		p.loggers[fn.FuncDecl] = fn.isLogger()
	}
	used := p.namesUsedOutsideLogging(funcs)
	for _, fn := range funcs {
		buildsString := returnsOnly(fn.FuncDecl, "string") && !fn.effect().hasSideEffect
		if buildsString && !used[fn.Name.Name] {
			p.loggers[fn.FuncDecl] = true
		}
	}
}

// namesUsedOutsideLogging returns the identifiers that occur outside of loggers and their calls.
func (p *packageInfo) namesUsedOutsideLogging(funcs []function) map[string]bool {
	used := map[string]bool{}
	for _, fn := range funcs {
		if p.loggers[fn.FuncDecl] {
			continue
		}
		ast.Inspect(fn.Body, func(n ast.Node) bool {
			switch n := n.(type) {
			case *ast.ExprStmt:
				return !fn.file.onlyLogs(n)
			case *ast.Ident:
				used[n.Name] = true
			}
			return true
		})
	}
	return used
}

// onlyLogs reports whether a statement logs, and has no other effect.
func (f *file) onlyLogs(s ast.Stmt) bool { return f.effectOf(s) == effect{logs: true} }

// isLogger reports whether the function is called only for what it prints or asserts. That includes
// a DPrintf whose body is commented out.
func (fn function) isLogger() bool {
	e := fn.effect()
	if e.hasSideEffect || !fn.hasLoggerResults() {
		return false
	}
	return e.logs || fn.hasPrintfParams()
}

// looksLikeLogger reports whether the function's name or signature suggests a logger.
func (fn function) looksLikeLogger() bool {
	return fn.hasLoggerResults() && (loggerNames.MatchString(fn.Name.Name) || fn.hasPrintfParams())
}

// hasLoggerResults reports whether the function has no results, or returns (int, error) as
// fmt.Printf does.
func (fn function) hasLoggerResults() bool {
	if fn.Type.Results == nil {
		return true
	}
	results := fn.Type.Results.List
	return len(results) == 2 && typeName(results[0].Type) == "int" &&
		typeName(results[1].Type) == "error"
}

// hasPrintfParams reports whether the function's last parameters are a string and a variadic
// parameter, as in fmt.Printf.
func (fn function) hasPrintfParams() bool {
	params := fn.Type.Params.List
	if len(params) < 2 {
		return false
	}
	format, args := params[len(params)-2], params[len(params)-1]
	return typeName(format.Type) == "string" && is[*ast.Ellipsis](args.Type)
}

// loggingEffect returns the effect of a call into another package if that call logs, and otherwise
// the zero effect. resultUnused says whether the caller discards the call's results.
func (f *file) loggingEffect(call *ast.CallExpr, resultUnused bool) effect {
	name := lastName(call.Fun)
	pkg := ""
	if selector, ok := call.Fun.(*ast.SelectorExpr); ok {
		pkg = f.packageOf(selector.X)
	}
	switch {
	case pkg == "log", pkg == "log/slog":
		return effect{logs: true}
	case pkg == "fmt" && strings.HasPrefix(name, "Fprint"):
		// Any writer but os.Stdout and os.Stderr may be the program's real output.
		toTerminal := len(call.Args) > 0 &&
			strings.HasPrefix(types.ExprString(call.Args[0]), "os.Std")
		return effect{logs: true, hasSideEffect: !toTerminal}
	case pkg == "fmt":
		return effect{logs: strings.HasPrefix(name, "Print")}
	}
	seemsToLog := loggerNames.MatchString(name) || slices.ContainsFunc(call.Args, isFormatString)
	return effect{logs: resultUnused && seemsToLog}
}

func isFormatString(x ast.Expr) bool {
	literal, ok := x.(*ast.BasicLit)
	return ok && formatVerb.MatchString(literal.Value)
}
