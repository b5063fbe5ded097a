package course

import (
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"slices"

	"6.824/main/lab/internal/build/edit"
)

// spins returns the edits that let time pass in loops that wait without blocking, such as
//
//	for !kv.killed() {
//		select {
//		case m := <-kv.applyCh:
//		default:
//		}
//	}
//
// Only running a loop shows whether it busy-waits, so each loop that might gets a clock.Loop.
func spins(file *ast.File) (edits []edit.Edit) {
	loops := 0
	for body := range functions(file) {
		turn := func(at token.Pos) {
			loops++
			edits = append(edits,
				edit.Insert(body.Lbrace+1, fmt.Sprintf(" var labloop%d labclock.Loop; ", loops)),
				edit.Insert(at, fmt.Sprintf(" labloop%d.Turn(); ", loops)))
		}
		ast.Inspect(body, func(n ast.Node) bool {
			switch n := n.(type) {
			case *ast.FuncLit:
				return false
			case *ast.ForStmt:
				if mayWait(n) {
					turn(n.Body.Lbrace + 1)
				}
			case *ast.BranchStmt:
				if n.Tok == token.GOTO {
					turn(n.Pos())
				}
			}
			return true
		})
	}
	return edits
}

// mayWait reports whether a loop may be waiting for something. An empty for {} awaits nothing.
func mayWait(loop *ast.ForStmt) bool {
	return !counts(loop) && (loop.Cond != nil || len(loop.Body.List) > 0)
}

// counts reports whether each iteration of a loop advances a variable in its condition. Such a
// loop ends by itself, so it must take no virtual time, however long it runs.
func counts(loop *ast.ForStmt) bool {
	if loop.Cond == nil {
		return false
	}
	return slices.ContainsFunc(append([]ast.Stmt{loop.Post}, loop.Body.List...),
		func(s ast.Stmt) bool {
			switch s := s.(type) {
			case *ast.IncDecStmt:
				return contains(loop.Cond, s.X)
			case *ast.AssignStmt: // i += 2, or queue = queue[1:]
				steps := (s.Tok != token.ASSIGN && s.Tok != token.DEFINE) ||
					contains(s.Rhs[0], s.Lhs[0])
				return steps && contains(loop.Cond, s.Lhs[0])
			}
			return false
		})
}

// contains reports whether an expression is part of another.
func contains(whole, part ast.Expr) bool {
	return hasNode(whole, func(n ast.Node) bool {
		e, ok := n.(ast.Expr)
		return ok && types.ExprString(e) == types.ExprString(part)
	})
}
