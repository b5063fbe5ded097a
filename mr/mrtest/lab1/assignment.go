package lab1

import (
	"fmt"
	"strings"
	"time"

	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/contract"
	"6.824/mr/mrtest/internal/jobcheck"
)

// assignment says that the code follows the assignment of lab new, whose contract has rules that
// the course leaves open. lab states it for such a module.
const assignment labtest.Ability = "assignment"

// checkTimes checks the assignment's bounds in a job without freezes and stalls.
func (j *job) checkTimes() {
	if !j.suite.Has(assignment) {
		return
	}
	if !j.replaced && j.doneAt > 45*time.Second {
		j.blame(jobcheck.JobEnds, false,
			contract.Say("no worker has crashed, but the job took %.0f s, "+
				"more than 45 s", j.doneAt.Seconds()))
	}
	uses := j.logSnapshot().invocations
	calls := newCallLog(j.system.Calls())
	for i, u := range uses {
		for _, old := range uses[:i] {
			// Within one task, a worker may call Reduce twice for a key.
			if old.subject != u.subject || (old.By == u.By && u.function == "Reduce") {
				continue
			}
			// The coordinator's clock may count whole seconds.
			given := calls.task(old.By, old.At, old.input())
			if given != nil && u.At-given.Answered < timeout-time.Second {
				j.blame(jobcheck.NoTaskIsRepeatedWithoutNeed, false,
					contract.Say("a worker has 10 s for a task, but it "+
						"was begun again after %.1f s", (u.At-given.Answered).Seconds()),
					old.clue(), u.clue())
				return
			}
		}
	}
}

// checkPrompt checks that a function of the coordinator has returned at once.
func (j *job) checkPrompt(function string, began time.Duration) {
	if took := j.Now() - began; j.suite.Has(assignment) && j.verdict != nil && took > time.Second {
		j.blame(jobcheck.JobEnds, false,
			contract.Say("%s must return at once, but took %.1f s", function,
				took.Seconds()))
	}
}

// checkPartition checks that each key is in the file that the assignment prescribes.
func (j *job) checkPartition(o output) {
	if !j.suite.Has(assignment) {
		return
	}
	for _, line := range o.lines {
		key, _, _ := strings.Cut(line, " ")
		if want := fmt.Sprint("mr-out-", partitionOf(key)); o.from[line] != want {
			clues := j.filedFor(j.logSnapshot(), key, o.from[line])
			if clues == nil {
				clues = j.namer(o, o.from[line])
			}
			text := contract.Say("by ihash, the key %q belongs in %s, but it is in %s",
				key, want, o.from[line])
			j.blame(jobcheck.OutputIsSequential, false, text, clues...)
			return
		}
	}
}
