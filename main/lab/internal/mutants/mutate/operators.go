package mutate

import (
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"6.824/main/lab/internal/build/edit"
)

// The mutation operators. Their names appear in the names of mutants.
const (
	splitLock        = "split"      // unlocks and relocks in the middle of a critical section
	dropSave         = "drop-save"  // skips a call whose name begins with persist or save
	dropCall         = "drop-call"  // skips any other call statement, a go statement, or a send
	dropWrite        = "drop-write" // skips an assignment to a field, or to an element of a field
	changeComparison = "compare"    // changes a comparison, such as < to <=
	dropCondition    = "drop-cond"  // makes an operand of && or ||, or an if's condition, constant
	runInGoroutine   = "go"         // moves a call statement or a send into a new goroutine
)

// Operators lists the names of all mutation operators.
var Operators = []string{
	splitLock, dropSave, dropCall, dropWrite, changeComparison, dropCondition, runInGoroutine,
}

// A mutator applies the operators to one function.
type mutator struct {
	fn          *function
	splitPoints map[ast.Stmt]heldLock // result of [findSplitPoints]

	mutants  []*Mutant
	counts   map[string]int // number of mutants so far, by operator
	probePos token.Pos      // value of [Mutant.probePos] for the node that is being visited
}

// mutateFunction returns all mutants of fn, in the order of the source.
func mutateFunction(fn *function, splitPoints map[ast.Stmt]heldLock) []*Mutant {
	m := &mutator{fn: fn, splitPoints: splitPoints, counts: map[string]int{}}
	ast.PreorderStack(fn.decl.Body, nil, m.visit)
	return m.mutants
}

// visit adds the mutants of node, and reports whether its children should be visited.
func (m *mutator) visit(node ast.Node, ancestors []ast.Node) bool {
	if len(ancestors) == 0 { // This is the function's body.
		return true
	}
	parent := ancestors[len(ancestors)-1]
	if ifStmt, ok := parent.(*ast.IfStmt); ok && node == ifStmt.Cond && m.fn.isAssertion(ifStmt) {
		return false
	}
	m.probePos = m.findProbePos(node, ancestors)

	switch node := node.(type) {
	case *ast.GenDecl:
		return node.Tok == token.VAR // Constants and types are not mutated.
	case *ast.BinaryExpr:
		if node.Op == token.LAND || node.Op == token.LOR {
			m.mutateOperands(node)
		} else {
			m.mutateComparison(node)
		}
	case *ast.IfStmt:
		m.mutateIf(node)
	}

	if stmt, ok := node.(ast.Stmt); ok && isInStatementList(stmt, parent) {
		if m.fn.isDiagnostic(stmt) {
			return false
		}
		m.mutateStatement(stmt)
	}
	return true
}

// findProbePos returns the position for node's coverage probe, a statement that records that node
// was reached. That is the start of the innermost enclosing statement in a block or, failing that,
// the start of the function's body.
func (m *mutator) findProbePos(node ast.Node, ancestors []ast.Node) token.Pos {
	for _, parent := range slices.Backward(ancestors) {
		if _, ok := node.(*ast.LabeledStmt); ok {
			break // A goto would jump over a statement before the label.
		}
		if isInStatementList(node, parent) {
			return node.Pos()
		}
		node = parent
	}
	return m.fn.decl.Body.Lbrace + 1
}

// add adds a mutant that consists of edits. The argument change is its description for the user.
func (m *mutator) add(operator, change string, edits ...edit.Edit) {
	m.counts[operator]++
	path := filepath.ToSlash(m.fn.relativePath)
	name := fmt.Sprintf("%s/%s/%s/%d", path, m.fn.qualifiedName(), operator, m.counts[operator])
	m.mutants = append(m.mutants, &Mutant{
		Name:     name,
		Operator: operator,
		Change:   change,
		Line:     m.fn.line(edits[0].At),
		fn:       m.fn,
		edits:    edits,
		probePos: m.probePos,
	})
}

