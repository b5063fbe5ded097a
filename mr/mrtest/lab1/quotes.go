package lab1

import (
	"cmp"
	"os"
	"path"
	"reflect"
	"runtime"
	"slices"
	"strings"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
	"6.824/mr/mrtest/internal/system"
)

// mostLines is how many lines of code a report quotes at most.
const mostLines = 8

// A quoter collects the lines of the user's code that lie behind clues, the most telling first.
type quoter struct {
	*job
	callLog
	passed []passage // by the coordinator
	quoted []contract.Quote
	shown  []contract.SourceLine
}

// A passage is a line that the coordinator has run.
type passage struct {
	sim.Passed
	call *system.Call // that it was handling, or nil
}

// newQuoter returns a quoter that knows for each of the coordinator's lines which call it handled.
func (j *job) newQuoter(calls callLog) *quoter {
	q := &quoter{job: j, callLog: calls}
	handled := map[int][]*system.Call{} // by goroutine
	for i, c := range calls.calls {
		if c.Began > 0 {
			handled[c.Goroutine] = append(handled[c.Goroutine], &calls.calls[i])
		}
	}
	for _, own := range handled {
		slices.SortFunc(own, func(a, b *system.Call) int { return cmp.Compare(a.Began, b.Began) })
	}
	for _, p := range j.Passed(j.coordinator.Name()) {
		own := handled[p.Goroutine]
		for len(own) > 0 && own[0].Answered > 0 && own[0].Answered < p.At {
			own = own[1:]
		}
		line := passage{Passed: p}
		handled[p.Goroutine] = own
		if len(own) > 0 && own[0].Began <= p.At {
			line.call = own[0]
		}
		q.passed = append(q.passed, line)
	}
	return q
}

// quotes returns the lines behind some clues, and where faults have hit their workers.
func (j *job) quotes(calls callLog, clues []clue) []contract.Quote {
	q := j.newQuoter(calls)
	for _, c := range clues {
		if c.quote != nil {
			c.quote(q)
		} else {
			q.step(c)
		}
	}
	for _, f := range slices.Backward(j.logSnapshot().faults) {
		if slices.ContainsFunc(clues, func(c clue) bool { return c.By == f.By }) {
			q.step(f)
			break
		}
	}
	if len(q.quoted) == 0 {
		for _, c := range clues {
			q.step(c)
		}
	}
	return q.quoted
}

// add adds lines under a heading, as far as there is room, and without those that it has already.
func (q *quoter) add(node string, heading contract.Message, lines ...contract.SourceLine) {
	lines = slices.DeleteFunc(lines, func(l contract.SourceLine) bool {
		skip := l.Code == "" || len(q.shown) == mostLines || q.has(l)
		if !skip {
			q.shown = append(q.shown, l)
		}
		return skip
	})
	if len(lines) > 0 {
		q.quoted = append(q.quoted, contract.Quote{Node: node, Lines: lines,
			Heading: q.relative(contract.Say("%s:", heading))})
	}
}

func (q *quoter) has(l contract.SourceLine) bool {
	return slices.ContainsFunc(q.shown, func(o contract.SourceLine) bool { return same(l, o) })
}

func same(a, b contract.SourceLine) bool { return a.File == b.File && a.Line == b.Line }

// source returns the line at a place, without code if its file can't be read.
func source(p system.Place) contract.SourceLine {
	l := contract.SourceLine{File: path.Base(p.File), Line: p.Line, Func: p.Func,
		Remark: contract.Say("in %s", p.Func)}
	text, _ := os.ReadFile(p.File) // then the report has only the place
	if lines := strings.Split(string(text), "\n"); p.Line >= 1 && p.Line <= len(lines) {
		l.Code = strings.TrimSpace(lines[p.Line-1])
	}
	return l
}

