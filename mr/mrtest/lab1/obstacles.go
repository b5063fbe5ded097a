package lab1

import (
	"slices"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/mr/mrtest/internal/memfs"
	"6.824/mr/mrtest/internal/system"
)

// obstacles returns what may keep the job from ending, the most telling first, and then where the
// workers are.
func (j *job) obstacles() (clues []clue) {
	d := j.logSnapshot()
	for _, in := range d.incidents {
		if in.Fact == contract.FactFileReadAfterRemoval {
			clues = append([]clue{clueOf(in)}, j.removal(in.File)...)
			break
		}
	}
	if clues == nil {
		clues = d.tooEarly()
	}
	clues = slices.Concat(clues, j.lateReport(d), latest(d.exits))
	if len(clues) == 0 && len(d.faults) > 0 && !j.hasOutput() {
		clues = j.abandoned(d)
	}
	return slices.Concat(clues, j.unreached(), j.workerStates())
}

// tooEarly returns the clues of a worker that has looked for a file before another one made it,
// and has exited at once. It is nil if there is none.
func (d jobLog) tooEarly() []clue {
	const atOnce = 100 * time.Millisecond
	for _, exit := range d.exits {
		for _, in := range d.incidents {
			if in.Fact == contract.FactFileReadBeforeExists && in.By == exit.By &&
				exit.At-in.At < atOnce {
				c := clueOf(in)
				c.quote = func(q *quoter) { q.begins(c) }
				return []clue{c, exit}
			}
		}
	}
	return nil
}

// unreached returns where the coordinator listens, if no call has ever been sent to it.
func (j *job) unreached() []clue {
	if len(j.system.Calls()) > 0 {
		return nil
	}
	l := j.process(j.coordinator.Name()).Listening()
	if l.By == nil {
		return []clue{{text: contract.Say("the coordinator listens nowhere")}}
	}
	l.Step.From = system.Place{}
	return []clue{{Action: l.Action,
		text: contract.Say("listens on %s %s, and no handler is ever "+
			"called", l.Addr.Network(), l.Addr.String())}}
}

// removal returns who has removed a file, if that is known.
func (j *job) removal(file *memfs.Node) []clue {
	d := j.system.Naming(file).Removed
	if d.By == nil {
		return nil
	}
	return []clue{{Action: d, text: contract.Say("removes %s", d.Step.File)}}
}

// abandoned returns the first kill of a worker at a task that nobody has begun again, or else the
// last fault.
func (j *job) abandoned(d jobLog) []clue {
	calls := newCallLog(j.system.Calls())
	fault := d.faults[len(d.faults)-1]
	var since []clue
	for _, f := range d.faults {
		if s, ok := d.subjectOf(f, calls); ok && f.fatal && !slices.ContainsFunc(d.invocations,
			func(u invocation) bool { return u.subject == s && u.At > f.At }) {
			fault = f
			since = []clue{{text: contract.Say("since then, no worker has called %s",
				s.Message())}}
			break
		}
	}
	fault.fact = contract.FactStandstillAfterFailure
	fault.quote = func(q *quoter) { q.keeps(calls.behind(fault)) }
	return append([]clue{fault}, since...)
}

// subjectOf returns what a worker was working on when a fault hit it, if that is known. It is not
// if the worker was in a call, since that may have been its report.
func (d jobLog) subjectOf(fault clue, calls callLog) (s subject, ok bool) {
	task := calls.behind(fault)
	if task == nil || fault.Step.Kind == system.Message {
		return s, false
	}
	for _, u := range slices.Backward(d.invocations) {
		if u.By == fault.By && u.At >= task.Answered {
			return u.subject, true
		}
	}
	s = subject{"Map", inputIn(task.Reply)}
	return s, s.name != "" && d.firstReturn(s.name) == 0
}

// callsBeforeCrash returns the call that the coordinator was handling when it failed, or else the
// last report that came late.
func (j *job) callsBeforeCrash() []clue {
	late := j.lateReport(j.logSnapshot())
	call := newCallLog(j.system.Calls()).last(
		func(c system.Call) bool { return c.Began > 0 && c.Answered == 0 })
	if call == nil || (len(late) > 0 && late[0].By == call.By && late[0].At >= call.Sent) {
		return late
	}
	c := unanswered(*call)
	c.answered = false // the report also shows the task that it had
	return append([]clue{c}, late...)
}

// unanswered returns the clue of a call whose handler has not returned.
func unanswered(call system.Call) clue {
	return clue{Action: system.Action{By: call.By, Step: call.Step, At: call.Sent}, answered: true,
		text:  contract.Say("calls %s(%.80s), which has not returned", call.Name(), call.Args),
		quote: func(q *quoter) { q.answer(call, nil) }}
}

// longCall is the time after which a worker counts as waiting for its reply.
const longCall = time.Second

// workerStates returns a clue for each state that workers are in: first those that are at work or
// wait for a reply, then those that ask again and again, then those that have exited.
func (j *job) workerStates() []clue {
	calls := newCallLog(j.system.Calls())
	var working, asking, gone []clue
	var seen []string
	for _, m := range j.machines {
		p := j.process(m.Name())
		if p == nil {
			continue
		}
		where, step := p.Where()
		call := calls.last(func(c system.Call) bool { return c.By == p })
		c := clue{Action: system.Action{By: p, Step: step, At: j.Now()}, located: true,
			text: contract.Say("was last seen %s", where)}
		group := &working
		c.quote = func(q *quoter) {
			q.choice(p, c.At)
			q.step(c)
		}
		form := c.text
		switch exited, _, _ := p.Exited(); {
		case exited:
			c = j.endOf(p)
			group = &gone
			form = c.Step.Message()
		case !m.Up():
			group = &gone
		case call == nil || step.Kind != system.Message || !j.coordinator.Up():
		case call.Answered == 0 && j.Now()-call.Sent >= longCall:
			c = unanswered(*call)
			form = contract.Verbatim(call.Name())
		default:
			call = calls.last(answeredBy(p, j.Now()))
			if call != nil {
				c = lastReply(*call)
				group = &asking
				form = contract.Verbatim(call.Reply)
			}
		}
		c.isState = true
		if !slices.Contains(seen, form.String()) {
			seen, *group = append(seen, form.String()), append(*group, c)
		}
	}
	return slices.Concat(working, asking, gone)
}

// lastReply returns the clue of a worker's last call.
func lastReply(call system.Call) clue {
	return clue{Action: system.Action{By: call.By, At: call.Answered}, answered: true,
		text:  contract.Say("last heard: %s returned %.200s", call.Name(), call.Reply),
		quote: func(q *quoter) { q.refusal(call) }}
}
