package instrument

import (
	"cmp"
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"regexp"
)

// This file tells the search for possible deadlocks who sends on a channel and who receives.

// channels wraps the channel of a send, a receive, a range loop or a close.
func (f *file) channels(n ast.Node) {
	switch n := n.(type) {
	case *ast.SelectStmt:
		f.sendsOf(n)
	case *ast.SendStmt:
		f.enclose(n.Chan, cmp.Or(f.selected[n], "labstall.To(0, "))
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
		if rangesOverChannel(n) || (n.Value == nil && f.channelNames[lastName(n.X)]) {
			f.receive(n.X, n.For)
		}
	}
}

// sendsOf chooses the wrappers for the sends of a select.
func (f *file) sendsOf(s *ast.SelectStmt) {
	var sends []*ast.SendStmt
	hasDefault := false
	for _, clause := range s.Body.List {
		comm := clause.(*ast.CommClause).Comm
		if send, ok := comm.(*ast.SendStmt); ok {
			sends = append(sends, send)
		}
		hasDefault = hasDefault || comm == nil
	}
	for _, send := range sends {
		f.selected[send] = fmt.Sprintf("labstall.To(%d, ", len(s.Body.List)-1)
		if hasDefault || len(sends) > 1 {
			f.selected[send] = "labstall.Offer("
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

// channelsOf returns the names that a package declares with a channel type, or gives to a new
// channel.
func channelsOf(files []*file) map[string]bool {
	names := map[string]bool{}
	isChannel := func(t ast.Expr) bool { _, ok := t.(*ast.ChanType); return ok }
	for _, f := range files {
		for n := range ast.Preorder(f.File) {
			switch n := n.(type) {
			case *ast.Field:
				for _, name := range n.Names {
					names[name.Name] = names[name.Name] || isChannel(n.Type)
				}
			case *ast.AssignStmt:
				call, ok := n.Rhs[0].(*ast.CallExpr)
				if ok && len(call.Args) > 0 && isChannel(call.Args[0]) {
					names[lastName(n.Lhs[0])] = true
				}
			}
		}
	}
	delete(names, "")
	return names
}

// lastName returns b of b and of a.b, and "" of any other expression.
func lastName(x ast.Expr) string {
	switch x := x.(type) {
	case *ast.Ident:
		return x.Name
	case *ast.SelectorExpr:
		return x.Sel.Name
	}
	return ""
}
