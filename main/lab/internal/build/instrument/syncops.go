package instrument

import (
	"go/ast"
	"go/types"
	"slices"
	"strings"
)

// A syncOp is an operation through which goroutines affect each other, such as a call of Lock. It
// says on which of its sides a goroutine should be able to stall.
type syncOp struct {
	place
	siteBefore, siteAfter bool
}

// firstSyncOp returns the first synchronizing operation in the given nodes, outside of their
// blocks. A node may be nil. If there is no such operation, op is zero.
func (f *file) firstSyncOp(nodes ...ast.Node) (op syncOp, found bool) {
	for _, root := range nodes {
		if root == nil {
			continue
		}
		ast.Inspect(root, func(n ast.Node) bool {
			if found || is[*ast.BlockStmt](n) {
				return false
			}
			op, found = f.syncOpOf(n)
			return !found
		})
	}
	return op, found
}

// syncOpOf returns the synchronizing operation that a node is. If it is none, op is zero.
func (f *file) syncOpOf(n ast.Node) (op syncOp, ok bool) {
	switch n := n.(type) {
	case *ast.SendStmt:
		op = withBothSites("a send")
	case *ast.UnaryExpr:
		if isReceive(n) {
			op = withBothSites("a receive")
		}
	case *ast.SelectStmt:
		op = withSiteBefore("select")
	case *ast.CallExpr:
		op = f.syncOpOfCall(n)
	}
	if op == (syncOp{}) {
		return op, false
	}
	op.pos = n.Pos()
	return op, true
}

func withSiteBefore(what string) syncOp {
	return syncOp{place: place{what: what}, siteBefore: true}
}

func withSiteAfter(what string) syncOp {
	return syncOp{place: place{what: what}, siteAfter: true}
}

func withBothSites(what string) syncOp {
	return syncOp{place: place{what: what}, siteBefore: true, siteAfter: true}
}

// syncOpOfCall classifies a call by its name. The result has no position, and may be zero.
func (f *file) syncOpOfCall(call *ast.CallExpr) syncOp {
	switch fun := call.Fun.(type) {
	case *ast.Ident:
		if fun.Name == "close" {
			return withBothSites("close")
		}
	case *ast.SelectorExpr:
		switch f.importNamed(fun.X) {
		case "sync/atomic":
			return withBothSites("atomic." + fun.Sel.Name)
		case "":
			return syncOpOfMethod(fun.Sel.Name, call.Args)
		}
	}
	return syncOp{}
}

// syncOpOfMethod implements syncOpOfCall for a method.
func syncOpOfMethod(name string, args []ast.Expr) syncOp {
	switch strings.ToLower(name) {
	case "lock", "rlock":
		return withSiteBefore(name)
	case "unlock", "runlock":
		return withSiteAfter(name)
	}
	switch name {
	case "TryLock", "TryRLock", "Wait", "Signal", "Broadcast":
		return withSiteBefore(name)
	case "Call", "Get", "Put": // an RPC, made directly or through a clerk
		return withSiteBefore(name)
	case "Start", "GetState", "Submit", "Query", "Snapshot": // a lower layer has released its lock
		return withSiteAfter(name)
	case "Load", "Store", "Swap", "CompareAndSwap", "LoadOrStore", "LoadAndDelete", "Delete":
		return withBothSites(name)
	case "Add": // an argument of 1 or -1 suggests a counter, and not a time.Time
		if len(args) == 1 && strings.Trim(types.ExprString(args[0]), "-1") == "" {
			return withBothSites(name)
		}
	}
	return syncOp{}
}

// isLockMethod reports whether a method's name says that it takes or releases a lock.
func isLockMethod(name string) bool {
	return slices.Contains([]string{"lock", "rlock", "unlock", "runlock"}, strings.ToLower(name))
}
