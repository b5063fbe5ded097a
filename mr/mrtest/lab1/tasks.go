package lab1

import (
	"path"
	"slices"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/mr/mrtest/internal/system"
)

// This file has what the calls of Map and Reduce say about the tasks.

// A subject is what Map or Reduce is called for.
type subject struct {
	function string // "Map" or "Reduce"
	name     string // of the file, or the key
}

// Message returns the subject as in "calls Map for pg-grimm.txt".
func (s subject) Message() contract.Message {
	if s.function == "Map" {
		return contract.Say("Map for %.60s", s.name)
	}
	return contract.Say("Reduce for %.60q", s.name)
}

// input returns the file of a call of Map, or else "".
func (s subject) input() string {
	if s.function == "Map" {
		return s.name
	}
	return ""
}

// An invocation is a call of Map or Reduce.
type invocation struct {
	system.Action
	subject
	returned time.Duration // 0 if it has not
	values   int           // how many Reduce has got
	line     string        // of the output, from the result of Reduce
}

func (u invocation) clue() clue {
	return clue{Action: u.Action, input: u.input(), text: contract.Say("calls %s", u.Message())}
}

// runsAt reports whether the call has begun at some time, and returns only later.
func (u invocation) runsAt(at time.Duration) bool { return u.At <= at && at < u.returned }

// inputOf returns the name of what Map is called for. The code may call a file what it likes.
func (j *job) inputOf(file, contents string) string {
	if i := slices.Index(j.texts, contents); i >= 0 {
		return books[i]
	}
	return path.Base(file)
}

// noteBegun notes a call of Map or Reduce, and returns its index.
func (j *job) noteBegun(p *system.Process, step system.Step, name string, values int) int {
	j.mu.Lock()
	defer j.mu.Unlock()
	j.invocations = append(j.invocations,
		invocation{Action: system.Action{By: p, Step: step, At: j.Now()},
			subject: subject{step.Op, name}, values: values})
	return len(j.invocations) - 1
}

func (j *job) noteReturned(index int, line string) {
	j.mu.Lock()
	defer j.mu.Unlock()
	u := &j.invocations[index]
	u.returned = j.Now()
	u.line = line
	if !j.known[u.subject] {
		j.known[u.subject] = true
		j.progress.Store(int64(j.Now()))
	}
}

// invocationsOf returns the calls of Map, or those of Reduce.
func (d jobLog) invocationsOf(function string) []invocation {
	return slices.DeleteFunc(slices.Clone(d.invocations),
		func(u invocation) bool { return u.function != function })
}

// firstReturn returns when Map has first returned for a file, 0 if it has not.
func (d jobLog) firstReturn(file string) (at time.Duration) {
	for _, u := range d.invocations {
		if u.input() == file && u.returned > 0 && (at == 0 || u.returned < at) {
			at = u.returned
		}
	}
	return at
}

// mappedAfter returns a file for which Map has first returned after some time, or "".
func (d jobLog) mappedAfter(at time.Duration) string {
	for _, file := range books {
		if d.firstReturn(file) > at {
			return file
		}
	}
	return ""
}

// unmapped returns the clues about a file for which Map has not returned. It has none for code
// that splits its input in a way of its own.
func (d jobLog) unmapped() []clue {
	for _, u := range d.invocationsOf("Map") {
		if !slices.Contains(books, u.name) {
			return nil
		}
	}
	for _, file := range books {
		if d.firstReturn(file) == 0 {
			return d.unfinished(subject{"Map", file}, contract.FactFileNeverMapped)
		}
	}
	return nil
}

// unfinished returns the clues about a call that has never returned, with who has last begun it.
func (d jobLog) unfinished(s subject, fact contract.Fact) []clue {
	clues := []clue{{fact: fact, quote: (*quoter).done,
		text: contract.Say("no call of %s has returned", s.Message())}}
	for _, u := range slices.Backward(d.invocations) {
		if u.subject == s {
			return append(clues, u.clue())
		}
	}
	return clues
}

// unfinishedAt returns a call that had yet to return at some time, if there was one.
func (j *job) unfinishedAt(at time.Duration) []clue {
	for _, u := range j.logSnapshot().invocations {
		if u.returned > at {
			c := u.clue()
			c.text = contract.Say("%s, which returns at %.1f s", c.text, u.returned.Seconds())
			c.quote = func(*quoter) {} // it does nothing wrong
			return []clue{c}
		}
	}
	return nil
}

// repetition returns the first call of a function that repeats one of a worker that no fault had
// hit, and that one.
func (j *job) repetition(function string) []clue {
	d := j.logSnapshot()
	uses := d.invocationsOf(function)
	for i, u := range uses {
		k := slices.IndexFunc(uses[:i], func(old invocation) bool { return old.name == u.name })
		if k < 0 || slices.ContainsFunc(d.faults,
			func(f clue) bool { return f.By == uses[k].By && f.At <= u.At }) {
			continue
		}
		again := u.clue()
		first := uses[k].clue()
		again.text = contract.Say("calls %s again", u.Message())
		again.quote = func(q *quoter) { q.repeats(u, uses[k]) }
		first.text = contract.Say("is the first to call %s", u.Message())
		first.quote = func(*quoter) {}
		return []clue{again, first}
	}
	return nil
}

// turns returns why the output does not show that workers call a function at the same time.
func (j *job) turns(function string) []clue {
	d := j.logSnapshot()
	uses := d.invocationsOf(function)
	var together []clue
	for i, u := range uses {
		if k := slices.IndexFunc(uses[:i], func(old invocation) bool {
			return old.By != u.By && old.runsAt(u.At)
		}); k >= 0 {
			c := u.clue()
			c.text = contract.Say("%s while %s is in %s", c.text, uses[k].By.Name, function)
			together = append(together, c)
		}
	}
	if len(together) > 1 { // so the output is at fault
		return append(j.withoutModel(j.output()), together[0])
	} else if len(uses) == 0 {
		return nil
	}
	calls := newCallLog(j.system.Calls())
	var taken []*system.Call
	for _, u := range d.invocations {
		taken = append(taken, calls.task(u.By, u.At, u.input()))
	}
	for _, u := range uses {
		ask := calls.first(func(c system.Call) bool {
			return c.By != u.By && calls.handsOut[c.Step.Method] && c.Sent < u.returned &&
				(c.Answered == 0 || c.Answered >= u.returned ||
					(c.Answered >= u.At && !slices.Contains(taken, &calls.calls[c.Number-1])))
		})
		if ask != nil {
			busy := u.clue()
			busy.quote = func(*quoter) {}
			return []clue{idle(*ask, u, calls.task(u.By, u.At, u.input())), busy}
		}
	}
	return append(latest(d.exits), uses[0].clue())
}

// idle returns the clue of a worker whose call brings it no work while another one is busy. given
// is the call that has brought that one its work.
func idle(ask system.Call, busy invocation, given *system.Call) clue {
	c := clue{Action: system.Action{By: ask.By, Step: ask.Step, At: ask.Answered},
		text: contract.Say("gets a reply after which it calls neither Map nor Reduce, while %s "+
			"is in %s", busy.By.Name, busy.function)}
	if ask.Answered == 0 || ask.Answered >= busy.returned {
		c.At, c.answered = ask.Sent, true
		c.text = contract.Say("calls %s, and has no reply as long as %s is in %s", ask.Name(),
			busy.By.Name, busy.function)
	}
	c.quote = func(q *quoter) {
		q.answer(ask, given)
		q.step(c)
	}
	return c
}
