// Package trace defines the files in which simulated runs are recorded. It serves programs that
// display, compare or search those files. This package is not a stable API.
//
// A trace file has one JSON object per line. It begins with a [Header], followed by an [Event] for
// everything that happened. If the run completed, the file also has the linearizability checker's
// results, each an [Order], and ends with a [Footer]. If the run failed, or the user asked for
// only this run, the trace has two more types of records. A [Content] holds the payload of a
// message. A [Told] is one line of a short timeline for human readers.
package trace

import (
	"encoding/json"
	"time"

	"6.824/labrpc/labtest/contract"
)

// Version is the version of the file format.
const Version = 2

// Header identifies a run.
type Header struct {
	Version  int    `json:"version"`
	Suite    string `json:"suite"`
	Scenario string `json:"scenario"`
	Seed     int64  `json:"seed"`
	Doc      string `json:"doc,omitempty"`   // description of the scenario
	Paper    string `json:"paper,omitempty"` // section of a paper on which the scenario is based
	Again    string `json:"again,omitempty"` // shell command that reproduces the run
	// Setting names the faults that the user has chosen with -lab.inject and -lab.faults.
	Setting string `json:"setting,omitempty"`
}

// Content is the decoded payload of a message.
type Content struct {
	Of      int             `json:"of"`      // sequence number of the event that sent the message
	Content json.RawMessage `json:"content"` // the payload, encoded by [AppendValue]
}

// Order is the linearizability checker's result for one partition of the clients' operations, such
// as all operations on one key.
type Order struct {
	// Order is a linearization of the operations or, if none exists, the longest partial one.
	Order []Operation `json:"order"`
	// Legal reports whether Order is a complete linearization.
	Legal bool `json:"legal"`
	// Left lists the answered operations that are left out of Order.
	Left []Operation `json:"left,omitempty"`
	// Partial lists alternative partial linearizations. For each operation that is missing from
	// Order, the list has the longest partial linearization that includes that operation, if there
	// is one.
	Partial [][]Operation `json:"partial,omitempty"`
	// Breaks lists the earliest operations whose answers break linearizability. Later operations
	// in Left may be correct, and be left out only because of these answers.
	Breaks []Operation `json:"breaks,omitempty"`
}

// Operation identifies a client's operation. Its fields equal Node and N of the operation's
// [KindInvoke] and [KindReturn] events.
type Operation struct {
	Client string `json:"client"`
	N      uint64 `json:"n"`
}

// Footer is the result of a run.
type Footer struct {
	Digest string `json:"digest"` // hash of the run's events
	OK     bool   `json:"ok"`     // whether the run passed

	// The violation that ended a failed run.
	Check string        `json:"check,omitempty"` // name of the violated check
	Paper string        `json:"paper,omitempty"` // section of a paper that states the rule
	Text  string        `json:"text,omitempty"`  // description of the violation
	At    time.Duration `json:"at,omitempty"`    // virtual time of the violation
	Seq   int           `json:"seq,omitempty"`   // sequence number of the preceding event

	// Stalls describes the source lines at which the simulator delayed goroutines.
	Stalls string `json:"stalls,omitempty"`
	// Locks explains why a goroutine had been waiting for a lock for a long time.
	Locks string `json:"locks,omitempty"`

	// Failure describes the first rule that the run broke. A run can continue after that, so the
	// fields above may describe a later violation. Failure may be nil. Traces from earlier
	// releases never have it.
	Failure *contract.Failure `json:"failure,omitempty"`
}
