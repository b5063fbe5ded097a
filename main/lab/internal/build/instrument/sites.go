package instrument

import (
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"strings"
)

// This file inserts sites: points next to a synchronizing operation at which the simulator may
// stall (pause) a goroutine. For example:
//
//	labstall.At(&labSites0[3]); rf.mu.Lock()
//
// Stored test cases name a site by its number within its function, so the order in which sites are
// added must not change.

// A side says whether a site precedes or follows its operation.
type side int

const (
	beforeOp side = iota
	afterOp
)

// addSite adds a site to the file's table, and returns an expression for its address. The site
// lies between the operation op and neighbor, which is usually the previous or next statement.
func (f *file) addSite(op place, side side, neighbor place) string {
	funcName := f.fn.Name.Name
	qualifier := f.Name.Name
	if receiver := receiverTypeName(f.fn); receiver != "" {
		qualifier += "." + receiver
	}
	number := len(f.sites.elements) - f.firstSite + 1
	key := fmt.Sprintf("%s.%s#%d", qualifier, funcName, number)
	return f.sites.add(fmt.Sprintf("{Key: %q, Func: %q, Op: %s, After: %t, Other: %s}", key,
		funcName, f.sitePlaceLiteral(op), side == afterOp, f.sitePlaceLiteral(neighbor)))
}

// sitePlaceLiteral returns the source of a stall.Place within a stall.Site.
func (f *file) sitePlaceLiteral(p place) string {
	const maxCodeRunes = 120
	return f.placeLiteral(p, f.joinLines(p.pos, p.pos), maxCodeRunes)
}

// insertSiteAfter inserts, at pos, a site that follows op and precedes next.
func (f *file) insertSiteAfter(op place, pos token.Pos, next place) {
	f.insert(pos, "; labstall.At("+f.addSite(op, afterOp, next)+"); ")
}

// insertSiteInBody inserts a site at the start of the body of an if or for statement whose header
// contains op.
func (f *file) insertSiteInBody(op place, body *ast.BlockStmt) {
	f.insertSiteAfter(op, body.Lbrace+1, firstPlace(body.List, body.Rbrace))
}

// firstPlace returns the place of the first statement, or of blockEnd if there are no statements.
func firstPlace(statements []ast.Stmt, blockEnd token.Pos) place {
	if len(statements) == 0 {
		return place{label: "the end of the block", pos: blockEnd}
	}
	return place{label: "the next statement", pos: statements[0].Pos()}
}

// addSites inserts the sites that belong to one node, excluding nested blocks.
func (f *file) addSites(n ast.Node) {
	switch n := n.(type) {
	case *ast.BlockStmt:
		f.instrumentStatements(n.List, n.Lbrace, n.Rbrace)
	case *ast.CaseClause:
		f.instrumentStatements(n.Body, n.Colon, n.End())
	case *ast.CommClause:
		if len(n.Body) > 0 {
			op := place{label: "a case of select", pos: n.Case}
			f.insertSiteAfter(op, n.Colon+1, firstPlace(n.Body, n.End()))
		}
		f.instrumentStatements(n.Body, n.Colon, n.End())
	case *ast.ForStmt:
		if op, ok := f.firstSyncOp(n.Cond); ok {
			f.insertSiteInBody(op.place, n.Body)
		}
	case *ast.IfStmt: // a stall between a check and its consequence exposes races
		if op, _ := f.firstSyncOp(n.Init, n.Cond); op.siteAfter {
			f.insertSiteInBody(op.place, n.Body)
		}
	case *ast.RangeStmt:
		if seemsToRangeOverChannel(n) {
			f.insertSiteInBody(place{label: "a receive", pos: n.For}, n.Body)
		}
	case *ast.BinaryExpr: // n.Store(n.Load() + 1) needs a site within the expression
		if op, ok := f.syncOpOf(n.X); ok && strings.Contains(op.label, "Load") {
			use := place{label: "its use", pos: n.OpPos}
			f.wrap(n.X, "After", f.addSite(op.place, afterOp, use))
		}
	case *ast.CallExpr:
		f.addSiteToCallback(n)
	}
}

