package labtest

import (
	"bytes"
	"encoding/json"
	"fmt"
	"time"

	"github.com/google/go-cmp/cmp"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
)

// repeat runs a seed that has passed once more, and fails it unless it passes with the same
// events.
func (r *runner) repeat(res *result, events *eventLog) {
	d := &divergence{first: events}
	again := r.once("", d.sink)
	if again.run.Frozen != "" {
		res.run = again.run
		res.fail(r, frozen(again), evidence{})
		return
	}
	differs := func(what contract.Message) {
		res.fail(r, newViolation(sim.CheckOneHistory, what), evidence{})
	}
	d.close()
	switch {
	case again.violation != nil && !again.undecided(): // which depends on the machine's load
		what := contract.Say("This seed passed, but its second run broke %q: %s\n"+
			"Look for state that outlives a run, such as a package variable.",
			contract.Term(again.violation.Check), again.violation.Failure.What)
		if d.found {
			what = contract.Join("\n", what, d.violation().Failure.What)
		}
		differs(what)
	case d.found:
		res.fail(r, d.violation(), evidence{})
	case again.Digest != res.Digest:
		differs(contract.Say("the digests of two runs differ, though no event does: %s and %s",
			res.Digest, again.Digest))
	}
}

// eventLog keeps all events of a run. It grows in pieces: copying a growing slice over and over
// would cost more than the rest of the self-check. Only the engine's goroutine touches it.
type eventLog struct {
	pieces [][]sim.Event // all but the last are full
	n      int
}

const pieceSize = 256

func (l *eventLog) add(e sim.Event) {
	if l.n%pieceSize == 0 {
		l.pieces = append(l.pieces, make([]sim.Event, 0, pieceSize))
	}
	last := &l.pieces[len(l.pieces)-1]
	*last = append(*last, e)
	l.n++
}

func (l *eventLog) at(i int) *sim.Event { return &l.pieces[i/pieceSize][i%pieceSize] }

// divergence compares the events of a run with those of an earlier run of the same seed and keeps
// the first difference.
type divergence struct {
	first *eventLog // of the earlier run
	seen  int
	found bool
	a, b  contract.Message // the first pair that differs; empty where a run had ended
	diff  string           // of what they report
	at    time.Duration

	was, is []byte // scratch
}

func (d *divergence) sink(e sim.Event) {
	if d.found {
		return
	}
	if d.seen >= d.first.n {
		d.found, d.b, d.at = true, e.Message(), e.At
		return
	}
	was := d.first.at(d.seen)
	d.seen++
	d.was, d.is = was.AppendDigest(d.was[:0]), e.AppendDigest(d.is[:0])
	if !bytes.Equal(d.was, d.is) {
		d.found, d.a, d.b, d.at = true, was.Message(), e.Message(), e.At
		if was.State != nil && e.State != nil {
			d.diff = "\n" + cmp.Diff(plain(was.State), plain(e.State))
		}
		if d.a.String() == d.b.String() { // the same but for its content
			d.a = contract.Say("%s  (content %016x)", d.a, was.Sum)
			d.b = contract.Say("%s  (content %016x)", d.b, e.Sum)
		}
	}
}

// plain returns a state as it is in JSON: as a trace would show it, whatever its type.
func plain(state any) (v any) {
	if err := json.Unmarshal(trace.AppendValue(nil, state, 1<<20), &v); err != nil {
		return fmt.Sprintf("%+v", state)
	}
	return v
}

// close ends the second run.
func (d *divergence) close() {
	if !d.found && d.seen < d.first.n {
		was := d.first.at(d.seen)
		d.found, d.a, d.at = true, was.Message(), was.At
	}
}

// alike looks for a call that was made several times in one step with the same arguments before
// the runs diverged. The scheduler decides which caller gets which answer.
func (d *divergence) alike() contract.Message {
	for i := d.seen - 1; i > 0; i-- {
		a := d.first.at(i - 1)
		b := d.first.at(i)
		if b.Kind == trace.KindSent && a.Kind == trace.KindSent && a.At == b.At &&
			a.Node == b.Node &&
			a.To == b.To && a.Method == b.Method && a.Sum == b.Sum {
			return contract.Say(`
Before that, at %s, %s called %s of %s several times at one instant with the same arguments. If
goroutines share an end, the scheduler decides which of them gets which answer. Give each
goroutine an end of its own, dialed before it starts, or different arguments.`,
				trace.Stamp(b.At), b.Node, b.Method, b.To)
		}
	}
	return contract.Message{}
}

// violation says where two runs of one seed diverged.
func (d *divergence) violation() *sim.Violation {
	one := func(line contract.Message) contract.Message {
		if line.IsZero() {
			return contract.Say("(it had ended)")
		}
		return line
	}
	v := newViolation(sim.CheckOneHistory,
		contract.Say(`two runs of this seed differ, first in this event:
first run:  %s
second run: %s%s
Usual causes in a node: the global math/rand or crypto/rand, map order that reaches a message or a
log, a select over several channels that are ready, goroutines that race for one lock at one
instant, real time, a package variable that outlives a run. labrpc/labtest/GUIDE.md says what to
write instead. Or set Suite.MayDiffer, as the option labtest.MayDiffer() does, but then a failure
may not come back.%s`,
			one(d.a), one(d.b), d.diff, d.alike()))
	v.At = d.at
	v.Seq = d.seen
	v.Failure.Event = d.seen
	return v
}
