package sim

import (
	"testing"
	"time"

	"github.com/anishathalye/porcupine"
	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/disk"
	"6.824/labrpc/labtest/fault"
)

// Greeter is a service whose calls always succeed.
type Greeter struct{}

func (Greeter) Greet(_ int, _ *int) {}

// startGreeters starts machines that serve a Greeter.
func startGreeters(w *World, names ...string) {
	for _, name := range names {
		w.AddMachine(name, func(p *Process) func() {
			p.Serve(&Greeter{})
			return nil
		}).Start()
	}
}

func TestFiguresCoverHistoriesAndWhatTheSuiteAdds(t *testing.T) {
	anyAnswerIsRight := porcupine.Model{
		Init: func() any { return 0 },
		Step: func(state, _, _ any) (bool, any) { return true, state },
	}
	scenario := func(w *World) {
		startGreeters(w, "a")
		w.DeclareFigure("seen", func() (int, bool) { return 1, true })
		w.DeclareFigure("seen", func() (int, bool) { return 2, true })
		w.DeclareFigure("seen in part", func() (int, bool) { return 0, false })
		w.DeclareFigure("seen in part", func() (int, bool) { return 1, true })
		w.RaisePeak("peak", 2)
		w.RaisePeak("peak", 1)
		history := NewHistory(w, anyAnswerIsRight)
		first := history.Invoke(0, 0)
		w.Sleep(time.Second)
		first(0)
		second := w.TimeOperation(OperationsAnswered, w.Now())
		history.Invoke(1, 0)
		w.Sleep(2 * time.Second)
		second()
	}
	require.Equal(t, contract.Figures{
		Runs:       1,
		Answers:    OperationsAnswered,
		Latencies:  map[time.Duration]int64{time.Second: 1, 2 * time.Second: 1},
		Unanswered: 1,
		Silence:    2 * time.Second,
		Own:        map[string]int64{"seen": 3},
		Peaks:      map[string]int64{"peak": 2},
	}, Run(t, Config{Added: fault.Added{Drop: 1}}, scenario).Figures)
	require.Zero(t, Run(t, Config{}, scenario).Figures)
}

func TestSilenceNeedsAWaitingOperation(t *testing.T) {
	const end = 100
	answered := func(from, to time.Duration) *wait {
		return &wait{from: from, to: to, answered: true}
	}
	for name, c := range map[string]struct {
		waits []*wait
		want  time.Duration
	}{
		"pauses don't count":       {[]*wait{answered(10, 12), answered(50, 53)}, 3},
		"any answer ends it":       {[]*wait{answered(10, 50), answered(20, 25)}, 25},
		"retries don't end it":     {[]*wait{{from: 10}, {from: 20}, answered(30, 31)}, 21},
		"a lost operation is over": {[]*wait{{from: 10}, answered(11, 12), answered(90, 91)}, 2},
		"it lasts until the end":   {[]*wait{answered(1, 2), {from: 60}}, 40},
		"an immediate answer":      {[]*wait{answered(10, 10)}, 0},
	} {
		require.Equal(t, c.want, longestSilence(c.waits, end), name)
	}
}

func TestFaultsAreCountedAsAPersonWould(t *testing.T) {
	split := fault.Fault{Kind: fault.KindPartition, Groups: [][]string{{"a"}, {"b"}}}
	o := Run(t, Config{}, func(w *World) {
		startGreeters(w, "a", "b")
		w.Inject(fault.Schedule{split, {Kind: fault.KindSkew, Nodes: []string{"a"}, Pace: 2}})
		w.Sleep(time.Second)
		end := w.Dial("a", "b")
		for range 5 {
			end.Call("Greeter.Greet", 0, new(int))
		}
		w.Heal()
		w.NoteFault(true, split)
		w.NoteFault(true, fault.Fault{Kind: fault.KindCrashAtWrite, Nodes: []string{"a"}})
		w.Inject(fault.Schedule{{Kind: fault.KindCrash, Nodes: []string{"a", "b"}}})
		w.Sleep(time.Second)
		w.Heal()
		w.Machine("a").Crash(disk.Keep)
		w.Machine("b").Reboot()
	})
	requireOK(t, o)
	require.Equal(t, map[string]int64{fault.KindPartition: 2, fault.KindCrash: 3,
		fault.KindCrashAtWrite: 1}, o.Struck)
	require.EqualValues(t, 5, o.Hits[fault.KindPartition])
}

// crashesAround runs a scenario whose work takes the given time, and counts the crashes during the
// work and in the ten seconds after it.
func crashesAround(t *testing.T, c Config, work time.Duration) (during, after int64, o *Outcome) {
	hits := fault.HitCounter(fault.KindCrash)
	o = Run(t, c, func(w *World) {
		startGreeters(w, "a")
		w.Sleep(work)
		w.EndOfWork()
		during = w.Counter(hits)
		w.Sleep(10 * time.Second)
	})
	requireOK(t, o)
	return during, o.Counters[hits] - during, o
}

func TestAddedFaultsEndWithTheWork(t *testing.T) {
	config := Config{Added: fault.Added{Crash: time.Second}}
	during, after, _ := crashesAround(t, config, 3*time.Second)
	require.EqualValues(t, 3, during)
	require.Zero(t, after)

	during, after, o := crashesAround(t, config, time.Millisecond)
	require.Zero(t, during)
	require.EqualValues(t, 10, after, "the run would have no fault otherwise")

	_, after, _ = crashesAround(t, Config{Added: fault.Added{Aimed: "crash=a@5s"}}, time.Second)
	require.Zero(t, after, "it is reported as a fault that never happened")

	config.Plan = &Plan{Faults: o.Injected}
	during, after, _ = crashesAround(t, config, 3*time.Second)
	require.Positive(t, after)
	require.EqualValues(t, 10, during+after, "a replay has all faults of its plan")
}

func TestFirstAddedFaultFallsWithinShortWork(t *testing.T) {
	for _, faults := range []string{"crash=1m", "churn", "crash=any/1m"} {
		for seed := range int64(5) {
			config := Config{Seed: seed, Span: time.Minute}
			require.NoError(t, config.Added.Set(faults))
			o := Run(t, config, func(w *World) {
				w.ExpectWork(100 * time.Millisecond)
				startGreeters(w, "a")
				w.Sleep(101 * time.Millisecond)
			})
			requireOK(t, o)
			require.NotEmpty(t, o.Injected, "%s with seed %d", faults, seed)
		}
	}
}
