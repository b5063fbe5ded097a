package instrument

import (
	"go/ast"
	"go/constant"
	"go/types"
	"slices"
)

// This file chooses the notes that surround a statement. A [note] describes a source line; an
// inserted call records each execution of that line, so that a failure report can quote it. A
// statement's start note is recorded just before the statement runs.

// statementNotes returns the notes to record before and after a statement. The notes within its
// blocks and conditions are not included.
func (f *file) statementNotes(s ast.Stmt) (before, after []note) {
	if isClause(s) || !f.wantsNotes || f.onlyLogs(s) {
		return nil, nil
	}
	if labeled, ok := s.(*ast.LabeledStmt); ok {
		return f.statementNotes(labeled.Stmt)
	}

	start := f.startNote(s)
	if isWorthRecording(start, s) {
		before = append(before, start)
	}
	mayBlock := start.kind == waitNote || start.kind == rpcNote
	resumesAfter := mayBlock && canAppendTo(s)
	resumesInDefer := start.kind == waitNote && is[*ast.ReturnStmt](s)
	if resumesAfter || resumesInDefer {
		after = append(after, note{kind: resumeNote, label: start.label, pos: start.pos})
	}

	writes := f.immediateWriteNotes(s)
	if isSimpleStmt(s) {
		return before, append(after, writes...)
	}
	// In "if x := f(); cond", no statement can be inserted after the assignment, so the write is
	// recorded before the if statement, and without its value.
	for i := range writes {
		writes[i].values = pattern{}
	}
	return append(writes, before...), after
}

// isWorthRecording reports whether a statement with the given start note communicates, returns,
// calls a function, or may panic.
func isWorthRecording(start note, s ast.Stmt) bool {
	if start.kind != statementNote || start.calls != nil || start.label == "close" ||
		start.label == sleepLabel {
		return true
	}
	return slices.ContainsFunc(immediateNodes(s), mayPanic)
}

// sleepLabel is the label of the note for a call of time.Sleep.
const sleepLabel = "Sleep"

// mayPanic reports whether n is one of the usual causes of a panic.
func mayPanic(n ast.Node) bool {
	switch n := n.(type) {
	case *ast.IndexExpr, *ast.SliceExpr, *ast.TypeAssertExpr, *ast.StarExpr:
		return true
	case *ast.CallExpr:
		return isFatalCall(n)
	}
	return false
}

// startNote returns the note that describes what a statement is about to do.
func (f *file) startNote(s ast.Stmt) note {
	n := note{kind: statementNote, pos: s.Pos(), quoteEnd: f.quotableEnd(s),
		calls: f.calleeNames(s), isMinor: true}
	f.describeExpressions(&n, s)
	switch s := s.(type) {
	case *ast.ReturnStmt:
		f.describeReturn(&n, s)
	case *ast.SendStmt:
		n.kind = waitNote
		n.label = "a send"
		n.reads = f.readsOf(s.Value)
	case *ast.SelectStmt:
		f.describeSelect(&n, s)
	case *ast.RangeStmt:
		if _, isMap := f.typeOf(s.X).Underlying().(*types.Map); isMap && f.dependsOnMapOrder(s) {
			n.kind = rangeNote
			n.isMinor = false
		}
	}
	return n
}

// describeExpressions adds to a start note what the statement's expressions read, call and receive.
func (f *file) describeExpressions(n *note, s ast.Stmt) {
	isCovered := map[ast.Node]bool{} // subexpressions of expressions already handled
	for _, node := range immediateNodes(s) {
		if x, ok := node.(ast.Expr); ok && !isCovered[x] {
			n.reads.add(f.readsOf(x)...)
			n.isMinor = n.isMinor && onlyCopies(x)
			n.scopeEnd = max(n.scopeEnd, x.End())
			for part := range ast.Preorder(x) {
				isCovered[part] = true
			}
		}
		switch x := node.(type) {
		case *ast.CallExpr:
			f.describeCall(n, x)
		case *ast.UnaryExpr:
			if isReceive(x) && f.canRecordEndOf(s) {
				n.kind = waitNote
				n.label = "a receive"
				n.targets = varSet{nameKey(x.X)}
			}
		}
	}
}

// canRecordEndOf reports whether a later note shows that a wait in s is over. Without such a note,
// a report would wrongly show the goroutine as still blocked.
func (f *file) canRecordEndOf(s ast.Stmt) bool {
	return canAppendTo(s) || is[*ast.ReturnStmt](s) || f.isRecordedIf(s)
}

// describeReturn completes the start note of a return statement.
func (f *file) describeReturn(n *note, s *ast.ReturnStmt) {
	if n.kind == statementNote {
		n.kind, n.values = returnNote, f.resultsPattern(s)
	}
	// Give accessors such as lastIndex a low priority, or they would appear in every report.
	// Predicates are exempt because they affect control flow, and so are functions that return a
	// slice, map or pointer, which can cause aliasing bugs.
	if f.inHelper && !returnsOnly(f.fn, "bool") && !slices.ContainsFunc(s.Results, f.isReference) {
		n.isMinor = true
	}
	if s.Results == nil {
		n.reads = f.readsOf(parameters(f.fn.Type.Results)...)
	}
}

