package lab1

import (
	"slices"
	"strings"
	"time"

	"6.824/mr/mrtest/internal/system"
)

// A callLog has the calls to the coordinator. Their arguments and replies are the user's own, so
// what they mean is known only from what a worker does next.
type callLog struct {
	calls []system.Call
	// handsOut has the methods that seem to hand out tasks: their replies name an input, or have
	// more forms than yes and no.
	handsOut map[string]bool
}

func newCallLog(calls []system.Call) callLog {
	l := callLog{calls, map[string]bool{}}
	forms := map[string][]string{}
	for _, c := range calls {
		method := c.Step.Method
		if l.handsOut[method] || c.Answered == 0 || slices.Contains(forms[method], c.Reply) {
			continue
		}
		forms[method] = append(forms[method], c.Reply)
		l.handsOut[method] = len(forms[method]) > 2 || inputIn(c.Reply) != ""
	}
	return l
}

// inputIn returns the first input file that a reply names, "" if there is none.
func inputIn(reply string) string {
	for _, file := range books {
		if strings.Contains(reply, file) {
			return file
		}
	}
	return ""
}

// last returns the last call that fits, nil if there is none.
func (l callLog) last(fits func(system.Call) bool) *system.Call {
	for i, c := range slices.Backward(l.calls) {
		if fits(c) {
			return &l.calls[i]
		}
	}
	return nil
}

// first returns the first call that fits, nil if there is none.
func (l callLog) first(fits func(system.Call) bool) *system.Call {
	if i := slices.IndexFunc(l.calls, fits); i >= 0 {
		return &l.calls[i]
	}
	return nil
}

// answeredBy returns a test for the calls of a process that have been answered by some time.
func answeredBy(p *system.Process, at time.Duration) func(system.Call) bool {
	return func(c system.Call) bool { return c.By == p && c.Answered > 0 && c.Answered <= at }
}

// task returns the call whose reply a process was most likely acting on at some time, nil if it
// had none. input is the file that it was mapping, or "".
func (l callLog) task(p *system.Process, at time.Duration, input string) *system.Call {
	had := answeredBy(p, at)
	for _, fits := range []func(system.Call) bool{
		func(c system.Call) bool { return had(c) && input != "" && inputIn(c.Reply) == input },
		func(c system.Call) bool { return had(c) && l.handsOut[c.Step.Method] },
	} {
		if c := l.last(fits); c != nil {
			return c
		}
	}
	return l.last(had)
}

// behind returns the call whose reply a report shows with a clue, nil if there is none.
func (l callLog) behind(c clue) *system.Call {
	switch {
	case c.answered:
		return nil
	case c.fatal: // the coordinator may hand a task to a worker that has died meanwhile
		return l.task(c.By, time.Duration(1<<63-1), "")
	}
	return l.task(c.By, c.At, c.input)
}
