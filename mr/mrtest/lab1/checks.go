package lab1

import (
	"regexp"
	"slices"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/mr/mrtest/internal/jobcheck"
	"6.824/mr/mrtest/internal/system"
)

// checks has all checks that this package can report. A check that only one file makes is declared
// in that file.
var checks = sim.NewCheckSet(jobcheck.Checks.List...)

var (
	onlyOutputIsNamedMrOut = checks.Add(sim.Check{
		Name:  "only the output is named mr-out*",
		Kind:  contract.Safety,
		Paper: faultTolerance,
	})
	outputStaysAsItIs = checks.Add(sim.Check{
		Name:  "the output stays as it is",
		Kind:  contract.Safety,
		Paper: faultTolerance,
	})
	coordinatorSurvives = checks.Add(sim.Check{
		Name:  "the coordinator survives",
		Kind:  contract.Safety,
		Paper: faultTolerance,
	})
)

// declareDone checks the output when the coordinator says that the job is over, in some way.
func (j *job) declareDone(how contract.Message) {
	if j.isDone() {
		return
	}
	o := j.output()
	j.result, j.doneAt = o.files, j.Now()
	close(j.done)
	j.Steer(j.coordinator.Name(), "%s", how)
	if !j.app.varies {
		j.checkOutput(o, false, func(mismatch contract.Message) contract.Message {
			return contract.Say("the coordinator %s, but %s", how, mismatch)
		})
	}
}

// finalName matches the names that the lab gives to output files.
var finalName = regexp.MustCompile(`(^|/)mr-out-\d\d?$`)

// checkOutput compares an output with that of a sequential run. when adds the occasion to a
// mismatch.
func (j *job) checkOutput(o output, course bool, when func(contract.Message) contract.Message) {
	switch {
	case o.is(j.want):
	case o.unreadable != "":
		j.blame(jobcheck.OutputIsSequential, course, when(o.difference(j.want)),
			j.namer(o, o.unreadable)...)
	case !j.outputOf(finalName.MatchString).is(j.want):
		j.blame(jobcheck.OutputIsSequential, course, when(o.difference(j.want)), j.suspects(o)...)
	default:
		name := o.strayFile()
		j.blame(onlyOutputIsNamedMrOut, course,
			when(contract.Say("%s lies beside the output, and the "+
				"course's test reads all of mr-out*", name)), j.namer(o, name)...)
	}
}

// changed checks that a process has not spoilt the output of a job that is over. A temporary file
// that comes and goes meanwhile is no part of it.
func (j *job) changed(p *system.Process) {
	if !j.isDone() || j.app.varies || j.blamed.Load() {
		return
	}
	o := j.outputOf(func(name string) bool {
		return finalName.MatchString(name) || j.result[name] != nil
	})
	if o.is(j.want) {
		return
	}
	j.noteAwake(p.Name)
	var clues []clue
	if o.unreadable == "" {
		clues = j.suspects(o)
	}
	step := p.Last()
	named := slices.ContainsFunc(clues, func(c clue) bool { return c.Step.Place == step.Place })
	if !named && step.File != "" { // without a file it is the step of another goroutine
		clues = slices.Insert(clues, min(1, len(clues)),
			clue{Action: system.Action{By: p, Step: step, At: j.Now()},
				text: contract.Say("changes the output: %s of %s", step.Op, step.File)})
	}
	j.blame(outputStaysAsItIs, false,
		contract.Say("the job was over, but now %s", o.difference(j.want)), clues...)
}

// checkOrder checks that no worker has exited for lack of a file that was still to be made. One
// that waits for the file may have its reduce task early.
func (j *job) checkOrder() {
	if clues := j.logSnapshot().tooEarly(); clues != nil {
		j.blame(jobcheck.ReduceBeginsWhenMapIsDone, false,
			contract.Say("a worker had a task before its input was there, and has exited"),
			clues...)
	}
}

// An exit is the end of a process, and the output at that time.
type exit struct {
	clue
	output output
}

// exited checks a process that has ended by itself.
func (j *job) exited(p *system.Process) {
	_, status, _ := p.Exited()
	c := j.exitOf(p)
	if j.firstExit.Load() == nil && j.firstExit.CompareAndSwap(nil, &exit{c, j.output()}) &&
		j.faithful {
		time.AfterFunc(noticeExit, func() { j.firstExit.Store(&exit{c, j.output()}) })
	}
	if j.readsOutputAfter(p) && j.hasOutput() {
		j.rightOnce.Store(true)
	}
	switch {
	case p.Name != j.coordinator.Name():
		j.noteExit(c, status)
	case status == 0:
		j.declareDone(contract.Say("exits"))
	default:
		j.blame(coordinatorSurvives, j.suite.Since(2026),
			contract.Say("the coordinator has ended with an error"),
			append([]clue{c}, j.callsBeforeCrash()...)...)
	}
}

// endless notes a job that has run out of time, and reports whether to give it up. calm is the
// time since the last fault. The course's tests have asked that a job ends, and that the
// coordinator survives, only since 2026, and they wait longer than we do. Before, they ended the
// coordinator after a while, ignored its status, and looked at the output.
func (j *job) endless(wait contract.Message, calm time.Duration) (giveUp bool) {
	waits := j.verdict != nil && j.suite.Since(2026)
	stuck := min(calm, j.Now()-time.Duration(j.progress.Load())) >= patience
	course := waits && (stuck || j.Now() >= goTestLimit)
	if waits && !course && j.overdue != nil {
		return false
	}
	j.mu.Lock()
	made := j.finisher != nil
	j.mu.Unlock()
	state := contract.Say("Done is still false")
	if since := time.Duration(j.asked.Load()); !made {
		state = contract.Say("the function that makes the coordinator has not returned")
	} else if since >= 0 && j.Now()-since >= timeout {
		state = contract.Say("the call of Done at %.0f s has not returned", since.Seconds())
	}
	if !j.app.varies && j.hasOutput() {
		state = contract.Say("%s, though the output is complete", state)
	}
	text := contract.Say("%s, and %s", wait, state)
	clues := j.obstacles()
	j.overdue = func() { j.blame(jobcheck.JobEnds, course, text, clues...) }
	return course || !waits
}

// hasOutput reports whether the output is complete, as far as that is known.
func (j *job) hasOutput() bool {
	if j.app.varies {
		return len(j.output().lines) > 0
	}
	return j.output().is(j.want)
}
