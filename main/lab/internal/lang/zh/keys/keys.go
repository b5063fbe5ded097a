// Package keys finds the translatable strings in the repository's Go source. These strings are the
// keys of the Chinese catalogs:
//
//   - formats that reach contract.Say, directly or through functions that forward them;
//   - names of checks and citations of papers: the fields of literals such as sim.Check, and the
//     values of string parameters named check or paper (as in Check.Citing);
//   - labels, which are the constants of type contract.Label, and the arguments of contract.Term
//     and Translation.Of.
//
// The search relies on syntax and names, because type-checking the whole tree takes too long.
package keys

import (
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
	idx, err := load(tree)
	if err != nil {
		return nil, err
	}
	s := &search{index: idx, paramRoles: map[param]Role{}}
	s.setFirstParamRole(symbol{dir: contractDir, name: "Say"}, Format)
	s.setFirstParamRole(symbol{dir: contractDir, name: "Term"}, Label)
	s.setFirstParamRole(memberOf(contractDir, "Of"), Label)

	// Each pass may discover more functions that forward a key. Repeat until a pass discovers
	// none.
	for {
		knownParams := len(s.paramRoles)
		s.found = nil
		for _, decl := range idx.declarations {
			s.visitDeclaration(decl)
		}
		if len(s.paramRoles) == knownParams {
			return s.found, nil
		}
	}
}

// labelType is the type contract.Label.
var labelType = symbol{dir: contractDir, name: "Label"}

// fieldRoles lists, by struct type, the fields that hold keys.
var fieldRoles = map[symbol]map[string]Role{
	{dir: simDir, name: "Check"}:        {"Name": Check, "Paper": Paper},
	{dir: simDir, name: "Breach"}:       {"Check": Check, "Paper": Paper},
	{dir: contractDir, name: "Failure"}: {"Check": Check, "Paper": Paper},
}

// A param identifies a parameter of a function.
type param struct {
	function *function
	position int
}

// A search holds the state of [Find].
type search struct {
	index      *index
	paramRoles map[param]Role // the parameters whose arguments are known to be keys
	found      []Key
}

// setFirstParamRole records that the first argument of the named function is a key.
func (s *search) setFirstParamRole(name symbol, role Role) {
	for _, fn := range s.index.functions[name] {
		s.paramRoles[param{function: fn, position: 0}] = role
	}
}

// visitDeclaration collects the keys in a top-level declaration.
func (s *search) visitDeclaration(decl *declaration) {
	for _, node := range decl.keySites {
		switch node := node.(type) {
		case *ast.CallExpr:
			s.visitCall(decl, node)
		case *ast.CompositeLit:
			s.visitLiteral(decl, node)
		case *ast.ValueSpec:
			if decl.resolve(node.Type) == labelType {
				for _, value := range node.Values {
					s.collect(decl, value, Label)
				}
			}
		}
	}
}

// visitCall collects the keys among the arguments of a call, or of a conversion to contract.Label.
func (s *search) visitCall(decl *declaration, call *ast.CallExpr) {
	if len(call.Args) == 1 && decl.resolve(call.Fun) == labelType {
		s.collect(decl, call.Args[0], Label)
	}

	var callees []*function
	for _, fn := range s.index.callees(decl, call.Fun) {
		if fn.acceptsArgCount(len(call.Args)) {
			callees = append(callees, fn)
		}
	}
	for _, fn := range callees {
		for i := range min(len(call.Args), len(fn.stringParams)) {
			role := s.roleOfParam(fn, i)
			if role == noRole {
				continue
			}
			isConstant := s.collect(decl, call.Args[i], role)
			// Report a non-constant format as a key without text. Callees are matched by name
			// only, so report nothing if one of the candidates has a non-string parameter at this
			// position.
			if role == Format && !isConstant && !anyTakesNonString(callees, i) {
				s.addKey("", Format, call.Args[i])
			}
		}
	}
}

// anyTakesNonString reports whether one of the functions has a non-string parameter at position.
func anyTakesNonString(functions []*function, position int) bool {
	return slices.ContainsFunc(functions, func(fn *function) bool {
		return position < len(fn.stringParams) && fn.stringParams[position] == ""
	})
}

// roleOfParam returns the role of the arguments that fn takes at position.
func (s *search) roleOfParam(fn *function, position int) Role {
	if role, ok := s.paramRoles[param{function: fn, position: position}]; ok {
		return role
	}
	switch fn.stringParams[position] {
	case "check":
		return Check
	case "paper":
		return Paper
	case "format":
		// A function type has no body to analyze. If it also has a parameter named "check", assume
		// that it reports a failed check, whose message is translated.
		if fn.body == nil && fn.takesCheck {
			return Format
		}
	}
	return noRole
}

// visitLiteral collects the keys in a literal of one of the types in fieldRoles.
func (s *search) visitLiteral(decl *declaration, literal *ast.CompositeLit) {
	roles := fieldRoles[decl.resolve(literal.Type)]
	if roles == nil {
		return
	}
	for _, element := range literal.Elts {
		field, isKeyed := element.(*ast.KeyValueExpr)
		if !isKeyed {
			continue
		}
		if role, ok := roles[types.ExprString(field.Key)]; ok {
			s.collect(decl, field.Value, role)
		}
	}
}

// collect adds the possible values of expr as keys, and reports whether all of them are constants.
// If expr is a parameter, the next pass collects its values from the function's callers.
func (s *search) collect(decl *declaration, expr ast.Expr, role Role) (isConstant bool) {
	texts, isConstant := s.index.stringValues(decl, expr, 0)
	for _, text := range texts {
		if text != "" {
			s.addKey(text, role, expr)
		}
	}

	ident, isIdent := expr.(*ast.Ident)
	if !isIdent {
		return isConstant
	}
	forwarded, isParam := decl.findStringParam(ident)
	if !isParam {
		return isConstant
	}
	s.paramRoles[forwarded] = role
	// A parameter that is never reassigned counts as constant here: its callers are checked
	// instead.
	return isConstant || !decl.assigns(ident.Name)
}

// addKey records a key at the position of expr.
func (s *search) addKey(text string, role Role, expr ast.Expr) {
	position := s.index.fileSet.PositionFor(expr.Pos(), false)
	key := Key{Text: text, Role: role, File: position.Filename, Line: position.Line}
	s.found = append(s.found, key)
}
