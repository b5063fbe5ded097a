package instrument

import (
	"fmt"
	"go/ast"
	"go/constant"
	"go/token"
	"go/types"
	"slices"
	"strings"
)

// This file lets a note record what its line compares, returns or stores:
//
//	if labstall.If(note, labstall.Value(note, 0, args.Term) > labstall.Value(note, 1, rf.term)) {
//	labstall.Old(note, look); rf.term++; labstall.Wrote(note, look)
//
// An operand is wrapped where it stands, so it is evaluated once, and short circuits stay. The
// function look reads the target of a write, which has no calls. Only a traced run calls it.

// The marks in the pattern of a note: see stall.Note.Values.
const (
	operandMark = "\x00"
	partBegin   = "\x01"
	partEnd     = "\x02"
	unshown     = "…"
)

// A pattern says how a report shows the values of a line.
type pattern struct {
	text     string
	operands []ast.Expr // one for each operandMark
}

// conditionPattern returns the pattern of a condition. There is none for a lone operand, whose
// value is the result.
func (f *file) conditionPattern(cond ast.Expr) (p pattern) {
	for {
		not, ok := ast.Unparen(cond).(*ast.UnaryExpr)
		if !ok || not.Op != token.NOT || isLogical(not.X) {
			break
		}
		cond = not.X
	}
	if isLogical(cond) {
		f.addToPattern(&p, ast.Unparen(cond), nil)
	}
	return p
}

// resultsPattern returns the pattern of a return statement.
func (f *file) resultsPattern(s *ast.ReturnStmt) (p pattern) {
	if f.mayRecurse(s, map[*ast.FuncDecl]bool{}) {
		return pattern{} // The inner calls would overwrite the values.
	}
	for i, result := range s.Results {
		_, isTuple := f.typeOf(result).(*types.Tuple)
		isUnknown := f.typeOf(result) == types.Typ[types.Invalid]
		isLoneCall := is[*ast.CallExpr](ast.Unparen(result)) && len(s.Results) == 1
		if isLoneCall && (isTuple || isUnknown) {
			return pattern{}
		}
		if i > 0 {
			p.text += ", "
		}
		if isLogical(result) || f.isShown(f.typeOf(result)) {
			f.addToPattern(&p, result, s)
		} else {
			p.text += unshown
		}
	}
	return p
}

// mayRecurse reports whether n may call the current function, other than through those in seen.
func (f *file) mayRecurse(n ast.Node, seen map[*ast.FuncDecl]bool) bool {
	return containsNode(n, func(n ast.Node) bool {
		call, isCall := n.(*ast.CallExpr)
		if !isCall {
			return false
		}
		fn, isKnown := f.staticCallee(call)
		if !isKnown || seen[fn.FuncDecl] {
			return false
		}
		seen[fn.FuncDecl] = true
		return fn.FuncDecl == f.fn || f.mayRecurse(fn.Body, seen)
	})
}

// isLogical reports whether x is a comparison, or has the operator &&, || or !.
func isLogical(x ast.Expr) bool {
	switch x := ast.Unparen(x).(type) {
	case *ast.UnaryExpr:
		return x.Op == token.NOT
	case *ast.BinaryExpr:
		return x.Op.Precedence() <= token.EQL.Precedence()
	}
	return false
}

// addToPattern appends x to p. Go may load the variables of unit in any order; nil stands for each
// operand of && and || by itself.
func (f *file) addToPattern(p *pattern, x ast.Expr, unit ast.Node) {
	if !isLogical(x) {
		f.addOperand(p, x, unit)
		return
	}
	switch x := x.(type) {
	case *ast.ParenExpr:
		p.text += "("
		f.addToPattern(p, x.X, unit)
		p.text += ")"
	case *ast.UnaryExpr:
		p.text += "!"
		f.addToPattern(p, x.X, unit)
	case *ast.BinaryExpr:
		if x.Op == token.LAND || x.Op == token.LOR {
			f.addToPattern(p, x.X, unit)
			p.text += " " + x.Op.String() + " "
			f.addToPattern(p, x.Y, unit)
			return
		}
		if unit == nil {
			unit = x
		}
		p.text += partBegin
		f.addOperand(p, x.X, unit)
		p.text += " " + x.Op.String() + " "
		f.addOperand(p, x.Y, unit)
		p.text += partEnd
	}
}

