package instrument

import (
	"go/ast"
	"go/token"
	"go/types"
	"slices"
	"strings"
	"unicode"

	"6.824/main/lab/internal/build/edit"
)

// visit adds the sites that belong to a node.
func (f *file) visit(n ast.Node) bool {
	f.noteBranch(n)
	f.noteIndex(n)
	f.channels(n)
	switch n := n.(type) {
	case *ast.BlockStmt:
		f.statements(n.List, n.Lbrace, n.Rbrace)
	case *ast.CaseClause:
		f.statements(n.Body, n.Colon, n.End())
	case *ast.CommClause:
		if len(n.Body) > 0 {
			f.after(n.Colon+1, place{"a case of select", n.Case}, next(n.Body, n.End()))
		}
		f.statements(n.Body, n.Colon, n.End())
	case *ast.ForStmt:
		if op, ok := f.operationIn(n.Cond); ok {
			f.after(n.Body.Lbrace+1, op.place, next(n.Body.List, n.Body.Rbrace))
		}
	case *ast.IfStmt: // check, then act
		op, ok := f.operationIn(n.Init)
		if !ok {
			op, ok = f.operationIn(n.Cond)
		}
		if ok && op.after {
			f.after(n.Body.Lbrace+1, op.place, next(n.Body.List, n.Body.Rbrace))
		}
	case *ast.RangeStmt:
		if rangesOverChannel(n) {
			f.after(n.Body.Lbrace+1, place{"a receive", n.For}, next(n.Body.List, n.Body.Rbrace))
		}
	case *ast.BinaryExpr: // n.Store(n.Load() + 1)
		if op, ok := f.operation(n.X); ok && strings.Contains(op.what, "Load") {
			f.wrap(n.X, "After", f.site(op.place, true, place{"its use", n.OpPos}))
		}
	case *ast.CallExpr:
		x, ok := n.Fun.(*ast.SelectorExpr)
		if ok && x.Sel.Name == "AfterFunc" && f.imported(x.X) == "time" && len(n.Args) == 2 {
			f.goroutine(place{"AfterFunc", n.Pos()}, n.Args[1])
		}
		if ok && x.Sel.Name == "Go" && len(n.Args) == 1 { // of a WaitGroup or an errgroup
			if fn, ok := n.Args[0].(*ast.FuncLit); ok {
				f.goroutine(place{"Go", n.Pos()}, fn)
			}
		}
	}
	return true
}

// statements adds the sites around the statements of a block.
func (f *file) statements(list []ast.Stmt, begin, end token.Pos) {
	previous := place{"the start of the block", begin}
	for i, s := range list {
		// No stall comes between a statement and its notes.
		before, after := f.notesOf(s)
		if _, deferred := s.(*ast.DeferStmt); deferred && before != nil {
			f.insert(s.End(), "; defer func() { "+f.passes(before)+"}()")
			before = nil
		} else if _, returns := s.(*ast.ReturnStmt); returns && after != nil {
			f.insert(s.Pos(), "defer "+f.passes(after))
		} else if after != nil {
			f.insert(s.End(), "; "+strings.TrimSuffix(f.passes(after), "; "))
		}
		f.statement(s, previous, next(list[i+1:], end))
		f.insert(s.Pos(), f.passes(before))
		previous = place{"the statement before", s.Pos()}
	}
}

func next(rest []ast.Stmt, end token.Pos) place {
	if len(rest) == 0 {
		return place{"the end of the block", end}
	}
	return place{"the next statement", rest[0].Pos()}
}

func (f *file) statement(s ast.Stmt, previous, following place) {
	switch s := s.(type) {
	case *ast.CaseClause, *ast.CommClause:
		return
	case *ast.GoStmt:
		op := place{"go", s.Go}
		f.goroutine(op, s.Call.Fun)
		f.after(s.End(), op, following)
		return
	case *ast.DeferStmt:
		if op, ok := f.operation(s.Call); ok && op.after {
			op.what = "the deferred " + op.what
			site := f.site(op.place, true, place{"the return", f.body.Rbrace})
			f.insert(s.Pos(), "defer labstall.At("+site+"); ")
		}
		return
	}
	op, ok := f.operationIn(s)
	if f.writesUnguarded(s) {
		op = operation{place{"a write", s.Pos()}, true, false}
		ok = true
	}
	if ok && op.before {
		f.insert(s.Pos(), "labstall.At("+f.site(op.place, false, previous)+"); ")
	}
	if ok && op.after && goesOn(s) {
		f.after(s.End(), op.place, following)
	}
}

