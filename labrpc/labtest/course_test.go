package labtest

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
)

func TestOverdueFollowsTheCoursesLimit(t *testing.T) {
	for _, c := range []struct {
		course      bool
		takes, ends time.Duration
		calls       int // every 10 s
		beyond      int64
	}{
		{course: false, takes: time.Minute, ends: 10 * time.Second},
		{course: true, takes: time.Minute, ends: time.Minute, beyond: 1},
		{course: true, takes: time.Hour, ends: 2 * time.Minute},
		{course: true, takes: time.Hour, ends: 30 * time.Second, calls: 2000},
	} {
		config := sim.Config{Limit: 2 * time.Hour, Patience: time.Minute, Course: c.course}
		o := sim.Run(t, config, func(w *sim.World) {
			end := w.Dial("client/0", "nobody")
			for wait := BeginWait(w); w.Now() < c.takes; {
				for range c.calls {
					go end.Call("Nobody.Answers", 0, new(int))
				}
				if w.Sleep(10 * time.Second); w.Now() < c.takes {
					wait.Overdue("in time", "", "still waiting")
				}
			}
		})
		require.Equal(t, "in time", o.Violation.Check, c)
		require.Equal(t, c.ends, o.Ended, c)
		require.Equal(t, c.beyond, o.Counters[contract.BeyondCourse], c)
	}
}

func TestOnlyCourseIsForOtherPeoplesCode(t *testing.T) {
	only := func(scenario string, opts ...Option) (yes bool) {
		s := NewSuite("lab", nil, opts...)
		s.Add(Scenario{Name: "TestTheirs", Course: true})
		s.Add(Scenario{Name: "TestOurs"})
		sim.Run(t, sim.Config{Scenario: scenario, Limit: time.Second, Patience: time.Minute},
			func(w *sim.World) { yes = s.OnlyCourse(w) })
		return yes
	}
	require.True(t, only("TestTheirs"))
	require.False(t, only("TestOurs"))
	require.False(t, only("TestTheirs", Strict()))
}