// instrumentStatements inserts the sites and the notes around the statements of a block. A note
// records that a statement was executed. Notes are placed between a statement and its sites, so
// that a goroutine can't stall between executing a statement and recording it.
func (f *file) instrumentStatements(list []ast.Stmt, blockStart, blockEnd token.Pos) {
	previous := place{label: "the start of the block", pos: blockStart}
	for i, s := range list {
		before, after := f.statementNotes(s)
		f.oldReads = ""
		switch {
		case is[*ast.DeferStmt](s) && before != nil: // record the call when it runs
			f.insert(s.End(), "; defer func() { "+f.emitNotes(before...)+"}()")
			before = nil
		case is[*ast.ReturnStmt](s) && after != nil:
			f.insert(s.Pos(), "defer "+f.emitNotes(after...))
		case after != nil:
			f.insert(s.End(), "; "+strings.TrimSuffix(f.emitNotes(after...), "; "))
		}
		if !isClause(s) {
			f.addSitesAround(s, previous, firstPlace(list[i+1:], blockEnd))
		}
		f.insert(s.Pos(), f.emitNotes(before...)+f.oldReads)
		previous = place{label: "the statement before", pos: s.Pos()}
	}
}

// addSitesAround inserts the sites before and after a statement, given its two neighbors.
func (f *file) addSitesAround(s ast.Stmt, previous, next place) {
	switch s := s.(type) {
	case *ast.GoStmt:
		op := place{label: "go", pos: s.Go}
		f.addSiteToGoroutine(op, s.Call.Fun)
		f.insertSiteAfter(op, s.End(), next)
	case *ast.DeferStmt: // deferred calls run in reverse order, so insert the site first
		if op, _ := f.syncOpOf(s.Call); op.siteAfter {
			op.label = "the deferred " + op.label
			site := f.addSite(op.place, afterOp, place{label: "the return", pos: f.body.Rbrace})
			f.insert(s.Pos(), "defer labstall.At("+site+"); ")
		}
	default:
		op, _ := f.firstSyncOp(s)
		if f.isUnguardedWrite(s) {
			op = syncOp{place: place{label: "a write", pos: s.Pos()}, siteBefore: true}
		}
		if op.siteBefore {
			f.insert(s.Pos(), "labstall.At("+f.addSite(op.place, beforeOp, previous)+"); ")
		}
		if op.siteAfter && canAppendTo(s) {
			f.insertSiteAfter(op.place, s.End(), next)
		}
	}
}

// addSiteToCallback handles the calls that start a goroutine: time.AfterFunc, and the method Go of
// a sync.WaitGroup or an errgroup.Group.
func (f *file) addSiteToCallback(call *ast.CallExpr) {
	fun, ok := call.Fun.(*ast.SelectorExpr)
	if !ok {
		return
	}
	op := place{label: fun.Sel.Name, pos: call.Pos()}
	switch {
	case op.label == "AfterFunc" && f.importNamed(fun.X) == "time" && len(call.Args) == 2:
		f.addSiteToGoroutine(op, call.Args[1])
	case op.label == "Go" && len(call.Args) == 1 && is[*ast.FuncLit](call.Args[0]):
		f.addSiteToGoroutine(op, call.Args[0])
	}
}

// addSiteToGoroutine wraps the function of a new goroutine, so that it may stall before it begins.
func (f *file) addSiteToGoroutine(op place, fn ast.Expr) {
	if !f.isUsableAsValue(fn) {
		return
	}
	start := place{label: "the start of the goroutine", pos: fn.Pos()}
	if literal, ok := ast.Unparen(fn).(*ast.FuncLit); ok {
		start = firstPlace(literal.Body.List, literal.Body.Rbrace)
	}
	f.wrap(fn, "Go", f.addSite(op, afterOp, start))
}

// isUsableAsValue reports whether fn can certainly be passed as an argument. A built-in or generic
// function cannot, and a function of another package may be generic.
func (f *file) isUsableAsValue(fn ast.Expr) bool {
	switch fn := ast.Unparen(fn).(type) {
	case *ast.Ident:
		return !f.genericFuncs[fn.Name] && types.Universe.Lookup(fn.Name) == nil
	case *ast.SelectorExpr:
		return f.importNamed(fn.X) == ""
	case *ast.FuncLit, *ast.CallExpr, *ast.StarExpr:
		return true
	}
	return false
}