// goesOn reports whether s is a simple statement that can't be the terminating one of a function.
func goesOn(s ast.Stmt) bool {
	switch s := s.(type) {
	case *ast.ExprStmt:
		return !strings.HasPrefix(types.ExprString(s.X), "panic(")
	case *ast.AssignStmt, *ast.SendStmt, *ast.DeclStmt:
		return true
	}
	return false
}

func (f *file) after(at token.Pos, op, following place) {
	f.insert(at, "; labstall.At("+f.site(op, true, following)+"); ")
}

func (f *file) wrap(x ast.Expr, with, site string) {
	f.enclose(x, "labstall."+with+"("+site+", ")
}

// enclose makes x the last argument of a call that begins with opening.
func (f *file) enclose(x ast.Expr, opening string) {
	if at := f.fset.Position(x.Pos()).Offset; unicode.IsLetter(rune(f.text[at-1])) {
		opening = " " + opening // as in if(ok) or return!ok
	}
	f.insert(x.Pos(), opening)
	// Before what follows the statement, which may end at the same place.
	f.edits = slices.Insert(f.edits, 0, edit.Insert(x.End(), ")"))
}

// goroutine adds a site at the start of a goroutine, unless its function may not be a value:
// built-in and generic functions can only be called.
func (f *file) goroutine(op place, fn ast.Expr) {
	start := place{"the start of the goroutine", fn.Pos()}
	switch x := ast.Unparen(fn).(type) {
	case *ast.Ident:
		if f.generic[x.Name] || types.Universe.Lookup(x.Name) != nil {
			return
		}
	case *ast.SelectorExpr:
		if f.imported(x.X) != "" {
			return
		}
	case *ast.FuncLit:
		start = next(x.Body.List, x.Body.Rbrace)
	case *ast.CallExpr, *ast.StarExpr: // always values
	default:
		return
	}
	f.wrap(fn, "Go", f.site(op, true, start))
}

// An operation is something by which goroutines affect each other, and the sides of it that get a
// site.
type operation struct {
	place
	before, after bool
}

// operationIn returns the first operation of a statement or expression, outside of its blocks.
func (f *file) operationIn(n ast.Node) (op operation, found bool) {
	if n == nil {
		return op, false
	}
	ast.Inspect(n, func(n ast.Node) bool {
		if _, block := n.(*ast.BlockStmt); block || found {
			return false
		}
		op, found = f.operation(n)
		return !found
	})
	return op, found
}

func (f *file) operation(n ast.Node) (operation, bool) {
	switch n := n.(type) {
	case *ast.SendStmt:
		return operation{place{"a send", n.Pos()}, true, true}, true
	case *ast.UnaryExpr:
		return operation{place{"a receive", n.Pos()}, true, true}, n.Op == token.ARROW
	case *ast.SelectStmt:
		return operation{place{"select", n.Pos()}, true, false}, true
	case *ast.CallExpr:
		op := f.call(n)
		return op, op.before || op.after
	}
	return operation{}, false
}

func (f *file) call(call *ast.CallExpr) operation {
	if id, ok := call.Fun.(*ast.Ident); ok && id.Name == "close" {
		return operation{place{"close", call.Pos()}, true, true}
	}
	x, ok := call.Fun.(*ast.SelectorExpr)
	if !ok {
		return operation{}
	}
	name := x.Sel.Name
	at := place{name, call.Pos()}
	switch pkg := f.imported(x.X); {
	case pkg == "sync/atomic":
		return operation{place{"atomic." + name, call.Pos()}, true, true}
	case pkg != "":
		return operation{}
	case isLocking(name):
		unlock := strings.HasSuffix(strings.ToLower(name), "unlock")
		return operation{at, !unlock, unlock}
	}
	switch name {
	case "TryLock", "TryRLock", "Wait", "Signal", "Broadcast":
		return operation{at, true, false}
	case "Call", "Get", "Put": // an RPC, directly or by a clerk
		return operation{at, true, false}
	case "Start", "GetState", "Submit", "Query", "Snapshot": // the layer below locks by itself
		return operation{at, false, true}
	case "Load", "Store", "Swap", "CompareAndSwap", "LoadOrStore", "LoadAndDelete", "Delete":
		return operation{at, true, true}
	case "Add": // of a counter, not of a time
		counts := len(call.Args) == 1 && strings.Trim(types.ExprString(call.Args[0]), "-1") == ""
		return operation{at, counts, counts}
	}
	return operation{}
}

// isLocking reports whether a method's name says that it takes or releases a lock.
func isLocking(name string) bool {
	return slices.Contains([]string{"lock", "rlock", "unlock", "runlock"}, strings.ToLower(name))
}
