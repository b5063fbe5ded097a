package instrument

import (
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"regexp"
	"slices"
)

// This file tells the search for possible deadlocks who sends on a channel and who receives.

// channels wraps the channel of a send, a receive, a range loop or a close.
func (f *file) channels(n ast.Node) {
	switch n := n.(type) {
	case *ast.SelectStmt:
		for _, clause := range n.Body.List {
			if send, ok := clause.(*ast.CommClause).Comm.(*ast.SendStmt); ok {
				f.offers[send] = slices.ContainsFunc(n.Body.List,
					func(other ast.Stmt) bool { return other != clause && !awaitsShutdown(other) })
			}
		}
	case *ast.SendStmt:
		if f.offers[n] {
			f.enclose(n.Chan, "labstall.Offer(")
		} else {
			f.enclose(n.Chan, "labstall.To(")
		}
	case *ast.CallExpr:
		if types.ExprString(n.Fun) == "close" && len(n.Args) == 1 &&
			types.ExprString(n.Args[0]) != "nil" { // the function may be the package's own
			f.enclose(n.Args[0], "labstall.Offer(")
		}
	case *ast.UnaryExpr:
		if n.Op == token.ARROW {
			f.receive(n.X, n.Pos())
		}
	case *ast.RangeStmt:
		if rangesOverChannel(n) {
			f.receive(n.X, n.For)
		}
	}
}

// receive wraps the channel of a receive. Its site has a table of its own, because no goroutine
// stalls there, and the keys of the others are their numbers.
func (f *file) receive(channel ast.Expr, at token.Pos) {
	f.receives = append(f.receives, fmt.Sprintf("{Func: %q, Op: %s},\n", f.fn.Name.Name,
		f.literal(place{"a receive", at})))
	f.wrap(channel, "From", fmt.Sprintf("&%sReceives[%d]", f.table, len(f.receives)-1))
}

// channelName matches what people call a channel.
var channelName = regexp.MustCompile(`(\bch|Ch|[cC]han(nel)?|\.C)$`)

func rangesOverChannel(loop *ast.RangeStmt) bool {
	return loop.Value == nil && channelName.MatchString(types.ExprString(loop.X))
}

// shutdownName matches what people call the field with the channel that Kill closes.
var shutdownName = regexp.MustCompile(
	`(?i)^(kill(ed)?|dead|done|quit|exit|stop(ped)?|shutdown|close[d]?)_?(c|ch|chan|channel)?$`)

// awaitsShutdown reports whether a case of a select receives from such a field. It ends a deadlock
// only with the server.
func awaitsShutdown(clause ast.Stmt) bool {
	s, ok := clause.(*ast.CommClause).Comm.(*ast.ExprStmt)
	if !ok {
		return false
	}
	receive, ok := s.X.(*ast.UnaryExpr)
	if !ok {
		return false
	}
	field, ok := receive.X.(*ast.SelectorExpr)
	return ok && shutdownName.MatchString(field.Sel.Name)
}
