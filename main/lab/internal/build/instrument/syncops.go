package instrument

import (
	"go/ast"
	"go/types"
	"slices"
	"strings"
)

// A syncOp is an operation through which goroutines affect each other, such as a call of Lock. The
// simulator can pause a goroutine at a site, which is a call inserted next to such an operation.
type syncOp struct {
	place           // the operation's name and position
	siteBefore bool // whether to insert a site before the operation
	siteAfter  bool // whether to insert a site after the operation
}

// firstSyncOp returns the first synchronizing operation in the given nodes, ignoring nested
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

// syncOpOf reports whether n is a synchronizing operation, and returns the operation if so.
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

func withSiteBefore(label string) syncOp {
	return syncOp{place: place{label: label}, siteBefore: true}
}

func withSiteAfter(label string) syncOp {
	return syncOp{place: place{label: label}, siteAfter: true}
}

func withBothSites(label string) syncOp {
	return syncOp{place: place{label: label}, siteBefore: true, siteAfter: true}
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
	case "Start", "GetState", "Submit", "Query", "Snapshot": // the callee has just unlocked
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
