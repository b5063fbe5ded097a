package instrument

import (
	"cmp"
	"fmt"
	"go/ast"
	"go/token"
	"strings"
)

// A note describes a line that a failure report may quote. It becomes a stall.Note in a generated
// table, and an inserted call records each execution of the line:
//
//	rf.term++; labstall.Pass(&labSites0Notes[7])
type note struct {
	kind     noteKind
	label    string // a name whose meaning depends on kind, such as that of the written field
	pos      token.Pos
	quoteEnd token.Pos // the end of the text to quote; token.NoPos quotes only the line of pos
	scopeEnd token.Pos // the end of the statement, or of the code that a condition controls

	reads varSet
	// targets holds the variables that the line writes. For a condition, it holds those that the
	// controlled code may write. For a wait or a signal, it holds channels or condition variables.
	targets varSet
	calls   orderedSet[string] // the names of the called functions
	// isMinor gives the line a low priority in reports. An example is a line that only copies a
	// value.
	isMinor bool

	code   string  // the text to quote, if it is not that of the lines
	values pattern // see values.go
	// hasOld says that the old value of a write can be read just before its statement.
	hasOld bool
}

// isWrite reports whether the note describes a write of any kind.
func (n note) isWrite() bool {
	return n.kind == writeNote || n.kind == localNote || n.kind == replyNote
}

// A noteKind classifies the line that a note describes. The values are those of stall.Note.Kind.
type noteKind string

const (
	handlerNote   noteKind = ""       // the first line of an RPC handler
	funcEntryNote noteKind = "begin"  // the first line of any other function
	conditionNote noteKind = "if"     // a condition
	exitNote      noteKind = "exit"   // a condition whose branch contains a return or a jump
	writeNote     noteKind = "write"  // a write to a server's state
	localNote     noteKind = "local"  // a write to a local variable
	replyNote     noteKind = "fill"   // a write to an RPC reply
	statementNote noteKind = "enter"  // the start of a statement that calls a function or may panic
	returnNote    noteKind = "return" // the start of a return statement
	rangeNote     noteKind = "range"  // a loop whose result may depend on the order of a map
	loopNote      noteKind = "loop"   // an iteration of a loop that may retry a request
	signalNote    noteKind = "signal" // a Signal, a Broadcast or a non-blocking select
	waitNote      noteKind = "wait"   // the start of an operation that may block
	rpcNote       noteKind = "send"   // the start of an RPC
	resumeNote    noteKind = "resume" // the end of a wait or an RPC
)

// funcValue is the name that notes use for a function literal, and for the callee of a call
// through a variable or a field.
const funcValue = "func"

// addNote adds a note to the file's table, and returns an expression for its address.
func (f *file) addNote(n note) string {
	const maxCodeRunes = 1000
	code := cmp.Or(n.code, f.joinLines(n.pos, max(n.pos, n.quoteEnd)))
	fields := fmt.Sprintf(
		"Place: %s, Package: %q, Func: %q, Handler: %t, Kind: %q, Helper: %t, Until: %d, "+
			"Reads: %q, Calls: %q, On: %q",
		f.placeLiteral(place{label: n.label, pos: n.pos}, code, maxCodeRunes), f.Name.Name,
		f.fn.Name.Name, n.kind == handlerNote, n.kind, n.isMinor, f.fset.Position(n.scopeEnd).Line,
		n.reads, n.calls, n.targets)
	if f.recordsValues(n) {
		fields += fmt.Sprintf(", Values: %q", n.values.text)
	}
	return f.notes.add("{" + fields + "}")
}

// recordCondition adds the note of a condition, and wraps the condition and its operands.
func (f *file) recordCondition(cond ast.Expr, n note) {
	n.values = f.conditionPattern(cond)
	address := f.addNote(n)
	f.wrap(cond, "If", address)
	f.wrapOperands(n, address)
}

// wrapOperands wraps the operands of the note at address, which describes no write.
func (f *file) wrapOperands(n note, address string) {
	if f.recordsValues(n) {
		for slot, operand := range n.values.operands {
			f.wrap(operand, "Value", fmt.Sprint(address, ", ", slot))
		}
	}
}

func (f *file) recordsValues(n note) bool { return f.detail == Values && n.values.operands != nil }

// emitNotes adds notes to the file's table, and returns the statements that record their
// execution. Each statement ends in "; ". Those that must precede a write are added to f.oldReads.
func (f *file) emitNotes(notes ...note) string {
	var text strings.Builder
	for _, n := range notes {
		address := f.addNote(n)
		if !n.isWrite() || !f.recordsValues(n) {
			fmt.Fprintf(&text, "labstall.Pass(%s); ", address)
			f.wrapOperands(n, address)
			continue
		}
		fmt.Fprintf(&text, "labstall.Wrote(%s, %s); ", address, f.look(n.values))
		if n.hasOld {
			f.oldReads += "labstall.Old(" + address + ", " + f.lookBefore(n.values) + "); "
		}
	}
	return text.String()
}
