package lab1

import (
	"strings"
	"time"

	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/sim"
)

// Our versions of the course's tests have tiny inputs, and calls that are slow beside file
// operations. That finds races which the course's tests are far too slow to lose. So a failure
// counts as the course's only if a job with the course's proportions fails, too.

// confirmation returns the [labtest.Scenario.Confirm] of one of the course's tests.
func confirmation(s *labtest.Suite, code program, test scenario) func(*sim.World) {
	how := test.Setup
	how.faithful = true
	return func(w *sim.World) {
		labtest.LocalLinks(w)
		j := newJob(w, s, code, how)
		j.system.ByteTime = how.app.byteTime
		test.Run(j)
		j.run()
	}
}

// noticeExit is the least time from the end of a process until the course's test reads the output:
// it has to start sort.
const noticeExit = 2 * time.Millisecond

// likeBooks returns texts that are like the course's books in what may matter to a solution: they
// are ASCII, have no carriage returns, and each has words for every reduce task.
func likeBooks(texts []string) (all []string) {
	const common = "\nabout after again always before came could day down eyes from good great " +
		"hand have head here house into know little long made man more much never nothing old " +
		"other over own see should some than them then there think time upon very way well\n"
	plain := strings.NewReplacer("\r", "", "ï", "i", "é", "e")
	for _, text := range texts {
		all = append(all, plain.Replace(text)+common)
	}
	return all
}
