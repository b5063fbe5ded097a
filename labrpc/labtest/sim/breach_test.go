package sim

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/contract"
)

func TestCheckBeyondTheCourseWaitsForTheVerdict(t *testing.T) {
	run := func(course, failsCourse bool) *Outcome {
		c := Config{Limit: time.Minute, Patience: time.Minute, Course: course}
		return Run(t, c, func(w *World) {
			w.Sleep(time.Second)
			w.FailBeyond(Check{Name: "first"}, "text")
			w.FailBeyond(Check{Name: "second"}, "text")
			w.Sleep(time.Second)
			w.Require(!failsCourse, "the course's", "", "text")
		})
	}
	o := run(false, true)
	require.Equal(t, "first", o.Violation.Check)
	require.Less(t, o.Ended, 2*time.Second)

	o = run(true, false)
	require.Equal(t, "first", o.Violation.Check)
	require.Less(t, o.Violation.At, 2*time.Second)
	require.EqualValues(t, 1, o.Counters[contract.BeyondCourse])

	o = run(true, true)
	require.Equal(t, "the course's", o.Violation.Check)
	require.Equal(t, "first", o.Violation.Earlier.Check)
	require.Zero(t, o.Counters[contract.BeyondCourse])
}
