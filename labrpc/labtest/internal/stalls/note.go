package stalls

// A Note is the static description of a source line that a report may quote. The lab command
// generates a table of notes for each file that it instruments. Each execution of such a line is a
// [Step].
//
// The command may be from a later release than this package, so a field can only be added.
type Note struct {
	// Place gives the position and the text of the line. Place.What names the subject of the line,
	// such as the written field or the called method. The Kind constants give the details.
	Place
	Package, Func string // the package and the function that contain the line
	Handler       bool   // whether this is the first line of an RPC handler; Kind is then empty
	Kind          Kind

	// Helper marks a line that explains little by itself: it only copies values, or it is a
	// condition in a short function without side effects.
	Helper bool
	// Until is the last line of the statement or function literal. For a condition, it is the last
	// line of the code that the condition controls.
	Until int

	// Reads lists the variables that the line reads, separated by spaces. See [ParseVars].
	Reads string
	// Calls lists the names of the functions that the line calls, separated by spaces.
	Calls string
	// On lists, in the format of Reads, the variables that the line writes. For a condition, it
	// lists the variables that the controlled code may write. For a Wait or a Signal, it lists the
	// condition variables or channels.
	On string

	// Values is the pattern in which a report shows the line's operands, or "". See [Values.In].
	Values string
}

// FuncValue is the placeholder name of an anonymous function. The [Begin] note of a function
// literal has FuncValue in Place.What. Note.Calls contains FuncValue if the line calls a function
// through a variable or a field.
const FuncValue = "func"

// AnyReply is in [Note.On] of a condition whose code may write to an RPC reply.
var AnyReply = Var{Name: "<reply>"}

// A Kind says what the line of a [Note] does.
type Kind string

// The kinds of notes. "What" refers to the note's field Place.What.
const (
	Begin     Kind = "begin"  // the first line of a function, which writes the parameters
	Condition Kind = "if"     // the condition of a branch or a loop
	Exit      Kind = "exit"   // a condition whose branch contains a return or a jump
	Write     Kind = "write"  // a write to the field What of a server's state
	Local     Kind = "local"  // a write to the local variable What, or to a part of it
	Fill      Kind = "fill"   // a write to the field What of an RPC reply
	Enter     Kind = "enter"  // the start of a statement that calls a function or may panic
	Return    Kind = "return" // the start of a return statement
	Range     Kind = "range"  // a loop whose result may depend on the iteration order of a map
	Loop      Kind = "loop"   // an iteration of a loop that may retry a request
	Signal    Kind = "signal" // a statement that wakes a waiting goroutine and never blocks
	Wait      Kind = "wait"   // the start of the operation What, which may block
	Send      Kind = "send"   // an RPC; What is the method's name if constant, and otherwise ""
	Resume    Kind = "resume" // the end of a Wait or a Send
)