// sources returns lines with a remark on each.
func sources(lines []passage) (all []contract.SourceLine) {
	for _, p := range lines {
		p.Remark = contract.Say("in %s", p.Func)
		if p.Decides {
			p.Remark = contract.Say("%t, %s", p.True, p.Remark)
		}
		all = append(all, p.SourceLine)
	}
	return all
}

// step quotes the line of a clue. If that is in a helper, it adds the line that has called it.
func (q *quoter) step(c clue) {
	if c.By == nil {
		return
	}
	lines := []contract.SourceLine{source(c.Step.Line())}
	if s := c.Step; s.Kind != system.Message && s.Kind != system.Compute &&
		s.From.Func != "Worker" && s.From.Func != s.Place.Func {
		lines = append(lines, source(s.From))
	}
	q.add(c.By.Name, contract.Join(" ", contract.Verbatim(c.By.Name), c.text), lines...)
}

// choice quotes the last decision of a worker up to some time.
func (q *quoter) choice(p *system.Process, at time.Duration) {
	for _, line := range slices.Backward(q.Passed(p.Name)) {
		if line.Decides && line.At <= at {
			q.add(p.Name, contract.Say("%s last decided, at %s", p.Name, trace.Stamp(line.At)),
				sources([]passage{{Passed: line}})...)
			return
		}
	}
}

// leaving quotes why a worker has exited without an error.
func (q *quoter) leaving(p *system.Process, at time.Duration) {
	q.choice(p, at)
	if call := q.last(answeredBy(p, at)); call != nil {
		q.answer(*call, q.lastGiven(at))
	}
}

// where returns the coordinator's lines that fit.
func where(lines []passage, fits func(passage) bool) (some []passage) {
	for _, p := range lines {
		if fits(p) {
			some = append(some, p)
		}
	}
	return some
}

func decides(p passage) bool { return p.Decides }
func writes(p passage) bool  { return p.Writes != "" }

func tail(lines []passage, n int) []passage { return lines[max(0, len(lines)-n):] }

// handling returns the lines of a call's handler. For one that leaves the work to another
// goroutine, it adds what goroutines that are no handlers did in the instant of its reply.
func (q *quoter) handling(call system.Call) []passage {
	own := func(p passage) bool { return p.call != nil && p.call.Number == call.Number }
	lines := where(q.passed, own)
	if slices.ContainsFunc(lines, decides) || slices.ContainsFunc(lines, writes) {
		return lines
	}
	return where(q.passed, func(p passage) bool {
		return own(p) || (q.inBackground(p) && p.At == call.Answered)
	})
}

// wasIgnored reports whether the coordinator is known to have answered a call without an effect:
// its handler has only tested conditions, and no goroutine has written a field for it.
func (q *quoter) wasIgnored(call system.Call) bool {
	lines := where(q.passed, func(p passage) bool {
		isHandler := p.call != nil && p.call.Number == call.Number
		return isHandler || (q.inBackground(p) && p.At == call.Answered)
	})
	return call.Answered > 0 && slices.ContainsFunc(lines, decides) &&
		!slices.ContainsFunc(lines, writes)
}

// inBackground reports whether a line was run neither by a handler nor by Done.
func (q *quoter) inBackground(p passage) bool {
	return p.call == nil && p.Goroutine != int(q.mainGoroutine.Load())
}

// gist returns the lines that say most about what a goroutine has done, in their order: up to two
// decisions, and the first and the last write after those. The decisions are those that went
// otherwise than in usual, or else the last ones before the first write.
func gist(lines, usual []passage) (some []passage) {
	unusual := func(p passage) bool {
		return p.Decides && usual != nil && !slices.ContainsFunc(usual, func(o passage) bool {
			return p.like(o) && o.True == p.True
		})
	}
	from := slices.IndexFunc(lines, unusual)
	if from >= 0 {
		some = distinct(where(lines, unusual))
		some = append(some[:1:1], tail(some[1:], 1)...)
	} else {
		from = slices.IndexFunc(lines, writes)
		if from < 0 {
			from = len(lines)
		}
		some = tail(distinct(where(lines[:from], decides)), 2)
	}
	if all := where(lines[from:], writes); len(all) > 0 {
		some = append(some, all[0], all[len(all)-1])
	}
	return where(distinct(lines), func(p passage) bool {
		return slices.ContainsFunc(some, p.like)
	})
}

