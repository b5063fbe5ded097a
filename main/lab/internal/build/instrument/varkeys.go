package instrument

import (
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"slices"
	"strings"
)

// A varKey identifies a variable that a source line reads or writes. Failure reports use the keys
// to link a read to earlier writes. The zero key stands for no variable.
type varKey struct {
	name  string
	pos   token.Pos // the declaration, which distinguishes variables with the same name
	scope scope
	// part selects a part of a local variable: ".Term" for a field, "." for any element, and ""
	// for the whole variable.
	part string
	// escapes reports whether some writes may go unrecorded, for example because the variable's
	// address is passed to unknown code.
	escapes bool
}

// A scope is the kind of variable that a key identifies.
type scope int

const (
	nameOnly      scope = iota // a channel or a condition variable, known only by its name
	stateScope                 // a field of a server's state, or a package-level variable
	functionScope              // a function with side effects; a call counts as a write
	localScope                 // a local variable or a parameter
	capturedScope              // a local variable that a closure assigns to
)

func (k varKey) isZero() bool { return k == varKey{} }

// String encodes the key for a stall.Note, in one of these forms. The number is k.pos.
//
//	term#12        server state
//	term#12?       server state that escapes
//	persist#       a function
//	args@34.Term   a local variable, followed by k.part
//	votes&56       a captured variable, followed by k.part
//	applyCh        a channel or a condition variable
//
// Every release of the library must be able to parse the result, so the format cannot change.
func (k varKey) String() string {
	switch k.scope {
	case stateScope:
		if k.escapes {
			return fmt.Sprintf("%s#%d?", k.name, k.pos)
		}
		return fmt.Sprintf("%s#%d", k.name, k.pos)
	case functionScope:
		return k.name + "#"
	case localScope:
		return fmt.Sprintf("%s@%d%s", k.name, k.pos, k.part)
	case capturedScope:
		return fmt.Sprintf("%s&%d%s", k.name, k.pos, k.part)
	}
	return k.name
}

// nameKey returns the key of a channel or a condition variable.
func nameKey(x ast.Expr) varKey { return varKey{name: lastName(x), scope: nameOnly} }

// replyKey stands for any part of an RPC reply among the variables that a condition controls.
var replyKey = varKey{name: "<reply>", scope: nameOnly}

func functionKey(name string) varKey { return varKey{name: name, scope: functionScope} }

// stateKey returns the key of a field of the state, or of a package-level variable.
func (p *packageInfo) stateKey(v *types.Var) varKey {
	return varKey{name: v.Name(), pos: v.Pos(), scope: stateScope, escapes: p.escaping[v]}
}

// localKey returns the key of the local variable of which x is a part, or else the zero key. Only
// the first selector or index is kept, so the part of args.Entries[0].Term is ".Entries".
func (p *packageInfo) localKey(x ast.Expr) varKey {
	part := ""
	for ; baseOf(x) != nil; x = baseOf(x) {
		switch x := x.(type) {
		case *ast.SelectorExpr:
			part = "." + x.Sel.Name
		case *ast.IndexExpr:
			part = "."
		}
	}
	v := p.variableOf(x)
	isServerItself := p.isReceiver(x) && p.isServerOrStatePointer(x)
	if v == nil || v.IsField() || p.isGlobal(v) || isServerItself {
		return varKey{}
	}
	if p.captured[v] {
		return varKey{name: v.Name(), pos: v.Pos(), scope: capturedScope}
	}
	return varKey{name: v.Name(), pos: v.Pos(), scope: localScope, part: part}
}

// A varSet is a set of variables, in the order of their first mention.
type varSet = orderedSet[varKey]

// An orderedSet is a small set that keeps the order of insertion.
type orderedSet[T comparable] []T

// add appends the items that are neither zero nor in the set already.
func (s *orderedSet[T]) add(items ...T) {
	var zero T
	for _, item := range items {
		if item != zero && !slices.Contains(*s, item) {
			*s = append(*s, item)
		}
	}
}

// String returns the items, separated by spaces.
func (s orderedSet[T]) String() string {
	words := make([]string, len(s))
	for i, item := range s {
		words[i] = fmt.Sprint(item)
	}
	return strings.Join(words, " ")
}
