package trace

// Texts of the [Shown] events that come from inside the code under test.
const (
	// Fields has the fields of a server that have changed as its State, under names such as
	// "Raft.votedFor".
	Fields = "fields"
	// Printed has a line that the code has logged or printed as its State.
	Printed = "printed"
	// Sampled says that from here on, Fields are no longer recorded after each step.
	Sampled = "fields are sampled from here on"
)

// Guessed begins the text of a [Shown] event whose State was inferred from a message.
const Guessed = "guessed from "

// Found begins the text of a [Shown] event for a rule that a server has broken. The rest of the
// text names the behaviour, and the State describes it.
const Found = "found "

// Inside reports whether the event is one of [Fields], [Printed] and [Sampled].
func (e *Event) Inside() bool {
	return e.Kind == Shown && (e.Text == Fields || e.Text == Printed || e.Text == Sampled)
}
