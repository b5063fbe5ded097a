package stalls

import (
	"fmt"
	"slices"
	"strings"
	"sync/atomic"

	"6.824/labrpc/labtest/contract"
)

// Instrumented is true if the binary contains code that the lab command has instrumented.
var Instrumented atomic.Bool

// A Site is a point in the source at which a goroutine may stall. It lies directly before or after
// a synchronizing operation, such as a call of Lock.
type Site struct {
	// Key names the site in stored fault schedules. For example, "raft.Raft.Start#2" is the second
	// site in that method. A key has no line number, so that a seed still produces the same run
	// after a print statement is added to the code.
	Key   string
	Func  string // the enclosing function
	Op    Place  // the synchronizing operation
	After bool   // whether the site follows Op, instead of preceding it
	// Other is the statement on the other side of the site from Op: the next statement if After is
	// true, and otherwise the previous statement. A report describes a stall by the synchronizing
	// operations before and after it. If only Op is known, the report shows Other in place of the
	// unknown operation.
	Other Place
}

// isLock reports whether the site's operation is a call of Lock or RLock.
func (s *Site) isLock() bool { return s.Op.What == "Lock" || s.Op.What == "RLock" }

// precedesSend reports whether the site lies directly before a channel send.
func (s *Site) precedesSend() bool { return !s.After && s.Op.What == "a send" }

// A Place is a line of the source.
type Place struct {
	What string // the name of the line's operation, such as "Lock" or "a send"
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
	label, isPhrase := translatablePhrases[p.What]
	if name, deferred := strings.CutPrefix(p.What, "the deferred "); deferred {
		label = contract.Say("the deferred %s", name)
	} else if !isPhrase {
		label = contract.Verbatim(p.What)
	}
	return contract.Say("%s (%s:%d)", label, p.File, p.Line)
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
