package contract

import "strings"

// A Kind is a category of checks. It determines which lines of code a report quotes, and which of
// several failures is reported first.
type Kind string

// The kinds of checks. A check that has only a name is a safety check.
const (
	Safety   Kind = "safety"   // something wrong has happened
	Liveness Kind = "liveness" // something has not happened in time
	Cost     Kind = "cost"     // the work was done, but with too many messages or too slowly
	Space    Kind = "space"    // the stored data is too large
	Setup    Kind = "setup"    // the run itself is invalid, so it says little about the code
)

// A Failure describes a failed check, and what is known about its cause.
type Failure struct {
	Check string  `json:"check,omitempty"` // the name of the check
	Kind  Kind    `json:"kind,omitempty"`
	Paper string  `json:"paper,omitempty"` // the section of a paper that states the property
	What  Message `json:"what,omitzero"`   // a description of what was observed

	// Undecided is true if the check timed out without a verdict, which does not imply a bug.
	Undecided bool `json:"undecided,omitempty"`

	Nodes   []string `json:"nodes,omitempty"`   // the responsible nodes, if they are known
	Event   int      `json:"event,omitempty"`   // the number of the last event before the failure
	Finding string   `json:"finding,omitempty"` // the name of a [Fact], such as "voted-twice"
	Code    []Quote  `json:"code,omitempty"`    // the responsible code, most relevant first

	// Locks explains why a goroutine has been waiting for a lock for a long time.
	Locks Message `json:"locks,omitzero"`
	// Stalls describes where in the code the simulator delayed goroutines.
	Stalls Message `json:"stalls,omitzero"`
	// Stalled is the number of goroutines that the simulator delayed.
	Stalled int `json:"stalled,omitempty"`

	// Errors lists RPCs that can never succeed and warnings from package labgob, in English.
	Errors []string `json:"errors,omitempty"`
	// Mistakes holds the same entries as Errors, in translatable form. It is empty in results
	// written by earlier releases of the library.
	Mistakes []Message `json:"mistakes,omitempty"`
}

// Mistaken returns f.Errors as one message with a line for each error. The message is translatable
// if f.Mistakes has an entry for each error, and is in English otherwise.
func (f *Failure) Mistaken() Message {
	if len(f.Mistakes) != len(f.Errors) {
		return Verbatim(strings.Join(f.Errors, "\n"))
	}
	return Join("\n", f.Mistakes...)
}

// CodeIn formats the quoted code for a report, in the language of t.
func (f *Failure) CodeIn(t Translation) string {
	var rows []string
	for _, q := range f.Code {
		rows = append(rows, q.rows(t)...)
	}
	return strings.Join(rows, "\n")
}
