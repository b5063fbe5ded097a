package sim

import (
	"fmt"
	"runtime"
	"slices"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/internal/quote"
	"6.824/labrpc/labtest/linear"
)

// Violation is the first thing that went wrong in a run. The rest would be its consequences.
type Violation struct {
	Check string        // the invariant or condition that does not hold
	Paper string        // the section that states the check, "" if none does
	Text  string        // what was observed
	At    time.Duration // virtual time
	Seq   int           // of the last event before the violation
	Last  []Event       // the last events before the violation
	Under []fault.Fault // the faults that were active

	// Mistakes are a likely cause: calls that could never succeed, such as those of an unknown
	// method, and labgob's warnings.
	Mistakes []string

	Blamed []*linear.Operation // the clients' operations that Text is about, if they are known

	Stalls string // between which lines goroutines stalled, "" if none did
	Locks  string // why a goroutine has long been waiting for a lock, "" if none is known to
	Code   string // the lines of the code under test that led there, "" if none are known

	// Earlier is a check beyond the course that failed before this one, or nil: see
	// [World.ViolateBeyond]. This violation probably follows from that one.
	Earlier *Violation

	// Failure is the violation as a value. Text, Stalls, Locks and Code are its parts in English.
	Failure contract.Failure
}

// newViolation returns a violation that has only what was observed.
func newViolation(check, paper string, what contract.Message) *Violation {
	return &Violation{Check: check, Paper: paper, Failure: contract.Failure{What: what}}
}

// complete fills in the rest of a violation's Failure, and its texts. w.mu is held, or the run is
// over.
func (w *World) complete(v *Violation) *Violation {
	c := &v.Failure
	c.Check, c.Kind, c.Paper = v.Check, w.kindOf(v.Check), v.Paper
	v.Mistakes = inEnglish(c.Mistakes)
	c.Event, c.Errors = v.Seq, v.Mistakes
	v.Text, v.Code = c.What.String(), c.CodeIn(nil)
	v.Stalls, v.Locks = c.Stalls.String(), c.Locks.String()
	return v
}

// Checks of the kit's own, beside [NoPanic] and [NotVacuous].
const (
	OneHistory  = "one seed, one history"   // two runs of one seed are equal
	TimeGoesOn  = "virtual time goes on"    // no mutex is held across a wait
	NothingLeft = "nothing is left running" // all goroutines end after the run
)

func (v *Violation) Error() string { return fmt.Sprintf("%s: %s", v.Check, v.Text) }

// Violate reports that a check does not hold: its name, the paper's section that states it, and
// what was observed. The first violation ends the run, but Violate returns, so that invariants and
// the code on a machine may call it. The scenario and its actors end at their next Sleep. Code
// that can't go on until then calls [World.Abort] or [World.Require] instead.
func (w *World) Violate(check, paper, format string, args ...any) {
	w.breached(Breach{Check: check, Paper: paper, What: sayRounded(format, args...)}, false)
}

// ViolateBeyond is [World.Violate] for a check that the course's tests do not make. In a run with
// [Config.Course], it does not end the run, since the rest decides whether the code does what the
// course asks. If nothing else fails, the run then fails this check, and has the counter
// [contract.BeyondCourse].
func (w *World) ViolateBeyond(check, paper, format string, args ...any) {
	w.breached(Breach{Check: check, Paper: paper, What: sayRounded(format, args...)}, w.course)
}

// sayRounded is [contract.Say] with durations of three digits. One stays exact if it would then
// equal another, as a time that has just exceeded its limit does.
func sayRounded(format string, args ...any) contract.Message {
	rounded := slices.Clone(args)
	changed := false
	for i, arg := range args {
		d, ok := arg.(time.Duration)
		if ok && !slices.ContainsFunc(args, func(other any) bool {
			o, ok := other.(time.Duration)
			return ok && o != d && quote.Round(o) == quote.Round(d)
		}) {
			rounded[i] = quote.Round(d)
			changed = true
		}
	}
	if changed {
		return contract.Say(format, rounded...)
	}
	return contract.Say(format, args...) // by which go vet knows to check the callers' formats
}

// breached makes b the failure of the run, unless that has one. If postpone is true, the run goes
// on.
func (w *World) breached(b Breach, postpone bool) {
	b = w.onlySafety(b)
	v := newViolation(b.Check, b.Paper, contract.Join("", b.What, w.stuckBoots()))
	v.Blamed = w.takeBlamed()
	if w.overlooks(v.Check, b.What.String()) || w.setsAside(b) {
		return
	}
	v.Failure.Finding = b.Finding
	if b.Server != "" {
		v.Failure.Nodes = []string{b.Server}
	}
	v.At = w.Now()
	if !w.free {
		v.Last, v.Under = w.rec.last(), w.faults.List()
	}
	v.Failure.Mistakes = w.mistakesBehind(v.Check)
	if len(v.Last) > 0 {
		v.Seq = v.Last[len(v.Last)-1].Seq
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	switch {
	case w.failure != nil || w.ended:
	case !postpone:
		w.quote(v, w.mark(), b)
		w.failure = w.explain(v)
		w.ended = true
		close(w.done)
	case w.postponed == nil:
		w.quote(v, w.mark(), b)
		w.postponed = w.explain(v)
	}
}

// Abort is [World.Violate], and then ends the calling goroutine: it does not return, even if
// [Live.Overlook] names the check. Only the scenario and its actors may call Abort, not a check of
// [World.OnEvent].
func (w *World) Abort(check, paper, format string, args ...any) {
	w.Violate(check, paper, format, args...)
	runtime.Goexit()
}

// Require calls [World.Abort] unless ok is true.
func (w *World) Require(ok bool, check, paper, format string, args ...any) {
	if !ok {
		w.Abort(check, paper, format, args...)
	}
}

// stuckBoots returns a line for each process that has been booting for a long time, with the place
// in the code where the process waits.
func (w *World) stuckBoots() contract.Message {
	const long = 10 * time.Second
	for p, began := range w.booting.Range {
		if p.(*Process).Alive() && w.Now()-began.(time.Duration) >= long {
			return w.bubble.Starting("sim.(*Machine).start")
		}
	}
	return contract.Message{}
}

// Failed reports whether there is a violation.
func (w *World) Failed() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.failure != nil
}

// Errorf is for testify: a failed assertion is a violation of the scenario's own expectations.
func (w *World) Errorf(format string, args ...any) {
	w.Violate(assertion, "", format, args...)
}

// FailNow is for testify. It ends the run and the calling goroutine.
func (w *World) FailNow() { w.Abort(assertion, "", "FailNow was called") }

// Helper is for testify.
func (w *World) Helper() {}
