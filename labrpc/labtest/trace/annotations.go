package trace

// Shown is the [Event.Kind] of an annotation: an event that is recorded only to be shown to
// readers, and does not affect the hash by which runs are compared. [Event.Text] identifies the
// type of annotation. Below, State and N refer to [Event.State] and [Event.N].
const Shown = "shown"

// Values of [Event.Text] for annotations about what the scenario or the simulator does.
const (
	// FaultBegan and FaultEnded delimit a fault that the scenario implements itself. State
	// describes the fault. Faults that the simulator injects use [KindBegan] and [KindEnded].
	FaultBegan = "fault began"
	FaultEnded = "fault ended"

	// Steered marks an intervention by the scenario, such as holding back a message. State
	// describes the intervention. If the annotation is recorded later than the intervention, N is
	// the virtual time of the intervention.
	Steered = "steered"

	// Stalled marks the start of an injected delay of a goroutine. State describes the source
	// position, and N is the delay in nanoseconds.
	Stalled = "stalled"
)

// Values of [Event.Text] for annotations that come from inside the code under test.
const (
	// Fields marks a change of a server's struct fields. State maps names such as "Raft.votedFor"
	// to the new values.
	Fields = "fields"
	// Printed marks a line that the code has logged or printed. State is the line.
	Printed = "printed"
	// Sampled marks the point from which Fields annotations are no longer recorded at every step
	// of the simulation, but only at some steps.
	Sampled = "fields are sampled from here on"
)

// Prefixes of [Event.Text] in annotations.
const (
	// Guessed marks an annotation whose State holds a server's state as inferred from a message.
	// The server did not report that state itself.
	Guessed = "guessed from "
	// Found marks a rule that a server has broken, as in "found voted-twice". State describes the
	// misbehavior. If the annotation is recorded later than the misbehavior, N is the virtual time
	// of the misbehavior.
	Found = "found "
)

// BusyLoop is the [Event.Finding] for a loop that has run for a long time without blocking.
const BusyLoop = "busy-loop"

// Inside reports whether e is an annotation from inside the code under test: [Fields], [Printed]
// or [Sampled].
func (e *Event) Inside() bool {
	return e.Kind == Shown && (e.Text == Fields || e.Text == Printed || e.Text == Sampled)
}
