package instrument

import (
	"go/ast"
	"go/token"
	"go/types"
	"slices"
)

// This file inserts the notes that record a function's control flow: its entry, its conditions,
// and the cases that it takes. A [note] describes a source line; an inserted call records each
// execution of that line, so that a failure report can quote it.

// noteFunctionEntry inserts the notes at the beginning of the current function.
func (f *file) noteFunctionEntry() {
	n := f.entryNote(f.fn.Name.Name, f.fn.Pos(),
		parameters(f.fn.Recv, f.fn.Type.Params, f.fn.Type.Results))
	if isHandler(f.fn) {
		n.kind = handlerNote
	}
	f.recordClientOperation()
	f.insert(f.fn.Body.Lbrace+1, f.emitNotes(n))
	f.recordDoOpRequest()
}

// entryNote returns the note for the first line of a function. The note lists the parameters as
// written variables.
func (f *file) entryNote(name string, pos token.Pos, params []ast.Expr) note {
	n := note{kind: funcEntryNote, label: name, pos: pos, isMinor: true}
	for _, param := range params {
		n.targets.add(f.localKey(param))
	}
	return n
}

// noteControlFlow inserts the notes for a function literal, an if statement, a loop, a switch, or
// a case of a select. It ignores other nodes.
func (f *file) noteControlFlow(node ast.Node) {
	switch node := node.(type) {
	case *ast.FuncLit:
		entry := f.entryNote(funcValue, node.Pos(), parameters(node.Type.Params, node.Type.Results))
		entry.scopeEnd = node.End()
		f.insert(node.Body.Lbrace+1, f.emitNotes(entry))
	case *ast.IfStmt:
		f.noteIf(node)
	case *ast.ForStmt:
		f.noteFor(node)
	case *ast.RangeStmt:
		f.noteRetryLoop(node, node.Body)
		_, isChannel := f.typeOf(node.X).Underlying().(*types.Chan)
		if isChannel || seemsToRangeOverChannel(node) {
			received := note{kind: resumeNote, label: "a receive", pos: node.For}
			f.insert(node.Body.Lbrace+1, f.emitNotes(received))
		}
		f.insert(node.Body.Lbrace+1, f.emitNotes(f.writeNotes(node)...))
	case *ast.SwitchStmt:
		f.noteSwitch(node.Body, node.Tag)
	case *ast.TypeSwitchStmt:
		f.noteSwitch(node.Body, node.Assign)
	case *ast.CommClause:
		chosen := note{kind: resumeNote, label: "a case of select", pos: node.Case,
			scopeEnd: node.End()}
		f.insert(node.Colon+1, f.emitNotes(chosen))
		f.insert(node.Colon+1, f.emitNotes(f.immediateWriteNotes(node.Comm)...))
	}
}

// noteIf records the value of an if statement's condition.
func (f *file) noteIf(s *ast.IfStmt) {
	// Notes that precede an "else if" need a block: else { notes; if ... }.
	if elseIf, ok := s.Else.(*ast.IfStmt); ok {
		if before, _ := f.statementNotes(elseIf); before != nil {
			f.insert(elseIf.Pos(), "{ "+f.emitNotes(before...))
			f.insert(elseIf.End(), " }")
		}
	}

	n := f.conditionNote(s.Cond, s)
	n.calls.add(f.calleeNames(s.Init)...)
	switch {
	case checksUnexpectedError(s): // record the check only if the error occurs
		f.insert(s.Body.Lbrace+1, f.emitNotes(n))
	case f.isRecordedIf(s):
		f.recordCondition(s.Cond, n)
	case !f.isTrivialCondition(s.Cond): // The branch only logs, and may lack a return.
		n.isMinor = true
		f.recordCondition(s.Cond, n)
	}
}

// noteFor records a for loop's condition, and a post statement that writes state.
func (f *file) noteFor(loop *ast.ForStmt) {
	f.noteRetryLoop(loop, loop.Body)
	if loop.Cond != nil && !f.isTrivialCondition(loop.Cond) && !isCountingLoop(loop) {
		f.recordCondition(loop.Cond, f.conditionNote(loop.Cond, loop))
	}
	if f.mayAssignState(loop.Post) { // a post statement must stay a single statement
		f.insert(loop.Post.Pos(), "func() { ")
		f.insert(loop.Post.End(), "; "+f.emitNotes(f.immediateWriteNotes(loop.Post)...)+"}()")
	}
}

// noteRetryLoop records each iteration of a loop that makes an RPC, or of an unconditional loop in
// a client's method.
func (f *file) noteRetryLoop(loop ast.Stmt, body *ast.BlockStmt) {
	forLoop, ok := loop.(*ast.ForStmt)
	isClientLoop := ok && forLoop.Cond == nil && f.inClientMethod()
	makesRPC := containsNode(body, func(n ast.Node) bool {
		call, ok := n.(*ast.CallExpr)
		return ok && lastName(call.Fun) == "Call"
	})
	if isClientLoop || makesRPC {
		f.insert(body.Lbrace+1, f.emitNotes(note{kind: loopNote, pos: loop.Pos(), isMinor: true}))
	}
}

// noteSwitch records which case a switch takes. If tag is nil, each case is a condition, and is
// also recorded when it is false.
func (f *file) noteSwitch(body *ast.BlockStmt, tag ast.Node) {
	if !f.effectOf(body).hasSideEffect {
		return
	}
	for _, s := range body.List {
		clause := s.(*ast.CaseClause)
		if tag == nil && clause.List == nil {
			continue // the false conditions already explain the default case
		}
		if tag == nil && len(clause.List) == 1 && !types.IsInterface(f.typeOf(clause.List[0])) {
			n := f.conditionNote(clause.List[0], clause)
			n.scopeEnd = max(n.scopeEnd, body.End()) // the condition also controls the later cases
			f.recordCondition(clause.List[0], n)
			continue
		}
		n := note{kind: conditionNote, pos: clause.Pos(), quoteEnd: clause.Colon,
			scopeEnd: clause.End(), reads: f.readsOf(clause.List...)}
		if tag != nil {
			f.addReads(&n.reads, tag, 0)
		}
		f.insert(clause.Colon+1, f.emitNotes(n))
	}
}

// conditionNote returns the note for the condition of a statement. If the statement contains a
// return or a jump, the condition controls the rest of the function.
func (f *file) conditionNote(cond ast.Expr, s ast.Stmt) note {
	n := note{kind: conditionNote, pos: cond.Pos(), quoteEnd: cond.End(), scopeEnd: s.End(),
		reads: f.readsOf(cond), calls: f.calleeNames(cond), isMinor: f.inHelper}
	if containsNode(s, isJump) {
		n.kind = exitNote
		n.scopeEnd = f.body.End()
	}
	n.targets = f.possibleWrites(f.fn.Body, cond.End(), n.scopeEnd)
	writesReply := func(node ast.Node) bool {
		isControlled := node != nil && cond.End() <= node.Pos() && node.Pos() < n.scopeEnd
		return isControlled && slices.ContainsFunc(targetsOf(node), f.isPartOfReply)
	}
	if containsNode(f.fn.Body, writesReply) {
		n.targets.add(replyKey)
	}
	return n
}
