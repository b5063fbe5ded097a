package mutate

import (
	"go/ast"
	"go/token"
	"go/types"
	"regexp"
	"slices"
	"strings"
)

// locking matches the methods of a mutex, and the usual wrappers of them.
var locking = regexp.MustCompile(`^(?i:r?(un)?lock)$`)

// A lock is a mutex that is held, as text: "rf", ".mu.Lock()" and ".mu.Unlock()".
type lock struct{ owner, acquire, release string }

// A section is the state of a critical section at a statement. The zero value is none.
type section struct {
	lock
	used bool // the lock's owner has been mentioned in it
}

// A splitter follows locks through the statements of a package. Where it is in doubt, no lock is
// held.
type splitter struct {
	*function
	splits map[ast.Stmt]lock
	calls  map[types.Object][]lock // of methods of a lock's owner, while it is held
}

// findSplits returns the statements before which a critical section can be split: they use the
// owner of a lock that is held, as an earlier statement of the section has. A method begins with
// a lock if all its callers hold it.
func findSplits(info *types.Info, functions []*function) map[ast.Stmt]lock {
	uses := map[types.Object]int{}
	for _, object := range info.Uses {
		uses[object]++
	}
	entry := map[*function]lock{}
	for {
		s := splitter{splits: map[ast.Stmt]lock{}, calls: map[types.Object][]lock{}}
		for _, s.function = range functions {
			s.block(s.decl.Body.List, section{lock: entry[s.function]})
		}
		known := len(entry)
		for _, fn := range functions {
			method := info.Defs[fn.decl.Name]
			if held := s.calls[method]; len(held) == uses[method] &&
				len(slices.Compact(held)) == 1 && fn.decl.Recv != nil &&
				len(fn.decl.Recv.List[0].Names) == 1 {
				entry[fn] = lock{fn.decl.Recv.List[0].Names[0].Name, held[0].acquire,
					held[0].release}
			}
		}
		if len(entry) == known {
			return s.splits
		}
	}
}

// block follows a list of statements, and returns the state at their end.
func (s *splitter) block(list []ast.Stmt, now section) section {
	for _, stmt := range list {
		if call, _, name := s.called(stmt); locking.MatchString(name) {
			now = section{lock: s.taken(call, name)}
			continue
		}
		if s.onlyPrints(stmt) {
			continue
		}
		next, uses := s.follow(stmt, now)
		if uses && now.used {
			s.splits[stmt] = now.lock
		}
		now = next
	}
	return now
}

// follow returns the state after a statement, and whether the statement uses the lock's owner
// outside of its blocks.
func (s *splitter) follow(stmt ast.Stmt, now section) (next section, uses bool) {
	next = now
	ast.PreorderStack(stmt, nil, func(n ast.Node, stack []ast.Node) bool {
		if list := statements(n); list != nil {
			if end := s.block(list, now); end.lock == now.lock {
				next.used = next.used || end.used
			} else if !ends(list, token.CONTINUE) {
				next = section{}
			}
			return false
		}
		switch n := n.(type) {
		case *ast.FuncLit:
			s.block(n.Body.List, section{})
			return false
		case *ast.Ident:
			if _, deferred := stmt.(*ast.DeferStmt); n.Name == now.owner && !deferred {
				uses, now.used, next.used = true, true, true
			}
		case *ast.CallExpr:
			x, ok := n.Fun.(*ast.SelectorExpr)
			if ok && types.ExprString(x.X) == now.owner && !runsLater(stack[len(stack)-1]) {
				method := s.info.Uses[x.Sel]
				s.calls[method] = append(s.calls[method], lock{"", now.acquire, now.release})
			}
		}
		return true
	})
	return next, uses
}

func runsLater(parent ast.Node) bool {
	switch parent.(type) {
	case *ast.GoStmt, *ast.DeferStmt:
		return true
	}
	return false
}

// taken returns the lock that a call takes. It is none if the call releases one, or if the
// function does not show how to release it.
func (s *splitter) taken(call *ast.CallExpr, name string) (l lock) {
	text := types.ExprString(call)
	release := strings.ToLower(strings.TrimSuffix(types.ExprString(call.Fun), name) +
		name[:len(name)-len("lock")] + "unlock")
	owner, _, _ := strings.Cut(text, ".")
	for n := range ast.Preorder(s.decl) {
		other, ok := n.(*ast.CallExpr)
		if ok && l.owner == "" && strings.ToLower(types.ExprString(other.Fun)) == release &&
			token.IsIdentifier(owner) {
			l = lock{owner, text[len(owner):], types.ExprString(other)[len(owner):]}
		}
	}
	return l
}
