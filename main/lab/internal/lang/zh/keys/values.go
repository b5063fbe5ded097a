package keys

import (
	"go/ast"
	"go/constant"
	"go/token"
	"go/types"
)

// This file finds the strings that an expression may evaluate to.

// assignments holds all values that are given to each variable. A value is nil if it is unknown.
type assignments map[*types.Var][]ast.Expr

func (p *program) assignedValues() assignments {
	all := assignments{}
	add := func(target ast.Expr, values []ast.Expr, i int, isKnown bool) {
		if v := p.variable(target); v != nil && isKnown {
			all[v] = append(all[v], values[i])
		} else if v != nil {
			all[v] = append(all[v], nil)
		}
	}
	for _, file := range p.files {
		for node := range ast.Preorder(file) {
			switch node := node.(type) {
			case *ast.AssignStmt:
				isKnown := node.Tok != token.ADD_ASSIGN && len(node.Rhs) == len(node.Lhs)
				for i, target := range node.Lhs {
					add(target, node.Rhs, i, isKnown)
				}
			case *ast.ValueSpec:
				for i, name := range node.Names {
					if node.Values != nil {
						add(name, node.Values, i, len(node.Values) == len(node.Names))
					}
				}
			}
		}
	}
	return all
}

// variable returns the variable that expr names, or nil. A field is none.
func (p *program) variable(expr ast.Expr) *types.Var {
	if qualified, ok := expr.(*ast.SelectorExpr); ok {
		expr = qualified.Sel
	}
	name, _ := expr.(*ast.Ident)
	if v, ok := p.info.ObjectOf(name).(*types.Var); ok && !v.IsField() {
		return v
	}
	return nil
}

// maxDepth ends the recursion for a variable that depends on itself, as in s = s + x.
const maxDepth = 20

// stringValues returns the constant strings that expr may evaluate to, and whether it can have no
// other value. depth is 0 except in recursive calls.
func (p *program) stringValues(expr ast.Expr, assigned assignments, depth int) (
	texts []string, isConstant bool,
) {
	if value := p.info.Types[expr].Value; value != nil && value.Kind() == constant.String {
		return []string{constant.StringVal(value)}, true
	}
	if depth > maxDepth {
		return nil, false
	}
	if sum, ok := ast.Unparen(expr).(*ast.BinaryExpr); ok {
		prefixes, leftIsConstant := p.stringValues(sum.X, assigned, depth+2)
		suffixes, rightIsConstant := p.stringValues(sum.Y, assigned, depth+2)
		for _, prefix := range prefixes {
			for _, suffix := range suffixes {
				texts = append(texts, prefix+suffix)
			}
		}
		return texts, leftIsConstant && rightIsConstant
	}
	values := assigned[p.variable(expr)]
	isConstant = values != nil
	for _, value := range values {
		more, ok := p.stringValues(value, assigned, depth+1)
		texts, isConstant = append(texts, more...), isConstant && ok
	}
	return texts, isConstant
}
