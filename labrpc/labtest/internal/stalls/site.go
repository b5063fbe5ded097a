package stalls

import (
	"fmt"
	"slices"
	"strings"
	"sync/atomic"

	"6.824/labrpc/labtest/contract"
)

// A Site is a point in the source at which a goroutine may stall.
type Site struct {
	// Key names the site in case files: "raft.Raft.Start#2". It has no line number, so a seed
	// keeps its history when the author adds a print statement.
	Key   string
	Func  string
	Op    Place // the operation that the site is next to
	After bool  // the site follows Op; otherwise it precedes it
	// Other is the statement on the other side of the site. Reports use it if the goroutine passes
	// no site there.
	Other Place
}

// A Place is a line of the source.
type Place struct {
	What string // "Lock", "a send"
	File string
	Line int
	Code string
}

func (p Place) String() string { return p.message().String() }

// operations has the values of Place.What that are words, and not names in the code.
var operations = map[string]contract.Message{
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

// message says what happens at the place, and where that is.
func (p Place) message() contract.Message {
	what, worded := operations[p.What]
	if name, deferred := strings.CutPrefix(p.What, "the deferred "); deferred {
		what = contract.Say("the deferred %s", name)
	} else if !worded {
		what = contract.Verbatim(p.What)
	}
	return contract.Say("%s (%s:%d)", what, p.File, p.Line)
}

// quoted returns a row with the place and its code.
func (p Place) quoted() contract.Message {
	return contract.Verbatim(fmt.Sprintf("  %s:%d  %s", p.File, p.Line, p.Code))
}

// Quotes reports whether one of the lines is that of a place. It compares the code, too, because
// packages may have files of one name.
func Quotes(lines []contract.SourceLine, p Place) bool {
	return slices.ContainsFunc(lines, func(l contract.SourceLine) bool {
		return p.File == l.File && p.Line == l.Line &&
			(strings.HasPrefix(l.Code, p.Code) || strings.HasPrefix(p.Code, l.Code))
	})
}

// Instrumented says that the binary has code with sites or notes.
var Instrumented atomic.Bool