// like reports whether two passages are of the same condition or statement.
func (p passage) like(o passage) bool {
	return same(o.SourceLine, p.SourceLine) && o.Decides == p.Decides
}

// distinct returns the last passage of each line, in their order.
func distinct(lines []passage) (some []passage) {
	for _, p := range slices.Backward(lines) {
		if !slices.ContainsFunc(some, p.like) {
			some = append(some, p)
		}
	}
	slices.Reverse(some)
	return some
}

// answer quotes how the coordinator has handled a call, above all where that differs from how it
// has handled another one, which may be nil. It returns the lines that it has picked.
func (q *quoter) answer(call system.Call, unlike *system.Call) []passage {
	lines := q.handling(call)
	var usual []passage
	if unlike != nil && unlike.Step.Method == call.Step.Method {
		usual = q.handling(*unlike)
	}
	quoted := gist(lines, usual)
	heading := contract.Say("the coordinator answered %s of %s, at %s", call.Name(), call.By.Name,
		trace.Stamp(call.Answered))
	if call.Answered == 0 {
		heading = contract.Say("the coordinator has come this far with %s of %s", call.Name(),
			call.By.Name)
		quoted = tail(distinct(lines), 2)
	}
	if len(quoted) == 0 {
		q.add(q.coordinator.Name(), heading, source(q.handler(call)))
	} else {
		q.add(q.coordinator.Name(), heading, sources(quoted)...)
	}
	return quoted
}

// handler returns the first line of the coordinator's method for a call, if it has that method.
func (q *quoter) handler(call system.Call) (place system.Place) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.finisher == nil {
		return place
	}
	if m, ok := reflect.TypeOf(q.finisher).MethodByName(call.Name()); ok {
		if f := runtime.FuncForPC(m.Func.Pointer()); f != nil {
			place.Func = call.Name()
			place.File, place.Line = f.FileLine(f.Entry())
		}
	}
	return place
}

// change quotes the last write that fits, with the decision before it. It reports whether there
// was one.
func (q *quoter) change(fits func(passage) bool) bool {
	for i, w := range slices.Backward(q.passed) {
		if !writes(w) || !fits(w) {
			continue
		} else if q.has(w.SourceLine) {
			return true
		}
		guard := tail(where(q.passed[:i], func(p passage) bool {
			return p.Decides && p.Goroutine == w.Goroutine && p.call == w.call &&
				(p.call != nil || p.At == w.At)
		}), 1)
		heading := contract.Say("the coordinator changed %s outside of its handlers, at %s",
			w.Writes, trace.Stamp(w.At))
		if w.call != nil {
			heading = contract.Say("the coordinator changed %s for %s of %s, at %s", w.Writes,
				w.call.Name(), w.call.By.Name, trace.Stamp(w.At))
		}
		q.add(q.coordinator.Name(), heading, sources(append(guard, w))...)
		return true
	}
	return false
}

// named returns a test for writes to a field that some lines name.
func named(lines []passage) func(passage) bool {
	var names []string
	for _, p := range distinct(lines) {
		names = append(names, strings.FieldsFunc(p.Code, func(r rune) bool {
			return strings.ContainsRune(" \t.,;:()[]{}<>=!&|+-*/", r)
		})...)
	}
	return func(w passage) bool { return slices.Contains(names, w.Writes) }
}

// given returns the call after whose reply a worker has called Map or Reduce, or nil.
func (q *quoter) given(u invocation) *system.Call { return q.task(u.By, u.At, u.input()) }

