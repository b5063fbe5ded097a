package labtest

import (
	"os"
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
					wait.Fail(sim.Check{Name: "in time"}, "still waiting")
				}
			}
		})
		require.Equal(t, "in time", o.Violation.Check, c)
		require.Equal(t, c.ends, o.Ended, c)
		require.Equal(t, c.beyond, o.Counters[contract.BeyondCourse], c)
	}
}

func TestFailureIsTheCoursesOnlyIfConfirmed(t *testing.T) {
	t.Setenv("LAB_TRACES", os.DevNull)
	fails := func(check string) func(*sim.World) {
		return func(w *sim.World) { w.Violate(check, "", "so") }
	}
	for name, c := range map[string]struct {
		run, confirm func(*sim.World)
		ours         int64
		unmodelled   string
	}{
		"confirmed":     {run: fails("a"), confirm: fails("b")},
		"not confirmed": {run: fails("a"), confirm: func(*sim.World) {}, ours: 1},
		"unmodelled":    {run: fails(contract.Modelled), unmodelled: "so"},
		"only later":    {run: fails("a"), confirm: fails(contract.Modelled), unmodelled: "so"},
	} {
		s := NewSuite("lab", nil)
		res := (&runner{t: t, suite: s, seed: 1, scenario: Scenario{
			Name: "TestTheirs", Course: true,
			Limit: time.Second, Run: c.run, Confirm: c.confirm}}).run(false)
		require.False(t, res.OK, name)
		require.Equal(t, []any{c.ours, c.ours, c.unmodelled}, []any{
			res.Counters[contract.OurVersion], res.Counters[contract.BeyondCourse],
			res.Unmodelled},
			name)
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

func TestAStormAfterABrokenRuleIsNotTraced(t *testing.T) {
	t.Setenv("LAB_TRACES", t.TempDir())
	for firstRule, want := range map[string]int{"": 1, "1": 0} {
		t.Setenv("LAB_FIRST_RULE", firstRule)
		storms := 0
		res := (&runner{t: t, suite: NewSuite("lab", nil), seed: 1, scenario: Scenario{
			Name:   "TestTheirs",
			Course: true, Limit: time.Hour, Run: func(w *sim.World) {
				w.FailBeyond(sim.Check{Name: "the rule"}, "it broke")
				w.Sleep(time.Second)
				for range 101_000 {
					w.Record(sim.Event{Kind: "retry"})
				}
				storms++
			}}}).run(false)
		require.Equal(t, want, storms)
		require.Equal(t, "the rule", res.Check)
		require.FileExists(t, res.Report.Trace)
	}
}