// addOperand appends one operand to p: a mark if it can be wrapped, and otherwise its text.
func (f *file) addOperand(p *pattern, x ast.Expr, unit ast.Node) {
	const longestText = 24
	text := types.ExprString(x)
	switch value := f.constantValue(x); {
	case value != nil && !is[*ast.BinaryExpr](x):
		text = value.String()
	case f.isTyped(x) && !f.hasEffectAfter(x.End(), unit):
		p.text += operandMark
		p.operands = append(p.operands, x)
		return
	}
	if len(text) > longestText {
		text = unshown
	}
	p.text += text
}

// constantValue returns the value of x if that is a constant, and is known.
func (f *file) constantValue(x ast.Expr) constant.Value {
	// The lengths of arrays are made up: see [fakeArrayLengths].
	mayUseLength := func(n ast.Node) bool {
		id, isName := n.(*ast.Ident)
		if isName && f.globalValues[id.Name] != nil {
			return containsNode(f.globalValues[id.Name], is[*ast.CallExpr])
		}
		return is[*ast.CallExpr](n)
	}
	value := f.info.Types[x].Value
	if value == nil || value.Kind() == constant.Unknown || containsNode(x, mayUseLength) {
		return nil
	}
	return value
}

// isTyped reports whether x is sure to have one type in any context. A constant of another package
// may be untyped, and can't be told from a variable there.
func (f *file) isTyped(x ast.Expr) bool {
	switch root := rootOf(x).(type) {
	case *ast.BinaryExpr:
		isShift := root.Op == token.SHL || root.Op == token.SHR
		return !isLogical(root) && (f.isTyped(root.X) || !isShift && f.isTyped(root.Y))
	case *ast.UnaryExpr:
		return root.Op == token.ARROW || f.isTyped(root.X)
	case *ast.CallExpr:
		name := types.ExprString(root.Fun)
		if f.isBuiltin(root) && name != "len" && name != "cap" {
			return (name == "min" || name == "max") && slices.ContainsFunc(root.Args, f.isTyped)
		}
		return true
	case *ast.TypeAssertExpr:
		return true
	default:
		return f.variableOf(root) != nil
	}
}

func (f *file) isBuiltin(call *ast.CallExpr) bool {
	id, isName := ast.Unparen(call.Fun).(*ast.Ident)
	if !isName {
		return false
	}
	_, isBuiltin := f.info.Uses[id].(*types.Builtin)
	return isBuiltin
}

// hasEffectAfter reports whether a part of unit that ends after pos may change a variable, or let
// another goroutine run. Go loads plain variables after such a part, and a wrapper would load them
// before. unit may be nil.
func (f *file) hasEffectAfter(pos token.Pos, unit ast.Node) bool {
	return slices.ContainsFunc(immediateNodes(unit),
		func(n ast.Node) bool { return n.End() > pos && f.hasEffect(n, 0) })
}

// hasEffect is [file.hasEffectAfter] for one node. depth counts the calls that have led to it.
func (f *file) hasEffect(n ast.Node, depth int) bool {
	call, isCall := n.(*ast.CallExpr)
	if !isCall {
		return isReceive(n) || is[*ast.SendStmt](n)
	}
	if f.isBuiltin(call) {
		return len(f.modifiedOperands(call)) > 0
	}
	if f.info.Types[call.Fun].IsType() {
		return false
	}
	fn, isKnown := f.staticCallee(call)
	return !isKnown || depth == maxReadDepth || fn.effect().hasSideEffect ||
		containsNode(fn.Body, func(n ast.Node) bool { return fn.file.hasEffect(n, depth+1) })
}

// isShown reports whether reports may be able to show a value of the type.
func (f *file) isShown(t types.Type) bool {
	switch t.Underlying().(type) {
	case *types.Basic, *types.Slice, *types.Interface: // An unknown type is a basic one.
		return true
	}
	return false
}

