// Package suggest reports a mistyped name, with the names that the user may have meant.
package suggest

import (
	"fmt"
	"strings"

	"6.824/labrpc/labtest/words"
)

// UnknownError reports a name that does not exist.
type UnknownError struct {
	What, Name string
	Near       []string // similar names
	Known      []string // all names, in case none is similar
}

func (e *UnknownError) Error() string {
	s := fmt.Sprintf("unknown %s %q", e.What, e.Name)
	switch {
	case len(e.Near) > 0:
		s += "; did you mean " + strings.Join(e.Near, " or ") + "?"
	case len(e.Known) > 0:
		s += "; known: " + strings.Join(e.Known, ", ")
	}
	return s
}

// Unknown returns the [UnknownError] for a name that is not among the known names. what is the
// kind of name, such as "lab".
func Unknown(what, name string, known []string) error {
	return &UnknownError{What: what, Name: name, Near: words.Near(name, known), Known: known}
}
