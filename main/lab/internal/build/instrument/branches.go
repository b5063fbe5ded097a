package instrument

import (
	"go/ast"
	"go/token"
	"go/types"
	"slices"
	"strings"
)

// This file marks the conditions and the cases that a report may quote.

// noteBranch marks the head of an if, a loop, a switch or a case of select.
func (f *file) noteBranch(n ast.Node) {
	if f.unnoted {
		return
	}
	switch n := n.(type) {
	case *ast.FuncLit:
		begin := note{place: place{"func", n.Pos()}, kind: "begin", plain: true, until: n.End()}
		for _, param := range parameters(n.Type.Params, n.Type.Results) {
			begin.on.add(f.localKey(param))
		}
		f.insert(n.Body.Lbrace+1, f.passes([]note{begin}))
	case *ast.IfStmt:
		f.noteIf(n)
	case *ast.ForStmt:
		f.noteRetries(n, n.Body)
		if n.Cond != nil && !f.isRoutine(n.Cond) && (n.Post == nil || !counts(n.Cond)) {
			f.wrap(n.Cond, "If", f.note(f.decision(n.Cond, n)))
		}
		if f.writesState(n.Post) {
			f.insert(n.Post.Pos(), "func() { ")
			f.insert(n.Post.End(), "; "+f.passes(f.writesIn(n.Post))+"}()")
		}
	case *ast.RangeStmt:
		f.noteRetries(n, n.Body)
		notes := f.writeNotes(n)
		if rangesOverChannel(n) {
			notes = slices.Insert(notes, 0, note{place: place{"a receive", n.For}, kind: "resume"})
		}
		f.insert(n.Body.Lbrace+1, f.passes(notes))
	case *ast.SwitchStmt:
		f.noteCases(n.Body, n.Tag)
	case *ast.TypeSwitchStmt:
		f.noteCases(n.Body, n.Assign)
	case *ast.CommClause:
		notes := []note{{place: place{"a case of select", n.Case}, kind: "resume", until: n.End()}}
		f.insert(n.Colon+1, f.passes(append(notes, f.writesIn(n.Comm)...)))
	}
}

// noteRetries marks the rounds of a loop that sends a request, or that a client leaves only from
// within.
func (f *file) noteRetries(loop ast.Stmt, body *ast.BlockStmt) {
	endless, ok := loop.(*ast.ForStmt)
	retries := ok && endless.Cond == nil && f.isClient()
	for n := range ast.Preorder(body) {
		call, ok := n.(*ast.CallExpr)
		retries = retries || (ok && lastName(call.Fun) == "Call")
	}
	if retries && f.detail == Indices {
		f.insert(body.Lbrace+1,
			f.passes([]note{{place: place{pos: loop.Pos()}, kind: "loop", plain: true}}))
	}
}

// counts reports whether a loop's condition only compares its counter with a length or a number.
func counts(cond ast.Expr) bool {
	test, ok := cond.(*ast.BinaryExpr)
	if !ok {
		return false
	}
	call, isCall := test.Y.(*ast.CallExpr)
	_, number := test.Y.(*ast.BasicLit)
	return number || (isCall && lastName(call.Fun) == "len")
}

func (f *file) noteIf(s *ast.IfStmt) {
	if next, ok := s.Else.(*ast.IfStmt); ok {
		if before, _ := f.notesOf(next); before != nil {
			f.insert(next.Pos(), "{ "+f.passes(before))
			f.insert(next.End(), " }")
		}
	}
	n := f.decision(s.Cond, s)
	if s.Init != nil {
		n.calls.add(f.called(s.Init)...)
	}
	switch {
	case checksStorage(s): // that nothing has gone wrong explains no failure
		f.insert(s.Body.Lbrace+1, f.passes([]note{n}))
	case f.decides(s):
		f.wrap(s.Cond, "If", f.note(n))
	}
}

// decides reports whether a statement is an if whose condition gets a note.
func (f *file) decides(stmt ast.Stmt) bool {
	s, ok := stmt.(*ast.IfStmt)
	return ok && !checksStorage(s) && !f.isRoutine(s.Cond) &&
		(f.effectOf(s.Body).acts || (s.Else != nil && f.effectOf(s.Else).acts))
}

// checksStorage reports whether an if tests for an error, and either panics or has got that error
// from saving state or reading it back.
func checksStorage(s *ast.IfStmt) bool {
	test, ok := s.Cond.(*ast.BinaryExpr)
	for ok && test.Op == token.LOR {
		test, ok = test.X.(*ast.BinaryExpr)
	}
	if !ok || test.Op != token.NEQ || lastName(test.Y) != "nil" || len(s.Body.List) == 0 {
		return false
	}
	panics := func(c *ast.CallExpr) bool { return fatal.MatchString(lastName(c.Fun)) }
	return slices.ContainsFunc(callsIn(s), usesStorage) ||
		slices.ContainsFunc(callsIn(s.Body.List[len(s.Body.List)-1]), panics)
}

// noteCases marks the cases of a switch. Without a tag, each is a condition.
func (f *file) noteCases(body *ast.BlockStmt, tag ast.Node) {
	if !f.effectOf(body).acts {
		return
	}
	for _, s := range body.List {
		clause := s.(*ast.CaseClause)
		if tag == nil && len(clause.List) == 1 && !types.IsInterface(f.typeOf(clause.List[0])) {
			n := f.decision(clause.List[0], clause)
			n.until = max(n.until, body.End())
			f.wrap(clause.List[0], "If", f.note(n))
			continue
		} else if tag == nil && clause.List == nil {
			continue
		}
		n := note{place: place{pos: clause.Pos()}, end: clause.Colon, kind: "if",
			reads: f.reads(clause.List...), until: clause.End()}
		if tag != nil {
			f.addReads(&n.reads, tag, 0)
		}
		f.insert(clause.Colon+1, f.passes([]note{n}))
	}
}

// decision returns the note of a statement's condition.
func (f *file) decision(cond ast.Expr, of ast.Stmt) note {
	n := note{place: place{pos: cond.Pos()}, end: cond.End(), kind: "if", reads: f.reads(cond),
		calls: f.called(cond), until: of.End(), plain: f.helper}
	for inner := range ast.Preorder(of) {
		_, returns := inner.(*ast.ReturnStmt)
		if _, jumps := inner.(*ast.BranchStmt); returns || jumps {
			n.kind, n.until = "exit", f.body.End()
		}
	}
	n.on = function{f.fn, f}.mayWrite(cond.End(), n.until)
	// An earlier version of the kit takes the names of the fields from What.
	for _, key := range n.reads {
		if name, _, state := strings.Cut(key, "#"); state {
			n.what = strings.TrimSpace(n.what + " " + name)
		}
	}
	return n
}
