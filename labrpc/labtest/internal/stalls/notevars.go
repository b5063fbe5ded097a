package stalls

import (
	"strconv"
	"strings"
)

// A Var identifies a variable that an instrumented source line reads or writes.
type Var struct {
	Name  string
	Pos   int // the position of the declaration, which distinguishes variables of the same name
	Scope Scope
	// Part selects a part of a local variable: ".Term" for a field, "." for any element, and ""
	// for the whole variable.
	Part string
	// Escapes means that some writes to the variable may go unrecorded, for example because the
	// variable's address is passed to another function.
	Escapes bool
}

// A Scope says which goroutines can access a [Var].
type Scope int

const (
	// NameOnly is the scope of a channel or a condition variable, of which only the name is known.
	NameOnly Scope = iota
	// StateScope is the scope of a field of a server's state, and of a package-level variable. A
	// function with side effects is also modeled as a variable of this scope, and a call of the
	// function counts as a write.
	StateScope
	// LocalScope is the scope of a local variable or a parameter.
	LocalScope
	// CapturedScope is the scope of a local variable that a closure assigns to, perhaps on another
	// goroutine.
	CapturedScope
)

// scopeBySeparator maps the character that follows a variable's name to the variable's scope.
var scopeBySeparator = map[byte]Scope{'#': StateScope, '@': LocalScope, '&': CapturedScope}

// Whole returns the variable of which v is a part, or v itself.
func (v Var) Whole() Var {
	v.Part = ""
	return v
}

// ParseVars decodes a space-separated list of variables, as stored in a [Note]. The list's items
// have these forms:
//
//	term#12       a field of the state, declared at position 12
//	term#12?      the same, with Escapes set
//	persist#      a function
//	args@34       a local variable
//	args@34.Term  a part of a local variable
//	votes&56      a captured variable
//	applyCh       a channel or a condition variable
func ParseVars(list string) []Var {
	var vars []Var
	for item := range strings.FieldsSeq(list) {
		vars = append(vars, parseVar(item))
	}
	return vars
}

// parseVar decodes one item of the list that [ParseVars] describes.
func parseVar(item string) Var {
	separator := strings.IndexAny(item, "#@&")
	if separator < 0 {
		return Var{Name: item}
	}
	rest, escapes := strings.CutSuffix(item[separator+1:], "?")
	digits, _, _ := strings.Cut(rest, ".")
	pos, _ := strconv.Atoi(digits) // a function has no digits, and gets position 0
	return Var{
		Name:    item[:separator],
		Pos:     pos,
		Scope:   scopeBySeparator[item[separator]],
		Part:    rest[len(digits):],
		Escapes: escapes,
	}
}
