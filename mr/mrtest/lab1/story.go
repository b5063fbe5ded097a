package lab1

import (
	"slices"
	"time"

	"6.824/labrpc"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
	"6.824/mr/mrtest/internal/system"
	"6.824/mr/mrtest/standin/rpc"
)

// A jobLog has what a report may need to know about a job. job.mu guards it.
type jobLog struct {
	frozenAt    map[string]time.Duration
	woken       map[string]bool // workers that have made no call since a freeze
	working     map[string]bool // workers that have used files since their last call
	lastUse     time.Duration   // when a worker last began to use a file
	faults      []clue
	lateReports []lateReport
	exits       []clue // those before the job was over
	ends        []clue // all exits
	incidents   []system.Incident
	invocations []invocation
	known       map[subject]bool // Map or Reduce has returned for it
}

// A lateReport is the first call of a worker that was frozen in the middle of a task.
type lateReport struct {
	clue
	callNumber int
}

// startLog makes the job take notes, and tell its story.
func (j *job) startLog() {
	j.jobLog = jobLog{frozenAt: map[string]time.Duration{},
		woken: map[string]bool{}, working: map[string]bool{}, known: map[subject]bool{}}
	j.OnEvent(j.noteFault)
	j.OnMessage(j.noteCall)
	j.system.OnIncident = j.noteIncident
}

// logSnapshot returns the log as it is now. Its lists only grow, so they can be read without the
// lock.
func (j *job) logSnapshot() jobLog {
	j.mu.Lock()
	defer j.mu.Unlock()
	d := j.jobLog
	d.invocations = slices.Clone(d.invocations) // whose elements change
	return d
}

// noteFault tells where a fault has hit a worker, and notes when the last fault was.
func (j *job) noteFault(e sim.Event) {
	kills := e.Kind == trace.KindCrash && !e.IsExit()
	if !kills && e.Kind != trace.KindPause && e.Kind != trace.KindResume &&
		e.Kind != trace.KindStall {
		return
	}
	j.lastFault.Store(int64(e.At))
	p := j.process(e.Node)
	if p == nil || e.Kind == trace.KindStall || j.Failed() {
		return
	} else if e.Kind == trace.KindResume {
		j.noteAwake(p.Name)
		return
	}
	where, step := p.Where()
	j.mu.Lock()
	defer j.mu.Unlock()
	c := clue{Action: system.Action{By: p, Step: step, At: e.At}, inStory: true, fatal: kills,
		text: contract.Say("is killed %s", where), located: true}
	j.woken[p.Name] = false
	delete(j.frozenAt, p.Name)
	if !kills {
		c.text = contract.Say("freezes %s", where)
		j.frozenAt[p.Name] = e.At
	}
	j.faults = append(j.faults, c)
	j.Steer(p.Name, "%s", j.relative(c.text))
}

// noteAwake tells that a worker has woken up, if that is news. The worker finishes its step before
// the event "resume" is published, so a check that this step fails calls noteAwake first.
func (j *job) noteAwake(name string) {
	paused := j.Machine(name).Paused()
	j.mu.Lock()
	defer j.mu.Unlock()
	if since, ok := j.frozenAt[name]; ok && !paused {
		delete(j.frozenAt, name)
		j.woken[name] = true
		j.addToStory(name, j.Now(), contract.Say("wakes %.3g s later", (j.Now()-since).Seconds()))
	}
}

// noteCall tells of the first call of a worker that was frozen at work. That may be a late report.
func (j *job) noteCall(e *labrpc.Event) {
	if e.Kind != labrpc.Delivered {
		return
	}
	j.mu.Lock()
	late := j.woken[e.From] && j.working[e.From]
	j.woken[e.From], j.working[e.From] = late, late
	j.mu.Unlock()
	if !late {
		return
	}
	request, ok := e.Body().(*rpc.Message)
	if !ok || request.Value == "{}" { // a report names its task
		return
	}
	call := j.system.Calls()[request.Call-1]
	c := clue{Action: system.Action{By: call.By, At: call.Sent}, fact: contract.FactLateReport,
		inStory: true,
		text:    contract.Say("calls after its freeze: %s(%.80s)", call.Name(), call.Args),
		quote:   func(q *quoter) { q.answer(q.calls[call.Number-1], nil) }}
	j.addToStory(e.From, c.At, c.text)
	j.mu.Lock()
	defer j.mu.Unlock()
	j.lateReports = append(j.lateReports, lateReport{clue: c, callNumber: call.Number})
	j.woken[e.From], j.working[e.From] = false, false
}

func (j *job) noteIncident(in system.Incident) {
	j.mu.Lock()
	defer j.mu.Unlock()
	j.incidents = append(j.incidents, in)
}

// exitOf returns the end of a process that has exited.
func (j *job) exitOf(p *system.Process) clue {
	_, status, why := p.Exited()
	// The story tells anyway when the coordinator takes the job for done.
	c := clue{Action: system.Action{By: p, At: j.Now()}, text: contract.Say("exits: %s", why),
		inStory: status == 0 && !j.isWorker(p)}
	if step := p.Last(); step.Op == system.Exiting {
		c.Step = step
	}
	switch {
	case status != 0:
	case j.isWorker(p):
		c.quote = func(q *quoter) { q.leaving(p, c.At) }
	default:
		c.quote = (*quoter).done
	}
	return c
}

// endOf returns the exit of a worker that has ended by itself.
func (j *job) endOf(p *system.Process) clue {
	for _, c := range j.logSnapshot().ends {
		if c.By == p {
			return c
		}
	}
	return j.exitOf(p) // in this instant
}

// noteExit notes a worker that has ended by itself. While there is work to do, the story tells of
// the first error of each kind, since the worker's replacements may repeat it.
func (j *job) noteExit(c clue, status int) {
	over := j.isDone() || j.hasOutput()
	j.mu.Lock()
	defer j.mu.Unlock()
	j.ends = append(j.ends, c)
	if over || slices.ContainsFunc(j.exits, func(old clue) bool { return old.Step == c.Step }) {
		return
	} else if status == 0 {
		c.fact = contract.FactWorkerLeftEarly
	} else {
		c.inStory = true
		j.Steer(c.By.Name, "%s", j.relative(c.predicate()))
	}
	j.exits = append(j.exits, c)
}
