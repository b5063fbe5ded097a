package catalog

// A Control is an operation that the user can invoke. The page shows it as a button or a form.
type Control struct {
	Op      string  // name of the operation, such as "crash"
	Target  Target  // what the operation applies to
	IsQuery bool    // whether it is read-only; queries are not recorded in the history
	Fields  []Field // the parameters
}

// A Target is the kind of object that a control applies to.
type Target string

// A control applies to the whole simulation, to one node, or to one message in flight.
const (
	World   Target = "world"
	Node    Target = "node"
	Message Target = "message"
)

// A Field is a parameter of a control.
type Field struct {
	Name     string // must not be "message", which saved sessions reserve for a message ID
	Kind     Kind
	Min, Max int      // inclusive bounds on an integer, or on the length of a text in bytes
	Default  any      // an int or a string; nil if the field is required
	Options  []string // the permitted values of a Choice
}

// A Kind is the type of a field's value.
type Kind string

// The kinds of fields.
const (
	Int      Kind = "int"
	Text     Kind = "text"     // a single line of text
	LongText Kind = "longtext" // text that may contain line breaks
	Choice   Kind = "choice"   // one of Field.Options
	OneNode  Kind = "node"     // the name of a node
	Nodes    Kind = "nodes"    // a non-empty list of node names
)

// BuiltInControls lists the controls that the engine implements for every playground.
var BuiltInControls = []Control{
	// Machine faults.
	{Op: "crash", Target: Node},
	{Op: "restart", Target: Node},
	{Op: "pause", Target: Node},
	{Op: "resume", Target: Node},
	{Op: "timeout", Target: Node},

	// Network faults.
	{Op: "isolate", Target: Node},
	{Op: "rejoin", Target: Node},
	{Op: "cut", Target: Node, Fields: []Field{{Name: "to", Kind: OneNode}}},
	{Op: "partition", Target: World, Fields: []Field{{Name: "side", Kind: Nodes}}},
	{Op: "heal", Target: World},

	// Faults of a single message.
	{Op: "drop", Target: Message},
	{Op: "delay", Target: Message, Fields: []Field{
		{Name: "ms", Kind: Int, Min: 1, Max: 60_000, Default: 200},
	}},
	{Op: "duplicate", Target: Message},
}

// builtInOps returns the names of all built-in controls.
func builtInOps() []string {
	var ops []string
	for _, control := range BuiltInControls {
		ops = append(ops, control.Op)
	}
	return ops
}
