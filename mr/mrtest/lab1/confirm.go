package lab1

import (
	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/sim"
)

// newConfirmation returns the [labtest.Scenario.Confirm] function for one of the course's tests.
// That function repeats the test with realistic inputs and disk times.
//
// The normal run has tiny inputs, so file operations are fast compared with RPCs. This exposes
// races that the course's real tests, with their large inputs, never hit. A failure therefore
// counts against the course's test only if the realistic run fails too.
func newConfirmation(suite *labtest.Suite, code program, test scenario) func(*sim.World) {
	config := test.Setup
	config.isRealistic = true
	return func(w *sim.World) {
		labtest.LocalLinks(w)
		j := newJob(w, suite, code, config)
		j.system.ByteTime = config.app.byteTime
		test.Run(j)
		j.run()
	}
}