// wrap returns the edits that insert text before and after node.
func wrap(node ast.Node, before, after string) []edit.Edit {
	return []edit.Edit{edit.Insert(node.Pos(), before), edit.Insert(node.End(), after)}
}

// addSkip adds a mutant that skips stmt. The text of stmt stays, so no variable becomes unused.
func (m *mutator) addSkip(operator, change string, stmt ast.Stmt) {
	m.add(operator, change, wrap(stmt, "if false { ", " }")...)
}

// mutateStatement adds the mutants that unlock before stmt, skip it, or run it concurrently.
func (m *mutator) mutateStatement(stmt ast.Stmt) {
	if lock, ok := m.splitPoints[stmt]; ok {
		relock := lock.owner + lock.release + "; " + lock.owner + lock.acquire + "; "
		m.add(splitLock, "unlocks and locks again before the line",
			edit.Insert(stmt.Pos(), relock))
	}

	switch stmt := stmt.(type) {
	case *ast.ExprStmt:
		m.mutateCall(stmt)
	case *ast.GoStmt:
		m.addSkip(dropCall, "drops the goroutine", stmt)
	case *ast.SendStmt:
		m.addSkip(dropCall, "drops the send", stmt)
		m.add(runInGoroutine, "sends in a goroutine", wrap(stmt, "go func() { ", " }()")...)
	case *ast.IncDecStmt:
		if isField(stmt.X) {
			m.addSkip(dropWrite, "does not set "+types.ExprString(stmt.X), stmt)
		}
	case *ast.AssignStmt:
		m.mutateAssignment(stmt)
	}
}

// saveNamePattern matches the names of functions that write state to disk.
var saveNamePattern = regexp.MustCompile(`^(?i:persist|save)`)

// mutateCall adds the mutants of a call statement.
func (m *mutator) mutateCall(stmt *ast.ExprStmt) {
	call, ok := m.fn.asCall(stmt)
	if !ok || lockMethodPattern.MatchString(call.name) { // An unpaired Unlock is a trivial bug.
		return
	}
	if saveNamePattern.MatchString(call.name) {
		m.addSkip(dropSave, "drops the save", stmt)
	} else {
		m.addSkip(dropCall, "drops the call", stmt)
	}

	isLibraryCall := call.pkg != "" || call.name == "Wait" || isBuiltin(call.name)
	if !isLibraryCall {
		m.add(runInGoroutine, "calls in a goroutine", edit.Insert(stmt.Pos(), "go "))
	}
}

// mutateAssignment adds, for each field that stmt assigns, a mutant that leaves it unchanged.
func (m *mutator) mutateAssignment(stmt *ast.AssignStmt) {
	isOneLine := m.fn.line(stmt.Pos()) == m.fn.line(stmt.End())
	for i, target := range stmt.Lhs {
		if !isField(target) {
			continue
		}
		change := "does not set " + types.ExprString(target)
		switch {
		case len(stmt.Lhs) == 1 && m.fn.mustEvaluate(stmt.Rhs[0]):
			// "r.x = f()" becomes "if false { _ = r.x }; _ = f()".
			m.add(dropWrite, change,
				edit.Insert(stmt.Pos(), "if false { _ = "),
				edit.Replace(stmt.TokPos, len(stmt.Tok.String()), "}; _ ="))
		case len(stmt.Lhs) == 1:
			m.addSkip(dropWrite, change, stmt)
		case isOneLine: // Duplicating a multi-line statement could shift the line numbers.
			// "r.x, y = 1, 2" becomes "if false { r.x, y = 1, 2 } else { y = 2 }".
			rest := m.assignmentWithout(stmt, i)
			m.add(dropWrite, change, wrap(stmt, "if false { ", " } else { "+rest+" }")...)
		}
	}
}

