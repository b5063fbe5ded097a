// Package keys finds the translatable strings in the repository's Go source. These strings are the
// keys of the Chinese catalogs:
//
//   - formats that reach contract.Say, directly or through functions that forward them;
//   - names of checks and citations of papers: the fields of literals such as sim.Check, and the
//     values of string parameters named check or paper (as in Check.Citing);
//   - labels, which are the constants of type contract.Label, and the arguments of contract.Term
//     and Translation.Of.
package keys

import (
	"cmp"
	"go/ast"
	"go/types"
	"io/fs"
	"slices"
)

// A Role says how a key is used.
type Role int

// The roles of a key.
const (
	noRole Role = iota // the string is not translated
	Format             // the format string of a message
	Check              // the name of a check
	Paper              // a citation of a paper
	Label              // a short text without arguments
)

// A Key is a translatable string, with the position at which it is used.
type Key struct {
	Text string // empty for a format that is not a constant, and so can't be translated
	Role Role
	File string
	Line int
}

// Find returns the keys in a repository, in source order. It ignores tests.
func Find(tree fs.FS) ([]Key, error) {
	p, err := load(tree)
	if err != nil {
		return nil, err
	}
	s := &search{program: p, values: p.assignedValues(), paramRoles: map[*types.Var]Role{}}
	for _, object := range p.info.Defs {
		if fn, ok := object.(*types.Func); ok && firstParamRoles[fn.FullName()] != noRole {
			s.paramRoles[fn.Signature().Params().At(0)] = firstParamRoles[fn.FullName()]
		}
	}

	// Each pass may discover more functions that forward a key. Repeat until one discovers none.
	for known := -1; known < len(s.paramRoles); {
		known, s.found = len(s.paramRoles), nil
		for _, file := range p.files {
			ast.Inspect(file, s.visit)
		}
	}
	return s.found, nil
}

// The packages that declare the types and functions below.
const (
	contract = modulePrefix + labtestDir + "/contract"
	sim      = modulePrefix + labtestDir + "/sim"
)

// firstParamRoles lists the functions whose first argument is a key.
var firstParamRoles = map[string]Role{
	contract + ".Say":                   Format,
	contract + ".Term":                  Label,
	"(" + contract + ".Translation).Of": Label,
}

// fieldRoles lists, by struct type, the fields that hold keys.
var fieldRoles = map[string]map[string]Role{
	sim + ".Check":        {"Name": Check, "Paper": Paper},
	contract + ".Failure": {"Check": Check, "Paper": Paper},
}

// namedRoles lists the parameters that are keys by their names.
var namedRoles = map[string]Role{"check": Check, "paper": Paper}

// A search holds the state of [Find].
type search struct {
	*program
	values     assignments
	paramRoles map[*types.Var]Role // the parameters whose arguments are known to be keys
	found      []Key
}

// visit collects the keys in a node, without those in its children.
func (s *search) visit(node ast.Node) bool {
	switch node := node.(type) {
	case *ast.CallExpr:
		s.visitCall(node)
	case *ast.CompositeLit:
		for _, element := range node.Elts {
			if field, isKeyed := element.(*ast.KeyValueExpr); isKeyed {
				s.collect(field.Value, fieldRoles[s.typeName(node)][types.ExprString(field.Key)])
			}
		}
	case *ast.ValueSpec:
		for _, value := range node.Values {
			if node.Type != nil && s.typeName(node.Type) == contract+".Label" {
				s.collect(value, Label)
			}
		}
	}
	return true
}

// typeName returns the name of an expression's type with its package's path, or "".
func (s *search) typeName(expr ast.Expr) string {
	if named, ok := types.Unalias(s.info.TypeOf(expr)).(*types.Named); ok {
		return named.String()
	}
	return ""
}

// visitCall collects the keys among the arguments of a call, or of a conversion to contract.Label.
func (s *search) visitCall(call *ast.CallExpr) {
	callee := s.info.Types[call.Fun]
	if callee.IsType() && s.typeName(call.Fun) == contract+".Label" {
		s.collect(call.Args[0], Label)
	}
	if !callee.IsValue() {
		return
	}
	signature, ok := callee.Type.Underlying().(*types.Signature)
	if !ok {
		return
	}
	params := slices.Collect(signature.Params().Variables())
	for i, param := range params[:min(len(params), len(call.Args))] {
		if !isString(param) {
			continue
		}
		role := cmp.Or(s.paramRoles[param.Origin()], namedRoles[param.Name()])
		// The body of a function value is unknown. One that takes a check reports its failure.
		isCheck := func(v *types.Var) bool { return v.Name() == "check" }
		if param.Name() == "format" && slices.ContainsFunc(params, isCheck) {
			role = Format
		}
		if isConstant := s.collect(call.Args[i], role); role == Format && !isConstant {
			s.addKey("", Format, call.Args[i])
		}
	}
}

func isString(v *types.Var) bool { return types.Identical(v.Type(), types.Typ[types.String]) }

// collect adds the possible values of expr as keys, and reports whether all of them are constants.
// If expr is a parameter, the next pass collects its values from the function's callers.
func (s *search) collect(expr ast.Expr, role Role) (isConstant bool) {
	if role == noRole {
		return false
	}
	texts, isConstant := s.stringValues(expr, s.values, 0)
	for _, text := range texts {
		if text != "" {
			s.addKey(text, role, expr)
		}
	}
	v := s.variable(expr)
	if v == nil || v.Kind() != types.ParamVar || !isString(v) {
		return isConstant
	}
	s.paramRoles[v] = role
	return isConstant || s.values[v] == nil // Its callers are checked instead.
}

// addKey records a key at the position of expr.
func (s *search) addKey(text string, role Role, expr ast.Expr) {
	position := s.fileSet.PositionFor(expr.Pos(), false)
	s.found = append(s.found, Key{text, role, position.Filename, position.Line})
}
