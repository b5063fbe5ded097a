package lab1

import (
	"slices"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/mr/mrtest/internal/jobcheck"
	"6.824/mr/mrtest/internal/system"
)

// checks is the set of all checks that this suite can report.
var checks = sim.NewCheckSet(jobcheck.Checks.List...)

var (
	onlyOutputIsNamedMrOut = checks.Add(sim.Check{
		Name:  "only the output is named mr-out*",
		Kind:  contract.Safety,
		Paper: faultToleranceSection,
	})
	outputIsFinal = checks.Add(sim.Check{
		Name:  "the output stays as it is",
		Kind:  contract.Safety,
		Paper: faultToleranceSection,
	})
	coordinatorSurvives = checks.Add(sim.Check{
		Name:  "the coordinator survives",
		Kind:  contract.Safety,
		Paper: faultToleranceSection,
	})
)

// declareDone marks the job as done and checks its output. event is how the coordinator has ended
// the job: "says Done" or "exits". Only the first call has an effect.
func (j *job) declareDone(event contract.Message) {
	if j.isDone() {
		return
	}
	out := j.readOutput()
	j.filesAtDone = out.files
	j.doneAt = j.Now()
	close(j.done)
	j.jobIsOver()
	j.Annotate(j.coordinator.Name(), "%s", event) // adds a line to the report's timeline

	if !j.app.isNondeterministic {
		j.checkOutput(out, beyondCourse, func(problem contract.Message) contract.Message {
			return contract.Say("the coordinator %s, but %s", event, problem)
		})
	}
}

// checkOutput checks that out equals the output of a sequential run. addContext extends the
// description of a problem to say when the problem was found.
func (j *job) checkOutput(out output, scope failureScope,
	addContext func(problem contract.Message) contract.Message) {
	if out.equals(j.wantLines) {
		return
	}
	check := jobcheck.OutputIsSequential
	problem := out.describeDiff(j.wantLines)
	var clues []clue
	switch {
	case out.unreadableFile != "":
		clues = j.findCreator(out, out.unreadableFile)
	case j.finalFilesAreCorrect():
		stray := out.strayFile()
		check = onlyOutputIsNamedMrOut
		problem = contract.Say("%s lies beside the output, and the "+
			"course's test reads all of mr-out*", stray)
		clues = j.findCreator(out, stray)
	default:
		clues = j.explainWrongOutput(out)
	}
	j.reportFailure(check, scope, addContext(problem), clues...)
}

// checkOutputUnchanged is called after p has changed a file. If the job is done, it checks that
// the output is still correct. Temporary files that appear after the job was done are ignored.
func (j *job) checkOutputUnchanged(p *system.Process) {
	if !j.isDone() || j.app.isNondeterministic || j.hasFailed.Load() {
		return
	}
	out := j.readOutputFiles(func(name string) bool {
		return finalName.MatchString(name) || j.filesAtDone[name] != nil
	})
	if out.equals(j.wantLines) {
		return
	}

	j.recordWakeUp(p.Name)
	var clues []clue
	if out.unreadableFile == "" {
		clues = j.explainWrongOutput(out)
	}

	// Show the change itself as the second clue, unless a clue already points to its line. A last
	// step without a file is not the change, but belongs to another goroutine of p.
	step := p.Last()
	isShown := slices.ContainsFunc(clues, func(c clue) bool { return c.Step.Place == step.Place })
	if !isShown && step.File != "" {
		change := clue{
			Action: system.Action{By: p, Step: step, At: j.Now()},
			text:   contract.Say("changes the output: %s of %s", step.Op, step.File),
		}
		clues = slices.Insert(clues, min(1, len(clues)), change)
	}
	text := contract.Say("the job was over, but now %s", out.describeDiff(j.wantLines))
	j.reportFailure(outputIsFinal, beyondCourse, text, clues...)
}

// checkPhaseOrder checks that no worker has exited because its input did not exist yet. Handing
// out a reduce task early is allowed if the worker waits for the files.
func (j *job) checkPhaseOrder() {
	if clues := j.logSnapshot().findExitOnMissingInput(); clues != nil {
		text := contract.Say("a worker had a task before its input was there, and has exited")
		j.reportFailure(jobcheck.ReduceBeginsWhenMapIsDone, beyondCourse, text, clues...)
	}
}

// checkExit is called when a process has exited. An exit of the coordinator either ends the job
// or, with a non-zero status, is a failure. The course's tests ignored that status until 2025.
func (j *job) checkExit(p *system.Process) {
	_, status, _ := p.Exited()
	exit := j.newExitClue(p)
	j.sampleOutputAtExit(exit)

	switch {
	case j.isWorker(p):
		j.recordWorkerExit(exit, status)
	case status == 0:
		j.declareDone(contract.Say("exits"))
	default:
		text := contract.Say("the coordinator has ended with an error")
		clues := append([]clue{exit}, j.explainCoordinatorCrash()...)
		j.reportFailure(coordinatorSurvives, j.inCourseSince(goTestYear), text, clues...)
	}
}
