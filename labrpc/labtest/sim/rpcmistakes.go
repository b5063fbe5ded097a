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
	failedCalls  []contract.Message // calls that can never succeed, such as those of no method
	staleReplies []contract.Message // reused replies in which a field has kept its old value
}

// maxMistakes is how many mistakes a run notes. One is usually enough.
const maxMistakes = 3

// Mistaken records a mistake in the use of RPCs, such as a call that can never succeed. It fails
// no check, but the report of a later failure names it: see [Violation].
func (w *World) Mistaken(err error) {
	m := contract.Say("%s", err)
	all := &w.mistakes.failedCalls
	if c := (*labrpc.CallError)(nil); errors.As(err, &c) {
		m = contract.Say("%s: %v", c.Method, c.Err)
		if field, ok := errors.AsType[stale.Field](err); ok {
			m = contract.Say("%s: the caller has reused its reply, and %s has kept an old "+
				"value, since zero values are not sent", c.Method, string(field))
			all = &w.mistakes.staleReplies
		}
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	if len(*all) < maxMistakes && !slices.Contains(inEnglish(*all), m.String()) {
		*all = append(*all, m)
	}
}

// undeliverable fails the run because of a one-way message that no handler can take.
func (w *World) undeliverable(err error) {
	b := Breach{Course: true, What: contract.Say("%v", err)}
	if c := (*labrpc.CallError)(nil); errors.As(err, &c) {
		b.Server = c.From
		b.Sent = &labrpc.Event{From: c.From, Method: c.Method}
	}
	w.fail(checkHandlerExists, b)
}

// mistakesBehind returns the mistakes that can make a check fail.
func (w *World) mistakesBehind(check string) []contract.Message {
	w.mu.Lock()
	defer w.mu.Unlock()
	warnings := slices.Clone(w.mistakes.staleReplies)
	for _, x := range labgob.Warned() {
		if x.OfType() {
			warnings = append(warnings, contract.Say("%s: %s", x.Name, contract.Term(x.Text)))
		}
	}
	switch check {
	case NothingLeft, CheckValidCase.Name, checkValidSchedule.Name, checkSequentialClient.Name:
		return nil // these checks do not depend on any message
	case checks.Linearizability: // a failed call is a lost message, and excuses no wrong answer
		return warnings
	}
	return slices.Concat(w.mistakes.failedCalls, warnings)
}

func inEnglish(all []contract.Message) (texts []string) {
	for _, m := range all {
		texts = append(texts, m.String())
	}
	return texts
}

var logged sync.Map // the mistakes of all runs

// logMistakes logs the mistakes of a run that has not failed, unless an earlier run made them,
// too.
func (w *World) logMistakes() {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, text := range inEnglish(w.mistakes.failedCalls) {
		if _, known := logged.LoadOrStore(text, true); !known {
			slog.Error(text)
		}
	}
}
