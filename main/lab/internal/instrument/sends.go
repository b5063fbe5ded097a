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
	var call *ast.CallExpr
	switch s := s.(type) {
	case *ast.ExprStmt:
		call, _ = s.X.(*ast.CallExpr)
	case *ast.GoStmt:
		call = s.Call
	case *ast.DeferStmt:
		call = s.Call
	}
	if call == nil || !sending.MatchString(lastName(call.Fun)) {
		return "", false
	}
	if lastName(call.Fun) == "Send" && len(call.Args) == 2 {
		return stringIn(call.Args[0]), true
	}
	for _, arg := range call.Args {
		if name := stringIn(arg); handlerName.MatchString(name) {
			return name, true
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
