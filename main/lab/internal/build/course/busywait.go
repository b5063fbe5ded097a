package course

import (
	"fmt"
	"go/ast"
	"go/token"
	"go/types"

	"6.824/main/lab/internal/build/edit"
)

// busyWaitEdits returns the edits that let virtual time advance in loops that wait without
// blocking, such as
//
//	for !kv.killed() {
//		select {
//		case m := <-kv.applyCh:
//		default:
//		}
//	}
//
// Such a loop would freeze the simulator, whose clock advances only while all goroutines are
// blocked. Whether a loop busy-waits is known only at run time. So each candidate, and each goto,
// gets a counter of type labclock.Loop (see package labrpc/labtest/standin/clock), whose Turn
// method is called on every iteration. The caller must add the import of labclock.
func busyWaitEdits(file *ast.File) []edit.Edit {
	var edits []edit.Edit
	counters := 0
	for body := range funcBodies(file) {
		for _, pos := range busyWaitCandidates(body) {
			counters++
			counter := fmt.Sprint("labloop", counters)
			edits = append(edits,
				edit.Insert(body.Lbrace+1, " var "+counter+" labclock.Loop; "),
				edit.Insert(pos, " "+counter+".Turn(); "))
		}
	}
	return edits
}

// busyWaitCandidates returns the positions in a function body at which iterations must be counted.
// It skips function literals, which get their own counters.
func busyWaitCandidates(body *ast.BlockStmt) []token.Pos {
	var positions []token.Pos
	ast.Inspect(body, func(node ast.Node) bool {
		switch node := node.(type) {
		case *ast.FuncLit:
			return false
		case *ast.ForStmt:
			if mayBusyWait(node) {
				positions = append(positions, node.Body.Lbrace+1)
			}
		case *ast.BranchStmt:
			if node.Tok == token.GOTO {
				positions = append(positions, node.Pos())
			}
		}
		return true
	})
	return positions
}

// mayBusyWait reports whether loop may be waiting for another goroutine or for the clock.
func mayBusyWait(loop *ast.ForStmt) bool {
	if loop.Cond == nil {
		return len(loop.Body.List) > 0 // an empty "for {}" waits for nothing
	}

	// A loop that updates a variable in its own condition does not depend on other goroutines. It
	// must not consume virtual time, however long it runs.
	for _, stmt := range append([]ast.Stmt{loop.Post}, loop.Body.List...) {
		variable := steppedVariable(stmt)
		if variable != nil && containsExpr(loop.Cond, variable) {
			return false
		}
	}
	return true
}

// steppedVariable returns the variable that stmt updates from its previous value, as in "i++",
// "i += 2" or "queue = queue[1:]". For any other statement, it returns nil.
func steppedVariable(stmt ast.Stmt) ast.Expr {
	switch stmt := stmt.(type) {
	case *ast.IncDecStmt:
		return stmt.X
	case *ast.AssignStmt:
		isCompound := stmt.Tok != token.ASSIGN && stmt.Tok != token.DEFINE
		if isCompound || containsExpr(stmt.Rhs[0], stmt.Lhs[0]) {
			return stmt.Lhs[0]
		}
	}
	return nil
}

// containsExpr reports whether whole has a subexpression with the same text as part.
func containsExpr(whole, part ast.Expr) bool {
	return hasNode(whole, func(node ast.Node) bool {
		expr, ok := node.(ast.Expr)
		return ok && types.ExprString(expr) == types.ExprString(part)
	})
}
