package lab1

import (
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
	"6.824/mr/mrtest/internal/system"
)

// The rules in this file choose the lines of a worker's code that a [quoter] shows.

// quoteStep quotes the line at which a clue's action happened. For a file operation or an exit in
// a helper function, it also quotes the helper's caller, unless that is the main loop in Worker.
//
// Example: "os.Rename(f.Name(), name)" in commit, and "commit(out, name)" in doReduce.
func (q *quoter) quoteStep(c clue) {
	if c.By == nil {
		return
	}
	step := c.Step
	lines := []contract.SourceLine{readSourceLine(step.Line())}
	isFileOpOrExit := step.Kind == system.KindLookup || step.Kind == system.KindFileIO
	isInHelper := step.Caller.Func != "Worker" && step.Caller.Func != step.Place.Func
	if isFileOpOrExit && isInHelper {
		lines = append(lines, readSourceLine(step.Caller))
	}
	heading := contract.Join(" ", contract.Verbatim(c.By.Name), c.text)
	q.add(c.By.Name, heading, lines...)
}

// quoteLastCondition quotes the last condition that a worker had evaluated by the given time.
//
// Example: "if err != nil {", with the remark "true, in doReduce".
func (q *quoter) quoteLastCondition(worker *system.Process, at time.Duration) {
	executed := q.job.ExecutedLines(worker.Name)
	line := findLast(executed, func(line sim.ExecutedLine) bool {
		return line.Decides && line.At <= at
	})
	if line == nil {
		return
	}
	heading := contract.Say("%s last decided, at %s", worker.Name, trace.ShortStamp(line.At))
	q.add(worker.Name, heading, annotate(*line))
}

// quoteWhyWorkerExited quotes why a worker exited without an error at the given time. It shows the
// worker's last condition, and how the coordinator chose its last reply to the worker.
//
// Example: "if task.Kind == Exit {" in Worker, and "if len(c.idle) == 0 {" in the handler.
func (q *quoter) quoteWhyWorkerExited(worker *system.Process, at time.Duration) {
	q.quoteLastCondition(worker, at)
	if call := q.rpcs.lastAnswered(worker, at); call != nil {
		q.quoteHandler(*call, q.lastGrantedRequest(at))
	}
}
