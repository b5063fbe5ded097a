package instrument

import (
	"go/ast"
	"go/token"
	"go/types"
	"regexp"
	"strings"
)

// This file distinguishes a server's state from local variables and RPC messages. The state
// consists of the package-level variables, and everything that is reachable from a method's
// pointer receiver.

// stateInfo classifies the types and variables of a package.
type stateInfo struct {
	stateTypes  map[types.Type]bool // the named types that are a part of the state
	serverTypes map[types.Type]bool // the state types that have RPC handlers

	assignedValues map[*types.Var][]ast.Expr // every expression that is assigned to a variable
	captured       map[*types.Var]bool       // the outer variables that a closure assigns to
	appendedTo     map[*types.Var]bool       // the fields that grow by append
	escaping       map[*types.Var]bool       // the fields whose writes instrumentation may miss
}

// findState fills p.stateInfo.
func (p *packageInfo) findState(funcs []function) {
	p.stateInfo = stateInfo{
		stateTypes:     map[types.Type]bool{},
		serverTypes:    map[types.Type]bool{},
		assignedValues: map[*types.Var][]ast.Expr{},
		captured:       map[*types.Var]bool{},
		appendedTo:     map[*types.Var]bool{},
		escaping:       map[*types.Var]bool{},
	}
	for _, fn := range funcs {
		p.recordAssignments(fn.Body, fn.Pos())
		if fn.Recv.NumFields() != 1 || isExempt(fn.FuncDecl) {
			continue
		}
		if receiver, ok := p.typeOf(fn.Recv.List[0].Type).(*types.Pointer); ok {
			p.addStateTypes(receiver)
			if isHandler(fn.FuncDecl) {
				p.serverTypes[receiver.Elem()] = true
			}
		}
	}
	for _, fn := range funcs {
		p.markEscaping(fn)
	}
}

// addStateTypes adds the named types that a value of type t holds, except for RPC messages.
func (p *packageInfo) addStateTypes(t types.Type) {
	switch t := types.Unalias(t).(type) {
	case *types.Chan:
		return // a channel's elements are in transit, like messages
	case containerType:
		p.addStateTypes(t.Elem())
	case *types.Struct:
		for field := range t.Fields() {
			p.addStateTypes(field.Type())
		}
	case *types.Named:
		name := t.Obj().Name()
		isMessage := p.requestTypes[name] || p.replyTypes[name]
		if !isMessage && !p.stateTypes[t] {
			p.stateTypes[t] = true
			p.addStateTypes(t.Underlying())
		}
	}
}

// recordAssignments records the assignments in the body of a function or closure, which begins at
// funcPos.
func (p *packageInfo) recordAssignments(body *ast.BlockStmt, funcPos token.Pos) {
	ast.Inspect(body, func(n ast.Node) bool {
		if closure, ok := n.(*ast.FuncLit); ok {
			p.recordAssignments(closure.Body, closure.Pos())
			return false
		}
		for _, w := range assignmentsOf(n) {
			if v := p.variableOf(w.target); v != nil {
				p.assignedValues[v] = append(p.assignedValues[v], w.value)
				if v.Pos() < funcPos {
					p.captured[v] = true
				}
			}
			field, isField := w.target.(*ast.SelectorExpr)
			call, isCall := w.value.(*ast.CallExpr)
			if isField && isCall && lastName(call.Fun) == "append" {
				p.appendedTo[p.variableOf(field.Sel)] = true
			}
		}
		return true
	})
}

// isServerOrStatePointer reports whether the fields of x are state: x is a server, or points to a
// state struct.
func (p *packageInfo) isServerOrStatePointer(x ast.Expr) bool {
	pointer, ok := p.typeOf(x).(*types.Pointer)
	if !ok {
		return p.serverTypes[p.typeOf(x)]
	}
	_, isStruct := pointer.Elem().Underlying().(*types.Struct)
	return isStruct && p.stateTypes[pointer.Elem()]
}

// enclosingStateVar returns the innermost field of the state, or the package-level variable, that
// contains x. For rf.log[i], that is the field log. It returns nil if x is not a part of the
// state.
//
// If indirect is true, enclosingStateVar examines the memory that x refers to instead of x itself.
// After m := kv.data, the variable m is not state, but its map is.
func (p *packageInfo) enclosingStateVar(x ast.Expr, indirect bool) *types.Var {
	if v := p.variableOf(x); v != nil {
		if p.isGlobal(v) {
			return v
		}
		if original := p.aliasedBy(v); indirect && original != nil {
			return p.enclosingStateVar(original, true)
		}
	}
	base := baseOf(x)
	if base == nil {
		return nil
	}
	outer := p.enclosingStateVar(base, indirect || is[*ast.StarExpr](x) || p.isReference(base))
	selector, ok := x.(*ast.SelectorExpr)
	if !ok || p.variableOf(selector.Sel) == nil {
		return outer
	}
	if outer != nil || p.fieldsAreState(base, indirect) {
		return p.variableOf(selector.Sel)
	}
	return nil
}

// fieldsAreState is like isServerOrStatePointer, but if indirect is true, it also accepts a value
// receiver. Such a receiver is a copy of a state struct, but the memory that its fields refer to
// is shared.
func (p *packageInfo) fieldsAreState(x ast.Expr, indirect bool) bool {
	sharesMemory := indirect && p.isReceiver(x) && p.stateTypes[p.typeOf(x)]
	return sharesMemory || p.isServerOrStatePointer(x)
}

// aliasedBy returns the expression that the local variable v aliases, such as kv.data after v :=
// kv.data, or nil. The variable must be assigned exactly once, from a part of a global or of an
// earlier variable.
func (p *packageInfo) aliasedBy(v *types.Var) ast.Expr {
	values := p.assignedValues[v]
	if v.Kind() != types.LocalVar || len(values) != 1 {
		return nil
	}
	source := p.variableOf(rootOf(values[0]))
	if source == nil {
		return nil
	}
	if source.Pos() < v.Pos() || p.isGlobal(source) {
		return values[0]
	}
	return nil
}

// knownPointerUsers matches the functions whose effect on a pointer argument is known: encoders,
// decoders, and package atomic except for CompareAndSwap.
var knownPointerUsers = regexp.MustCompile(`^atomic\.[^C]|\.(Encode|Decode|Marshal|Unmarshal)$`)

// markEscaping adds to p.escaping the fields whose writes can't be tracked reliably, because fn
// passes their address to unknown code, or uses a compare-and-swap, which may or may not write.
func (p *packageInfo) markEscaping(fn function) {
	ast.PreorderStack(fn.Body, nil, func(n ast.Node, ancestors []ast.Node) bool {
		var escaped ast.Expr
		if operand := addressOperand(n); lastName(operand) != "" {
			call, isArgument := ancestors[len(ancestors)-1].(*ast.CallExpr)
			if !isArgument || !knownPointerUsers.MatchString(types.ExprString(call.Fun)) {
				escaped = operand
			}
		}
		method, isSelector := n.(*ast.SelectorExpr)
		if isSelector && strings.HasPrefix(method.Sel.Name, "CompareAnd") {
			escaped = method.X
		}

		if v := p.enclosingStateVar(escaped, false); v != nil {
			p.escaping[v] = true
			for _, field := range nestedFields(v.Type()) {
				p.escaping[field] = true
			}
		}
		return true
	})
}