// describeCall adds a call to the start note of its statement.
func (f *file) describeCall(n *note, call *ast.CallExpr) {
	name := lastName(call.Fun)
	receiver := baseOf(call.Fun)
	_, isInPackage := f.staticCallee(call)
	isExternalMethod := !isInPackage && receiver != nil && f.packageOf(receiver) == ""
	mayBeCondVar := isExternalMethod && call.Args == nil
	isBuiltin := !isInPackage && receiver == nil

	switch {
	case isExternalMethod && rpcArguments(call) != nil:
		f.describeRPC(n, call)
	case mayBeCondVar && f.isCondOperation(call):
		n.kind = signalNote
		if name == "Wait" {
			n.kind = waitNote
			n.label = name
		}
		n.targets = varSet{nameKey(receiver)}
	case isBuiltin && name == "close", name == sleepLabel && n.kind == statementNote:
		n.label = name
	case n.kind == statementNote && f.callHasSideEffect(call):
		if n.label == "" {
			n.label = name
		}
		n.targets.add(functionKey(name))
	}
}

// isCondOperation reports whether a call looks like a method of a sync.Cond or a WaitGroup's Wait.
func (f *file) isCondOperation(call *ast.CallExpr) bool {
	name := lastName(call.Fun)
	if name == "Wait" {
		return f.resultUnused[call]
	}
	return name == "Signal" || name == "Broadcast"
}

// rpcArgumentCounts maps each method of labrpc.ClientEnd that sends a message to its number of
// arguments.
var rpcArgumentCounts = map[string]int{"Send": 2, "Call": 3, "Do": 3, "Go": 4, "Begin": 4}

// rpcArguments returns the arguments of a call that looks like an RPC, beginning with the RPC's
// method and request. For any other call, it returns nil.
func rpcArguments(call *ast.CallExpr) []ast.Expr {
	name := lastName(call.Fun)
	count, ok := rpcArgumentCounts[name]
	switch {
	case ok && len(call.Args) == count:
		return call.Args
	case name == "Call" && len(call.Args) == count+1: // the course of 2025 passes the server first
		return call.Args[1:]
	}
	return nil
}

// describeRPC fills in a start note for an RPC, with the RPC's method name and the variables that
// its request reads.
func (f *file) describeRPC(n *note, call *ast.CallExpr) {
	args := rpcArguments(call)
	method, request := args[0], args[1]
	n.kind = rpcNote
	n.reads = f.readsOf(request)
	n.label = ""
	if value := f.info.Types[method].Value; value != nil && value.Kind() == constant.String {
		n.label = constant.StringVal(value)
	}
	// If the request is a parameter, the function is a wrapper such as sendRequestVote.
	v := f.variableOf(rootOf(request))
	n.isMinor = v != nil && v.Kind() == types.ParamVar
}

// describeSelect completes the start note of a select. With a default case, a select never blocks,
// and counts as a signal on the channels to which it sends.
func (f *file) describeSelect(n *note, s *ast.SelectStmt) {
	n.kind = waitNote
	n.label = "select"
	var sendChannels varSet
	for _, clause := range s.Body.List {
		switch comm := clause.(*ast.CommClause).Comm.(type) {
		case nil:
			n.kind = signalNote
		case *ast.SendStmt:
			n.pos = comm.Pos()
			n.reads.add(f.readsOf(comm.Value)...)
			sendChannels.add(nameKey(comm.Chan))
		default:
			n.targets.add(f.startNote(comm).targets...)
		}
	}
	if n.kind == signalNote {
		n.targets = sendChannels
	} else if sendChannels == nil { // The keyword alone does not say what is awaited.
		n.code = "select {"
		for _, clause := range s.Body.List {
			n.code += " " + f.joinLines(clause.Pos(), clause.Pos())
		}
	}
}

// calleeNames returns the names of the functions that a node calls and that may have notes of their
// own. The node may be nil.
func (f *file) calleeNames(n ast.Node) orderedSet[string] {
	var names orderedSet[string]
	for _, call := range immediateCalls(n) {
		name := lastName(call.Fun)
		base := baseOf(call.Fun)
		mayBeOtherPackage := base != nil && f.packageOf(base) != "time"
		mayHaveNotes := mayBeOtherPackage || f.possibleCallees(call) != nil
		if mayHaveNotes && !isLockMethod(name) && !killNames.MatchString(name) {
			names.add(name)
		}
		if f.callsFuncValue(call) {
			names.add(funcValue)
		}
	}
	return names
}

// callsFuncValue reports whether a call invokes a function literal, or a function that is stored in
// a variable, a field or an element.
func (f *file) callsFuncValue(call *ast.CallExpr) bool {
	switch fun := ast.Unparen(call.Fun).(type) {
	case *ast.FuncLit:
		return true
	case *ast.SelectorExpr:
		return f.variableOf(fun.Sel) != nil
	}
	return f.variableOf(rootOf(call.Fun)) != nil
}