// targetPattern returns the pattern for the target of a write in the statement s, such as
// "nextIndex[·]" for rf.nextIndex[i]. Its last operand is the target, and has no mark.
func (f *file) targetPattern(w write, s ast.Node) (p pattern) {
	isCall := func(n ast.Node) bool {
		call, ok := n.(*ast.CallExpr)
		return isReceive(n) || ok && !(f.isBuiltin(call) && lastName(call.Fun) == "len")
	}
	// In i, a[i] = …, the target a[i] is another one afterwards.
	isAssigned := func(n ast.Node) bool {
		part, ok := n.(*ast.Ident)
		isSame := func(other write) bool { return lastName(other.target) == part.Name }
		return ok && part != lastIdent(w.target) && slices.ContainsFunc(assignmentsOf(s), isSame)
	}
	isNew := is[*ast.CompositeLit](rootOf(w.value)) || is[*ast.FuncLit](w.value)
	if w.isIndirect || isNew || f.variableOf(rootOf(w.target)) == nil ||
		!f.isShown(f.typeOf(w.target)) ||
		containsNode(w.target, isCall) || containsNode(w.target, isAssigned) ||
		f.mayChangeIndex(w.target, s) || f.isNeverRead(w.target) {
		return pattern{}
	}

	p.operands = []ast.Expr{w.target}
	for x := w.target; x != nil; x = baseOf(x) {
		switch x := x.(type) {
		case *ast.SelectorExpr:
			p.text = "." + x.Sel.Name + p.text
		case *ast.IndexExpr:
			p.text = "[" + operandMark + "]" + p.text
			p.operands = slices.Insert(p.operands, 0, x.Index)
		case *ast.Ident:
			p.text = x.Name + p.text
			if field, isField := strings.CutPrefix(p.text, x.Name+"."); isField {
				p.text = field
			}
		}
	}
	return p
}

// mayChangeIndex reports whether the statement s may change an index of its own target, as
// m[len(m)] = x and tasks[c.next] = c.allocate() do.
func (f *file) mayChangeIndex(target ast.Expr, s ast.Node) bool {
	return containsNode(target, func(n ast.Node) bool {
		element, ok := n.(*ast.IndexExpr)
		if !ok {
			return false
		}
		isContainer := func(n ast.Node) bool {
			id, ok := n.(*ast.Ident)
			return ok && id.Name == lastName(element.X)
		}
		return containsNode(element.Index, isContainer) ||
			containsNode(element.Index, is[*ast.SelectorExpr]) && f.hasEffectAfter(s.Pos(), s)
	})
}

// isNeverRead reports whether x is a variable that the current function only assigns to. Go
// refuses such a local variable, and must still do so in instrumented code.
func (f *file) isNeverRead(x ast.Expr) bool {
	id, isName := ast.Unparen(x).(*ast.Ident)
	if !isName {
		return false
	}
	isTarget := map[ast.Node]bool{}
	for n := range ast.Preorder(f.fn) {
		var targets []ast.Expr
		switch n := n.(type) {
		case *ast.AssignStmt:
			targets = n.Lhs
		case *ast.RangeStmt:
			targets = []ast.Expr{n.Key, n.Value}
		case *ast.IncDecStmt:
			targets = []ast.Expr{n.X}
		case *ast.Ident:
			if f.info.Uses[n] == f.info.ObjectOf(id) && !isTarget[n] {
				return false
			}
		}
		for _, target := range targets {
			isTarget[ast.Unparen(target)] = true
		}
	}
	return true
}

// look returns the source of the function that reads the operands of a write.
func (f *file) look(p pattern) string {
	var operands []string
	for _, x := range p.operands {
		operands = append(operands, f.sourceOf(x))
	}
	list := strings.Join(operands, ", ")
	if strings.Contains(list, "\n") { // It would move the lines below.
		list = ""
	}
	return fmt.Sprintf("func() []interface{} { return []interface{}{%s} }", list)
}

// lookBefore is like [file.look], for the value that a write replaces. A map has no such value for
// a new key, so storing a zero there is a change.
func (f *file) lookBefore(p pattern) string {
	target, isElement := p.operands[len(p.operands)-1].(*ast.IndexExpr)
	if !isElement {
		return f.look(p)
	}
	if _, isMap := f.typeOf(target.X).Underlying().(*types.Map); !isMap {
		return f.look(p)
	}
	text := f.sourceOf(target)
	if strings.Contains(text, "\n") {
		return f.look(pattern{})
	}
	return fmt.Sprintf("func() []interface{} { if labOld, ok := %s; ok { "+
		"return []interface{}{labOld} }; return nil }", text)
}

// sourceOf returns x as the file spells it.
func (f *file) sourceOf(x ast.Expr) string {
	return string(f.text[f.fset.Position(x.Pos()).Offset:f.fset.Position(x.End()).Offset])
}
