package instrument

import (
	"go/ast"
	"regexp"
	"strconv"
)

// The names of wrappers of labrpc's Send, and of the handlers that are passed to them.
var (
	sending     = regexp.MustCompile(`(?i)send|cast`)
	handlerName = regexp.MustCompile(`^\w+\.\w+$`)
)

// sentTo reports whether a statement seems to send a one-way message. It returns the handler's
// name if that is a literal.
func sentTo(s ast.Stmt) (method string, sends bool) {
	calls := callsIn(s)
	switch s := s.(type) {
	case *ast.GoStmt:
		calls = append(calls, s.Call)
	case *ast.DeferStmt:
		calls = append(calls, s.Call)
	}
	for _, call := range calls {
		fn := lastName(call.Fun)
		if fn == "Send" && len(call.Args) == 2 {
			return stringIn(call.Args[0]), true
		}
		for _, arg := range call.Args {
			if name := stringIn(arg); handlerName.MatchString(name) && sending.MatchString(fn) {
				return name, true
			}
		}
	}
	return "", false
}

// stringIn returns the value of a string literal, and "" for any other expression.
func stringIn(x ast.Expr) (text string) {
	if literal, ok := x.(*ast.BasicLit); ok {
		text, _ = strconv.Unquote(literal.Value)
	}
	return text
}
