package mutate

import (
	"go/ast"
	"go/token"
	"go/types"
	"regexp"
	"slices"
	"strings"
)

// This file finds the points at which a critical section can be split in two, by unlocking the
// mutex and locking it again. The analysis is syntactic. When in doubt, it assumes that no lock is
// held.

// lockMethodPattern matches Lock, Unlock, RLock and RUnlock, and wrappers such as rf.lock.
var lockMethodPattern = regexp.MustCompile(`^(?i:r?(un)?lock)$`)

// A heldLock describes a locked mutex by its source text. The zero value means that none is held.
type heldLock struct {
	owner   string // variable that contains the mutex, such as "rf"
	acquire string // text after the owner that locks the mutex, such as ".mu.Lock()"
	release string // text after the owner that unlocks the mutex, such as ".mu.Unlock()"
}

// A lockState is what is known about the critical section at some statement.
type lockState struct {
	lock      heldLock
	ownerUsed bool // whether the section has already mentioned the lock's owner
}

// findSplitPoints returns the statements before which releasing the lock could introduce a bug,
// each with the lock that is held there. Such a statement uses the lock's owner, and so does an
// earlier one in the same section.
func findSplitPoints(info *types.Info, functions []*function) map[ast.Stmt]heldLock {
	references := map[types.Object]int{}
	for _, object := range info.Uses {
		references[object]++
	}

	// A method holds a lock on entry if all its callers hold that lock. Its callees may then hold
	// the lock on entry too, so repeat the analysis until it reaches a fixed point.
	heldOnEntry := map[*function]heldLock{}
	for {
		tracker := lockTracker{
			splitPoints: map[ast.Stmt]heldLock{},
			lockedCalls: map[types.Object][]heldLock{},
		}
		for _, fn := range functions {
			tracker.fn = fn
			tracker.walkBlock(fn.decl.Body.List, lockState{lock: heldOnEntry[fn]})
		}

		knownBefore := len(heldOnEntry)
		for _, fn := range functions {
			method := info.Defs[fn.decl.Name]
			callerLocks := tracker.lockedCalls[method]
			isAlwaysLocked := len(callerLocks) == references[method]
			distinctLocks := slices.Compact(callerLocks)
			if isAlwaysLocked && len(distinctLocks) == 1 && fn.receiverName() != "" {
				lock := distinctLocks[0]
				lock.owner = fn.receiverName()
				heldOnEntry[fn] = lock
			}
		}
		if len(heldOnEntry) == knownBefore {
			return tracker.splitPoints
		}
	}
}

// A lockTracker tracks which lock is held at each statement of a package.
type lockTracker struct {
	fn          *function // function that is being analyzed
	splitPoints map[ast.Stmt]heldLock
	// lockedCalls has, for each method, an entry for every call that holds the receiver's lock.
	// The owner is left blank, because each caller may have a different name for it.
	lockedCalls map[types.Object][]heldLock
}

// walkBlock records the split points in stmts, and returns the state after the last statement.
func (t *lockTracker) walkBlock(stmts []ast.Stmt, state lockState) lockState {
	for _, stmt := range stmts {
		if call, ok := t.fn.asCall(stmt); ok && lockMethodPattern.MatchString(call.name) {
			state = lockState{lock: t.lockHeldAfter(call)}
			continue
		}
		if t.fn.isDiagnostic(stmt) {
			continue
		}
		after, usesOwner := t.walkStmt(stmt, state)
		if usesOwner && state.ownerUsed {
			t.splitPoints[stmt] = state.lock
		}
		state = after
	}
	return state
}

// walkStmt analyzes stmt and its nested blocks. It returns the state after stmt, and whether stmt
// uses the lock's owner outside of those blocks, such as in the condition of an if.
func (t *lockTracker) walkStmt(stmt ast.Stmt, state lockState) (after lockState, usesOwner bool) {
	after = state
	_, isDeferred := stmt.(*ast.DeferStmt)
	ast.PreorderStack(stmt, nil, func(node ast.Node, ancestors []ast.Node) bool {
		if block := statementList(node); block != nil {
			end := t.walkBlock(block, state)
			if end.lock == state.lock {
				after.ownerUsed = after.ownerUsed || end.ownerUsed
			} else if !endsWithJump(block, token.CONTINUE) {
				after = lockState{} // The lock now depends on which branch was taken.
			}
			return false
		}

		switch node := node.(type) {
		case *ast.FuncLit: // A closure may run later, without the lock.
			t.walkBlock(node.Body.List, lockState{})
			return false
		case *ast.Ident:
			if node.Name == state.lock.owner && !isDeferred {
				usesOwner = true
				state.ownerUsed = true // Nested blocks start from this state.
				after.ownerUsed = true
			}
		case *ast.CallExpr:
			t.recordCall(node, ancestors[len(ancestors)-1], state.lock)
		}
		return true
	})
	return after, usesOwner
}

// recordCall adds call to t.lockedCalls if it invokes a method of the lock's owner.
func (t *lockTracker) recordCall(call *ast.CallExpr, parent ast.Node, lock heldLock) {
	switch parent.(type) {
	case *ast.GoStmt, *ast.DeferStmt:
		return // The call runs later, possibly without the lock.
	}
	selector, ok := call.Fun.(*ast.SelectorExpr)
	if !ok || types.ExprString(selector.X) != lock.owner {
		return
	}
	method := t.fn.info.Uses[selector.Sel]
	lock.owner = ""
	t.lockedCalls[method] = append(t.lockedCalls[method], lock)
}

// lockHeldAfter returns the lock that call acquires. It returns the zero value unless the function
// also contains the matching unlock, which is never the case if call itself unlocks.
func (t *lockTracker) lockHeldAfter(call callStmt) heldLock {
	acquire := types.ExprString(call.expr)
	owner, _, _ := strings.Cut(acquire, ".")
	if !token.IsIdentifier(owner) {
		return heldLock{}
	}

	// For rf.mu.RLock, look for rf.mu.runlock in any capitalization.
	callee := strings.ToLower(types.ExprString(call.expr.Fun))
	unlockCallee := strings.TrimSuffix(callee, "lock") + "unlock"
	for node := range ast.Preorder(t.fn.decl) {
		other, ok := node.(*ast.CallExpr)
		if ok && strings.ToLower(types.ExprString(other.Fun)) == unlockCallee {
			return heldLock{
				owner:   owner,
				acquire: acquire[len(owner):],
				release: types.ExprString(other)[len(owner):],
			}
		}
	}
	return heldLock{}
}
