// Package play is the engine of the playgrounds, in which a user interactively crashes nodes,
// drops messages and so on. The engine runs a lab in a simulated world. The world is paused
// between commands, and each reply reports what has happened. See main/docs/dev/playground.md.
//
// A session is a list of timed actions, and can be saved as a case file. The history of the world
// depends only on these actions, not on when the world was paused or on what the user inspected.
// Rewinding therefore works by running the actions again from the start.
package play

import (
	"time"

	"6.824/labrpc/labtest/sim"
)

// A StartFunc function creates the machines and checks of a lab. It runs as the main goroutine of
// the simulated world.
type StartFunc func(*Playground) Lab

// Lab holds the callbacks through which the engine operates a running lab. All except Perform are
// optional.
//
// The callbacks other than Perform and DescribeEvent may be called any number of times, depending
// on what the user looks at. To keep the history deterministic, they must not block, record
// events, draw random numbers or change any state.
type Lab struct {
	// Perform executes an action of one of the lab's own controls. A control is an operation that
	// the web page offers to the user, such as "put". The arguments have already been checked
	// against the control's fields.
	Perform func(*sim.Actor, Action)

	// Validate returns the reason why an action is impossible right now, or nil. The engine also
	// passes actions without arguments, to find out which controls to offer.
	Validate func(Action) *Text

	// DescribeNode fills in the lab-specific fields of a node, such as its role.
	DescribeNode func(*Node)

	// DescribeEvent returns the sentence for an event in the timeline, or "" if it has none.
	DescribeEvent func(sim.Event) string

	// Clients returns the names of the clients to draw in addition to the machines. By default,
	// the page draws every client that has opened a connection.
	Clients func() []string

	// Panels returns the tables and charts to show next to the picture.
	Panels func() []Panel

	// Query returns the result of a read-only control.
	Query func(Action) []Panel

	// DrawingData returns a value that is sent as JSON to the lab's own drawing code in the page.
	DrawingData func() any

	// UncheckedProperties lists the properties that the playground does not check. The page shows
	// them, so that the user does not take a passing run as proof of these properties.
	UncheckedProperties func() []*Text

	// Warnings lists suspicious conditions that are not failed checks, such as a long time without
	// a leader.
	Warnings func() []*Text

	// GoalReached reports whether the user has won the challenge. It is polled after each event,
	// so its result may only change together with an event. Once true, it must stay true.
	GoalReached func() bool

	// TimeoutJump returns how far the "timeout" control advances a node's clock. If it is nil or
	// returns 0, the clock advances to the deadline of the node's timer.
	TimeoutJump func(node string) time.Duration
}
