package bubble

import (
	"context"
	"os"
	"os/exec"
	"regexp"
	"runtime"
	"runtime/pprof"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

func TestDumpShowsWhatGoroutinesWaitFor(t *testing.T) {
	b := &Bubble{Label: t.Name(), Patience: time.Minute, MayLeak: true}
	var members []goroutine
	b.Run(t, func() {
		go waitForEver()
		go func() { time.Sleep(time.Hour) }()
		synctest.Wait()
		dump, _ := b.dumpGoroutines()
		members = b.members(dump)
	})

	require.Len(t, members, 3)
	states := map[string]string{}
	for _, g := range members[1:] {
		require.True(t, g.isDurablyBlocked)
		require.Equal(t, members[0].id, g.parentID())
		states[g.userFrames()[0].sourceLine().Func] = g.state
	}
	require.Equal(t, map[string]string{"waitForEver": "chan receive", t.Name(): "sleep"}, states)
}

// A sleeping actor is no leak, which the reader knows only from the actor's label.
func TestLabelsSurviveAChangeOfGODEBUG(t *testing.T) {
	t.Setenv("GODEBUG", "tracebacklabels=0")
	b := &Bubble{Label: t.Name(), Patience: time.Minute}
	require.Zero(t, b.Run(t, func() {
		os.Setenv("GODEBUG", "tracebacklabels=0")
		go pprof.Do(t.Context(), pprof.Labels("actor", "a client"), func(context.Context) {
			time.Sleep(time.Hour)
		})
	}))
}

func TestLeakWithLabelsOfItsOwnIsNamed(t *testing.T) {
	b := &Bubble{Label: t.Name(), Patience: time.Minute}
	out := b.Run(t, func() {
		go pprof.Do(t.Context(), pprof.Labels("my key", "{}"), func(context.Context) {
			waitForEver()
		})
	})
	require.Contains(t, out.Leaked, "waitForEver")
}

func TestSettingsOfTracebacksChangeNoVerdict(t *testing.T) {
	const tests = "^Test(LeakIsNamed|DumpShows|FrozenClosure|RealPanic)"
	for _, setting := range []string{"GODEBUG=tracebacklabels=0", "GODEBUG=tracebackancestors=9",
		"GOTRACEBACK=none", "GOTRACEBACK=system"} {
		t.Run(setting, func(t *testing.T) {
			t.Parallel()
			cmd := exec.Command(os.Args[0], "-test.v", "-test.run="+tests)
			cmd.Env = append(os.Environ(), setting)
			out, err := cmd.CombinedOutput()
			require.NoError(t, err, string(out))
			require.Contains(t, string(out), "--- PASS: TestLeakIsNamed")
		})
	}
}

// rewriteDumps replaces each match of a pattern in the dumps of the running Go, as a later version
// might.
func rewriteDumps(t *testing.T, pattern, replacement string) {
	matcher := regexp.MustCompile(pattern)
	t.Cleanup(func() { writeStacks = runtime.Stack })
	writeStacks = func(buf []byte, all bool) int {
		size := runtime.Stack(buf, all)
		return copy(buf, matcher.ReplaceAll(buf[:size], []byte(replacement)))
	}
}

func TestUnreadableDumpNeitherPassesNorBlames(t *testing.T) {
	for name, rewrite := range map[string][2]string{
		"all headers":     {`(?m)^goroutine `, "thread "},
		"one header":      {`(?m)^goroutine 1 `, "main "},
		"name of bubble":  {`synctest bubble`, "group"},
		"no labels":       {` \{lab.*\}`, ""},
		"form of a frame": {`\.go:(\d+)`, ".go, line $1"},
		"separator":       {`\n\n`, "\n--\n"},
	} {
		t.Run(name, func(t *testing.T) {
			rewriteDumps(t, rewrite[0], rewrite[1])
			run := func(f func()) Outcome {
				return (&Bubble{Label: t.Name(), Patience: 100 * time.Millisecond}).Run(t, f)
			}
			cause := "can't read the goroutine dumps of " + runtime.Version()

			leak := run(func() { go waitForEver() })
			require.Contains(t, leak.Unchecked.String(), cause)
			require.Empty(t, leak.Leaked)

			freeze := run(holdAMutexAcrossASleep)
			require.Contains(t, freeze.Frozen.String(), cause)
			require.NotContains(t, freeze.Frozen.String(), "spins")
			require.True(t, freeze.Unmodelled)
			require.Empty(t, freeze.Culprits)
		})
	}
}

// These verdicts rest on no dump.
func TestUnreadableDumpOnlyCostsSomeVerdictsTheirExplanation(t *testing.T) {
	rewriteDumps(t, `(?m)^goroutine `, "thread ")
	b := &Bubble{Label: t.Name(), Patience: time.Minute}
	var actors string
	require.Zero(t, b.Run(t, func() { actors = b.DescribeActors().String() }))
	require.Contains(t, actors, runtime.Version())

	out := overBudget(t, Budget{CPU: 50 * time.Millisecond}, compute)
	require.True(t, out.OverBudget)
	require.Contains(t, out.Frozen.String(), runtime.Version())
}

// The part of the dump that fits shows only goroutines that may remain.
func TestCutOffDumpProvesNoAbsenceOfLeaks(t *testing.T) {
	defer func(most int) { maxDumpBytes = most }(maxDumpBytes)
	maxDumpBytes = 1 << 16
	b := &Bubble{Label: t.Name(), Patience: time.Minute}
	out := b.Run(t, func() {
		pprof.Do(t.Context(), pprof.Labels("actor", Initializer), func(context.Context) {
			for range 500 {
				go waitForEver()
			}
		})
	})
	require.Contains(t, out.Unchecked.String(), "can't check whether they have leaked")
}

func TestRefusalOfSynctestIsReported(t *testing.T) {
	hasRun := false
	var out Outcome
	synctest.Test(t, func(t *testing.T) { // Bubbles can't be nested.
		b := &Bubble{Label: t.Name(), Patience: time.Minute, MayLeak: true}
		out = b.Run(t, func() { hasRun = true })
	})
	require.False(t, hasRun)
	require.True(t, out.Unmodelled)
	require.Contains(t, out.Frozen.String(), runtime.Version())
	require.Contains(t, out.Frozen.String(), "within a synctest bubble")
}
