package labtest

import (
	"os"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
)

func TestARareMissOfABoundIsBadLuck(t *testing.T) {
	t.Setenv("LAB_TRACES", os.DevNull)
	for name, c := range map[string]struct {
		controls int64 // that miss the bound, too
		then     func(*sim.World)
		wrong    int64 // a seed that gives a wrong answer
		opts     []Option
		fails    string
		says     string
	}{
		"once":                     {says: "in 1 of 11 runs"},
		"rarely":                   {controls: 6, says: "in 7 of 31 runs"},
		"often":                    {controls: 7, fails: "in time"},
		"a wrong control":          {wrong: firstControlSeed + 4, fails: "in time"},
		"a late and wrong control": {controls: 1, wrong: firstControlSeed, fails: "in time"},
		"a reference":              {opts: []Option{Strict()}, fails: "in time"},
		"a hang": {then: func(w *sim.World) { w.Sleep(time.Hour) },
			fails: "in time"},
		"a rule of ours": {then: func(w *sim.World) {
			w.FailBeyond(sim.Check{Name: "ours"}, "so")
		},
			fails: "ours", says: "in 1 of 11 runs"},
	} {
		sc := Scenario{Name: "TestTheirs", Course: true, Limit: time.Minute}
		sc.Run = func(w *sim.World) {
			w.Require(w.Seed() >= firstControlSeed+c.controls || BadLuck(w), "in time", "", "late")
			w.Require(w.Seed() != c.wrong, "right", "", "wrong")
			if c.then != nil && w.Seed() == 1 {
				c.then(w)
			}
		}
		r := &runner{t: t, suite: NewSuite("lab", nil, c.opts...), seed: 1, scenario: sc}
		res := r.run(false)
		require.Equal(t, c.fails, res.Check, name)
		said := contract.Join("\n", contract.Caveats(sc.Name, 1, res.Counters)...).String()
		require.Contains(t, said, c.says, name)
		require.Equal(t, c.says == "", said == "", name)
	}
}

func TestAMissThatNeedsStallsIsNoBadLuck(t *testing.T) {
	sc := Scenario{Name: "TestTheirs", Course: true, Limit: time.Minute, Run: func(*sim.World) {}}
	r := &runner{t: t, suite: NewSuite("lab", nil), seed: 1, scenario: sc}
	missed := r.runOnce("", nil)
	missed.violation, missed.Counters = &sim.Violation{}, map[string]int64{countBoundsMissed: 1}
	require.NotNil(t, r.rerunIfRareMiss(missed, false))
	missed.outcome.Stalls = fault.Schedule{{Kind: fault.Stall}}
	require.Nil(t, r.rerunIfRareMiss(missed, false))
}

func TestACoursesTestHasTwoMinutes(t *testing.T) {
	t.Setenv("LAB_TRACES", os.DevNull)
	fails := func(takes time.Duration, course bool, opts ...Option) string {
		s := NewSuite("lab", nil, opts...)
		s.Add(Scenario{Name: "TestLong", Course: course, Limit: time.Hour,
			Run: func(w *sim.World) { w.Sleep(takes) }})
		s.LimitCourse()
		return (&runner{t: t, suite: s, seed: 1, scenario: s.Scenarios[0]}).run(false).Check
	}
	require.Equal(t, sim.TimeLimit, fails(121*time.Second, true, Learners()))
	require.Empty(t, fails(119*time.Second, true, Learners()))
	require.Empty(t, fails(121*time.Second, false, Learners()))
	require.Empty(t, fails(121*time.Second, true))
}