// lastGiven returns the last call up to some time that has brought a worker a task, or nil.
func (q *quoter) lastGiven(at time.Duration) *system.Call {
	for _, u := range slices.Backward(q.logSnapshot().invocations) {
		if u.At <= at {
			return q.given(u)
		}
	}
	return nil
}

// repeats quotes why a task was done again: the coordinator's reply, and what a timer has changed
// since the first attempt. If both attempts follow one reply, the worker has decided it.
func (q *quoter) repeats(again, first invocation) {
	second := q.given(again)
	earlier := q.given(first)
	if second == nil || earlier == nil || second == earlier {
		q.choice(again.By, again.At)
		q.step(again.clue())
		return
	}
	q.change(func(w passage) bool {
		return q.inBackground(w) && w.At > earlier.Answered && w.At <= second.Answered
	})
	q.answer(*second, earlier)
}

// begins quotes why the reduce task of a clue has begun: the last change of what the coordinator
// has decided on, and its reply.
func (q *quoter) begins(c clue) {
	if call := q.task(c.By, c.At, ""); call != nil {
		read := named(where(q.handling(*call), decides))
		q.change(func(w passage) bool {
			return read(w) && w.At <= call.Answered &&
				w.call != call
		})
		q.answer(*call, q.lastGiven(call.Sent))
	}
	q.step(c)
}

// refusal quotes a reply that leaves a worker without work.
func (q *quoter) refusal(call system.Call) {
	read := named(where(q.answer(call, q.lastGiven(call.Sent)), decides))
	q.change(func(w passage) bool {
		return read(w) && w.At < call.Began && (w.call != nil || q.inBackground(w))
	})
}

// keeps quotes why the task of a call has not been handed out again: what the coordinator did
// outside of its handlers when the task's time was up, and how it had handed the task out.
func (q *quoter) keeps(task *system.Call) {
	if task == nil {
		return
	}
	later := where(q.passed, func(p passage) bool {
		return q.inBackground(p) && p.At > task.Answered && (p.Decides || writes(p))
	})
	due := where(later, func(p passage) bool { return p.At >= task.Answered+timeout })
	due = append(due, tail(later, 1)...)
	if len(due) > 0 {
		round := where(later, func(p passage) bool {
			return p.Goroutine == due[0].Goroutine && p.At == due[0].At
		})
		q.add(q.coordinator.Name(), contract.Say("the coordinator, outside of its handlers, "+
			"%.1f s after that reply to %s", (due[0].At-task.Answered).Seconds(), task.By.Name),
			sources(gist(round, nil))...)
	}
	q.add(q.coordinator.Name(), contract.Say("the coordinator answered %s of %s, at %s",
		task.Name(), task.By.Name, trace.Stamp(task.Answered)),
		sources(tail(where(q.handling(*task), writes), 1))...)
}

// done quotes why the coordinator has taken the job for done, if it has: the last change of what
// Done names, or else the last one that was not made for a worker that asked for a task.
func (q *quoter) done() {
	if !q.isDone() {
		return
	}
	lines := where(q.passed, func(p passage) bool {
		return p.At == q.doneAt && p.Goroutine == int(q.mainGoroutine.Load())
	})
	read := named(lines)
	if slices.ContainsFunc(lines, decides) {
		lines = where(lines, decides)
	} else { // quote the return of Done, not a helper that it calls
		lines = where(lines, func(p passage) bool { return p.Func == "Done" })
	}
	q.add(q.coordinator.Name(), contract.Say("Done returned true, at %s", trace.Stamp(q.doneAt)),
		sources(tail(lines, 1))...)
	if !q.change(func(w passage) bool { return w.At <= q.doneAt && read(w) }) {
		q.change(func(w passage) bool {
			return w.At <= q.doneAt && (w.call == nil || !q.handsOut[w.call.Step.Method])
		})
	}
}