// assignmentWithout returns the text of a multiple assignment without the target at index. If the
// corresponding value must still be evaluated, it is assigned to the blank identifier.
func (m *mutator) assignmentWithout(stmt *ast.AssignStmt, index int) string {
	var targets, values []string
	for _, target := range stmt.Lhs {
		targets = append(targets, m.fn.source(target))
	}
	for _, value := range stmt.Rhs {
		values = append(values, m.fn.source(value))
	}

	if len(values) == 1 || m.fn.mustEvaluate(stmt.Rhs[index]) {
		targets[index] = "_"
	} else {
		targets = slices.Delete(targets, index, index+1)
		values = slices.Delete(values, index, index+1)
	}
	return strings.Join(targets, ", ") + " = " + strings.Join(values, ", ")
}

// mutateIf adds a mutant that behaves as if the author had forgotten the condition. A guard clause
// such as "if stale { return }" is then never taken, and any other body always runs.
func (m *mutator) mutateIf(stmt *ast.IfStmt) {
	if m.fn.isAssertion(stmt) {
		return
	}
	isGuard := endsWithJump(stmt.Body.List, token.BREAK, token.CONTINUE, token.GOTO)
	m.addConstantCondition(stmt.Cond, !isGuard)
}

// mutateOperands adds, for each operand of && or ||, a mutant that ignores the operand.
func (m *mutator) mutateOperands(expr *ast.BinaryExpr) {
	neutralValue := expr.Op == token.LAND
	for _, operand := range []ast.Expr{expr.X, expr.Y} {
		// In a chain such as a && b && c, only the individual terms are dropped.
		inner, ok := ast.Unparen(operand).(*ast.BinaryExpr)
		if !ok || inner.Op != expr.Op {
			m.addConstantCondition(operand, neutralValue)
		}
	}
}

// addConstantCondition adds a mutant in which condition always has the given value. The condition
// is still evaluated, since it may have side effects.
func (m *mutator) addConstantCondition(condition ast.Expr, value bool) {
	text := types.ExprString(condition)
	if value {
		m.add(dropCondition, "always "+text, wrap(condition, "((", ") || true)")...)
	} else {
		m.add(dropCondition, "never "+text, wrap(condition, "((", ") && false)")...)
	}
}

// similarComparisons maps each comparison to replacements whose result differs in only one of the
// three cases less, equal and greater.
var similarComparisons = map[token.Token][]token.Token{
	token.LSS: {token.LEQ},
	token.LEQ: {token.LSS},
	token.GTR: {token.GEQ},
	token.GEQ: {token.GTR},
	token.EQL: {token.LEQ, token.GEQ},
	token.NEQ: {token.LSS, token.GTR},
}

// mutateComparison adds the mutants that replace the operator of expr, if expr is a comparison.
func (m *mutator) mutateComparison(expr *ast.BinaryExpr) {
	// Replace == and != by an inequality only between non-constant integers, such as Raft terms.
	// For an enumeration constant such as Leader, the order is meaningless.
	isOrdered := m.fn.isVariableInteger(expr.X) && m.fn.isVariableInteger(expr.Y)
	replacements := similarComparisons[expr.Op]
	switch {
	case expr.Op == token.EQL && !isOrdered:
		replacements = []token.Token{token.NEQ}
	case expr.Op == token.NEQ && !isOrdered:
		replacements = []token.Token{token.EQL}
	}

	operatorLength := len(expr.Op.String())
	afterOperator := m.fn.text[m.fn.offset(expr.OpPos)+operatorLength:]
	for _, replacement := range replacements {
		change := fmt.Sprintf("asks %s %s %s",
			types.ExprString(expr.X), replacement, types.ExprString(expr.Y))
		text := replacement.String()
		if strings.HasPrefix(afterOperator, "-") {
			text += " " // Without a space, a<-1 would be a channel send.
		}
		m.add(changeComparison, change, edit.Replace(expr.OpPos, operatorLength, text))
	}
}
