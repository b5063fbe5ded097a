// Package keys finds in the source what a contract.Translation is asked for.
//
// It goes by syntax and names, since checking the types of the whole tree takes too long. A format
// is what reaches contract.Say, directly or through functions that pass it on. The name of a check
// or of a paper's section is what becomes a parameter, result or field called check or paper.
package keys

import (
	"go/ast"
	"go/token"
	"go/types"
	"io/fs"
	"slices"
	"strings"
)

// A Role says what a key is.
type Role int

// The roles of keys.
const (
	Format Role = iota + 1
	Check
	Paper
	Label // also what contract.Term and Translation.Of are given
)

// A Key is a constant of the source, and the place where it is used.
type Key struct {
	Text string // is empty for a format that is no constant
	Role Role
	File string
	Line int
}

// Find returns the keys in a repository, in the order of the source. It leaves out tests.
func Find(tree fs.FS) ([]Key, error) {
	src, err := load(tree)
	if err != nil {
		return nil, err
	}
	s := &search{source: src, takes: map[param]Role{
		{kit + "/contract.Say", 0}: Format, {kit + "/contract:Of", 0}: Label,
		{kit + "/contract.Term", 0}: Label}}
	for known := 0; known < len(s.takes); { // until no more functions pass a key on
		known = len(s.takes)
		s.found = nil
		for _, sc := range src.scopes {
			s.scope = sc
			s.visit()
		}
	}
	return s.found, nil
}

// A param is a parameter of a function, by its position.
type param struct {
	function string
	index    int
}

type search struct {
	*source
	*scope
	takes   map[param]Role
	found   []Key
	lenient bool // what is no constant may be no format either
}

// roleOf returns the role that the name of a parameter, result or field stands for, or 0.
func roleOf(name string) Role {
	switch name {
	case "check", "Check":
		return Check
	case "paper", "Paper":
		return Paper
	}
	return 0
}

func (s *search) visit() {
	for _, n := range s.nodes {
		switch n := n.(type) {
		case *ast.CallExpr:
			s.call(n)
		case *ast.CompositeLit:
			s.literal(n)
		case *ast.AssignStmt:
			for i, to := range n.Lhs {
				if field, ok := to.(*ast.SelectorExpr); ok && len(n.Lhs) == len(n.Rhs) {
					s.note(n.Rhs[i], roleOf(field.Sel.Name))
				}
			}
		case *ast.FuncDecl:
			s.results(n.Type, n.Body)
		case *ast.FuncLit:
			s.results(n.Type, n.Body)
		case *ast.ValueSpec:
			if n.Type != nil && s.isLabel(n.Type) {
				for _, value := range n.Values {
					s.note(value, Label)
				}
			}
		}
	}
}

func (s *search) isLabel(t ast.Expr) bool { return s.qualified(t) == kit+"/contract.Label" }

func (s *search) call(call *ast.CallExpr) {
	if len(call.Args) == 1 && s.isLabel(call.Fun) {
		s.note(call.Args[0], Label)
	}
	callees := s.callees(s.scope, call.Fun)
	for _, f := range callees {
		if !f.accepts(call) {
			continue
		}
		checks := slices.Contains(f.params, "check")
		for i, arg := range call.Args[:min(len(call.Args), len(f.params))] {
			role := s.takes[param{f.id, i}]
			if role == 0 && checks && f.params[i] == "format" && f.opaque {
				role = Format
			} else if role == 0 {
				role = roleOf(f.params[i])
			}
			// A method of the same name may take something else than a string there.
			s.lenient = slices.ContainsFunc(callees, func(other *function) bool {
				return other.accepts(call) && i < len(other.params) && other.params[i] == ""
			})
			s.note(arg, role)
		}
	}
}

// literal notes the checks and papers among the fields of a struct.
func (s *search) literal(lit *ast.CompositeLit) {
	var names []string
	if lit.Type != nil {
		names = s.fields[s.qualified(lit.Type)]
	}
	for i, e := range lit.Elts {
		if pair, ok := e.(*ast.KeyValueExpr); ok {
			name, _ := pair.Key.(*ast.Ident)
			if name != nil && name.Name == "Name" && s.qualified(lit.Type) == kit+"/sim.Check" {
				s.note(pair.Value, Check)
			} else if name != nil && name.Name == "Name" {
				return // a scenario, whose paper is in no report
			} else if name != nil {
				s.note(pair.Value, roleOf(name.Name))
			}
		} else if i == 0 && names != nil && types.ExprString(lit.Type) == "rule" {
			s.note(e, Check)
		} else if i < len(names) {
			s.note(e, roleOf(names[i]))
		}
	}
}

// results notes the checks and papers that a function returns.
func (s *search) results(t *ast.FuncType, body *ast.BlockStmt) {
	names := stringNames(t.Results)
	if i := slices.Index(names, "rule"); i >= 0 {
		names[i] = "check"
	}
	if body == nil || !slices.ContainsFunc(names, func(n string) bool { return roleOf(n) != 0 }) {
		return
	}
	ast.Inspect(body, func(n ast.Node) bool {
		if ret, ok := n.(*ast.ReturnStmt); ok && len(ret.Results) == len(names) {
			for i, result := range ret.Results {
				s.note(result, roleOf(names[i]))
			}
		}
		_, inner := n.(*ast.FuncLit)
		return !inner
	})
}

// note notes the values of an expression, or that a function passes it on.
func (s *search) note(e ast.Expr, role Role) {
	if role == 0 {
		return
	}
	texts, constant := s.texts(s.scope, e, 0)
	if name, ok := e.(*ast.Ident); ok {
		for _, f := range slices.Backward(s.functions) {
			i := slices.Index(f.params, name.Name)
			if i >= 0 && f.from <= e.Pos() && e.Pos() < f.to {
				s.takes[param{f.id, i}], constant = role, constant || !s.assigned(name.Name)
				break
			}
		}
	}
	texts = slices.DeleteFunc(texts, func(text string) bool { return text == "" })
	if !constant && role == Format && !s.lenient {
		texts = append(texts, "")
	}
	for _, text := range texts {
		at := s.positions.PositionFor(e.Pos(), false)
		s.found = append(s.found, Key{text, role, at.Filename, at.Line})
	}
}

// texts returns the strings that an expression can be, and whether these are all.
func (s *source) texts(in *scope, e ast.Expr, depth int) (all []string, constant bool) {
	const deepest = 20 // only a variable that is defined by itself gets there
	var values []value
	switch e := ast.Unparen(e).(type) {
	case *ast.BasicLit:
		if e.Kind == token.STRING {
			return []string{unquote(e)}, true
		}
	case *ast.BinaryExpr:
		left, leftOK := s.texts(in, e.X, depth+2)
		right, rightOK := s.texts(in, e.Y, depth+2)
		for _, l := range left {
			for _, r := range right {
				all = append(all, l+r)
			}
		}
		return all, leftOK && rightOK
	case *ast.Ident:
		values = in.locals[e.Name]
		if values == nil {
			values = s.globals[in.qualified(e)]
		}
	case *ast.SelectorExpr:
		values = s.globals[in.qualified(e)]
	}
	if values == nil || depth > deepest {
		return nil, false
	}
	constant = true
	for _, v := range values {
		texts, ok := s.texts(v.in, v.expr, depth+1)
		all = append(all, texts...)
		constant = constant && ok
	}
	return all, constant
}

func isSource(name string) bool {
	return strings.HasSuffix(name, ".go") && !strings.HasSuffix(name, "_test.go")
}
