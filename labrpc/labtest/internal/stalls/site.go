package stalls

import (
	"fmt"
	"slices"
	"strings"
	"sync/atomic"

	"6.824/labrpc/labtest/contract"
)

// Instrumented is set if the binary contains code with sites or notes.
var Instrumented atomic.Bool

// A Site is a point in the source at which a goroutine may stall. It lies directly before or after
// a synchronizing operation, such as a call of Lock.
type Site struct {
	// Key names the site in stored fault schedules. For example, "raft.Raft.Start#2" is the second
	// site in that method. A key has no line number, so that a seed keeps its history when the
	// author adds a print statement.
	Key   string
	Func  string // the enclosing function
	Op    Place  // the synchronizing operation
	After bool   // whether the site follows Op, instead of preceding it
	// Other is the neighboring statement, so that the site lies between Op and Other. A report
	// describes a stall by the two operations around it, and falls back to Other if the second
	// operation is unknown.
	Other Place
}

// A Place is a line of the source.
type Place struct {
	What string // what happens on the line, such as "Lock" or "a send"
	File string
	Line int
	Code string // the text of the line, which may be truncated
}

// String returns a text such as "Lock (raft.go:12)".
func (p Place) String() string { return p.describe().String() }

// translatablePhrases holds the values of Place.What that are English phrases. Other values are
// identifiers, which are never translated.
var translatablePhrases = map[string]contract.Message{
	"a send":                     contract.Say("a send"),
	"a receive":                  contract.Say("a receive"),
	"a case of select":           contract.Say("a case of select"),
	"a write":                    contract.Say("a write"),
	"its use":                    contract.Say("its use"),
	"the return":                 contract.Say("the return"),
	"the next statement":         contract.Say("the next statement"),
	"the statement before":       contract.Say("the statement before"),
	"the start of the block":     contract.Say("the start of the block"),
	"the end of the block":       contract.Say("the end of the block"),
	"the start of the goroutine": contract.Say("the start of the goroutine"),
}

// describe returns the text of [Place.String] as a translatable message.
func (p Place) describe() contract.Message {
	what, isPhrase := translatablePhrases[p.What]
	if name, deferred := strings.CutPrefix(p.What, "the deferred "); deferred {
		what = contract.Say("the deferred %s", name)
	} else if !isPhrase {
		what = contract.Verbatim(p.What)
	}
	return contract.Say("%s (%s:%d)", what, p.File, p.Line)
}

// sourceRow returns an indented row such as "  raft.go:12  rf.mu.Lock()".
func (p Place) sourceRow() contract.Message {
	return contract.Verbatim(fmt.Sprintf("  %s:%d  %s", p.File, p.Line, p.Code))
}

// ContainsPlace reports whether one of the lines is at p. It also compares the code, because two
// packages may have files of the same name.
func ContainsPlace(lines []contract.SourceLine, p Place) bool {
	return slices.ContainsFunc(lines, func(l contract.SourceLine) bool {
		sameCode := strings.HasPrefix(l.Code, p.Code) || strings.HasPrefix(p.Code, l.Code)
		return p.File == l.File && p.Line == l.Line && sameCode
	})
}
