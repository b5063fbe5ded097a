package sim

import (
	"errors"
	"log/slog"
	"slices"
	"sync"

	"6.824/labgob"
	"6.824/labrpc"
	"6.824/labrpc/internal/stale"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/internal/checks"
)

// rpcMistakes is the part of a [World] that collects mistakes in the use of RPCs.
type rpcMistakes struct {
	failedCalls  []contract.Message // calls that can never succeed, such as of unknown methods
	staleReplies []contract.Message // reused replies in which a field has kept its old value
}

// maxMistakes limits the length of each list in [rpcMistakes]. One example is usually enough.
const maxMistakes = 3

// Mistaken records a mistake in the use of RPCs, such as a call that can never succeed. The
// mistake does not fail the run. If the run fails later, the report lists the mistake as a likely
// cause.
func (w *World) Mistaken(err error) {
	message := contract.Say("%s", err)
	mistakes := &w.mistakes.failedCalls
	if callErr := (*labrpc.CallError)(nil); errors.As(err, &callErr) {
		message = contract.Say("%s: %v", callErr.Method, callErr.Err)
		if field, ok := errors.AsType[stale.Field](err); ok {
			message = contract.Say("%s: the caller has reused its reply, and %s has kept an old "+
				"value, since zero values are not sent", callErr.Method, string(field))
			mistakes = &w.mistakes.staleReplies
		}
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	if len(*mistakes) < maxMistakes && !slices.Contains(inEnglish(*mistakes), message.String()) {
		*mistakes = append(*mistakes, message)
	}
}

// failUndeliverable fails the run because a one-way message has no matching handler.
func (w *World) failUndeliverable(err error) {
	// With Course set, the failure ends the run at once, even in one of the MIT course's tests.
	b := Breach{Course: true, What: contract.Say("%v", err)}
	if callErr := (*labrpc.CallError)(nil); errors.As(err, &callErr) {
		b.Server = callErr.From
		b.Sent = &labrpc.Event{From: callErr.From, Method: callErr.Method}
	}
	w.fail(checkHandlerExists, b)
}

// relevantMistakes returns the recorded mistakes, and labgob's warnings about types, that could
// explain a failure of the named check.
func (w *World) relevantMistakes(check string) []contract.Message {
	w.mu.Lock()
	defer w.mu.Unlock()
	warnings := slices.Clone(w.mistakes.staleReplies)
	for _, warning := range labgob.Warned() {
		if warning.OfType() { // The warning is about a type that always loses a field.
			warnings = append(warnings,
				contract.Say("%s: %s", warning.Name, contract.Term(warning.Text)))
		}
	}
	switch check {
	case NothingLeft, CheckValidCase.Name, checkValidSchedule.Name, checkSequentialClient.Name:
		return nil // These checks do not depend on any message.
	case checks.Linearizability: // A failed call, like a lost message, can't cause a wrong answer.
		return warnings
	}
	return slices.Concat(w.mistakes.failedCalls, warnings)
}

// inEnglish returns the English text of each message.
func inEnglish(mistakes []contract.Message) (texts []string) {
	for _, message := range mistakes {
		texts = append(texts, message.String())
	}
	return texts
}

// loggedMistakes is the set of texts that logMistakes has logged in this process.
var loggedMistakes sync.Map

// logMistakes logs the calls that could never succeed, each only once per process. It is for runs
// that pass, and so have no report.
func (w *World) logMistakes() {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, text := range inEnglish(w.mistakes.failedCalls) {
		if _, known := loggedMistakes.LoadOrStore(text, true); !known {
			slog.Error(text)
		}
	}
}
