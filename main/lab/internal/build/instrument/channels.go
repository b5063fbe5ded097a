package instrument

import (
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"regexp"
)

// This file wraps the channel in each channel operation, so that the simulator learns which
// goroutines send and receive. For example, c <- v becomes labstall.To(0, c) <- v.

// nonBlockingWrapper is the text to insert before the channel of an operation that can complete
// without a receiver, such as a close.
const nonBlockingWrapper = "labstall.Offer("

// blockingWrapper returns the text to insert before the channel of a send that may block.
// otherCases is the number of other cases in the enclosing select, or 0 outside a select.
func blockingWrapper(otherCases int) string { return fmt.Sprintf("labstall.To(%d, ", otherCases) }

// wrapChannels wraps the channel of a send, a receive, a range loop or a close. It must be called
// for the nodes of a function in preorder.
func (f *file) wrapChannels(n ast.Node) {
	switch n := n.(type) {
	case *ast.SelectStmt:
		f.chooseSendWrappers(n)
	case *ast.SendStmt:
		wrapper, inSelect := f.sendWrappers[n]
		if !inSelect {
			wrapper = blockingWrapper(0)
		}
		f.enclose(n.Chan, wrapper)
	case *ast.CallExpr:
		isClose := types.ExprString(n.Fun) == "close" && len(n.Args) == 1
		// The package may declare its own close, and a generic wrapper cannot take an untyped nil.
		if isClose && types.ExprString(n.Args[0]) != "nil" {
			f.enclose(n.Args[0], nonBlockingWrapper)
		}
	case *ast.UnaryExpr:
		if isReceive(n) {
			f.wrapReceive(n.X, n.Pos())
		}
	case *ast.RangeStmt:
		isDeclaredChannel := n.Value == nil && f.channelNames[lastName(n.X)]
		if isDeclaredChannel || seemsToRangeOverChannel(n) {
			f.wrapReceive(n.X, n.For)
		}
	}
}

// chooseSendWrappers adds the sends of a select to f.sendWrappers. Such a send gets the blocking
// wrapper only if the select has neither a default case nor another send.
func (f *file) chooseSendWrappers(s *ast.SelectStmt) {
	var sends []*ast.SendStmt
	hasDefault := false
	for _, clause := range s.Body.List {
		switch comm := clause.(*ast.CommClause).Comm.(type) {
		case nil:
			hasDefault = true
		case *ast.SendStmt:
			sends = append(sends, comm)
		}
	}
	wrapper := blockingWrapper(len(s.Body.List) - 1)
	if hasDefault || len(sends) > 1 {
		wrapper = nonBlockingWrapper
	}
	for _, send := range sends {
		f.sendWrappers[send] = wrapper
	}
}

// wrapReceive rewrites <-c to <-labstall.From(site, c), where site describes the source position
// pos. The description is stored in f.receives rather than f.sites, because saved test cases
// depend on the numbering of f.sites.
func (f *file) wrapReceive(channel ast.Expr, pos token.Pos) {
	op := f.sitePlaceLiteral(place{label: "a receive", pos: pos})
	f.wrap(channel, "From", f.receives.add(fmt.Sprintf("{Func: %q, Op: %s}", f.fn.Name.Name, op)))
}

// channelSuffix matches the usual names of channels, such as applyCh and ticker.C.
var channelSuffix = regexp.MustCompile(`(\bch|Ch|[cC]han(nel)?|\.C)$`)

// seemsToRangeOverChannel reports whether the operand of a loop is named like a channel.
func seemsToRangeOverChannel(loop *ast.RangeStmt) bool {
	return loop.Value == nil && channelSuffix.MatchString(types.ExprString(loop.X))
}

// findChannelNames returns the names of a package's fields and parameters with a channel type, and
// the names to which it assigns make(chan T).
func findChannelNames(files []*file) map[string]bool {
	names := map[string]bool{}
	for _, f := range files {
		for n := range ast.Preorder(f.File) {
			switch n := n.(type) {
			case *ast.Field:
				if is[*ast.ChanType](n.Type) {
					for _, name := range n.Names {
						names[name.Name] = true
					}
				}
			case *ast.AssignStmt:
				call, isCall := n.Rhs[0].(*ast.CallExpr)
				makesChannel := isCall && len(call.Args) > 0 && is[*ast.ChanType](call.Args[0])
				if name := lastName(n.Lhs[0]); makesChannel && name != "" {
					names[name] = true
				}
			}
		}
	}
	return names
}
