package labtest

import (
	"os"
	"regexp"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
)

// foreign is a suite as runApart runs it: its test does nothing in other processes.
var foreign = Suite{Name: "foreign", Scenarios: []Scenario{
	{Name: "TestForeign", Seeds: 5, Run: maybePanic},
}}

func maybePanic(w *sim.World) {
	w.Sleep(time.Second)
	w.Logf("so far, so good")
	w.Sleep(time.Second)
	switch how := os.Getenv("LAB_FOREIGN"); {
	case how == "panics" && w.Seed() == 3:
		go panic("on a goroutine of its own")
		time.Sleep(time.Second)
	case how == "fails":
		w.Violate("luck", "", "out of it")
	}
}

func TestForeign(t *testing.T) {
	if os.Getenv(isolatedVariable) == "" {
		t.Skip("it is run by TestApart")
	}
	foreign.Test(t)
}

// With a process for each scenario, a panic that nobody can recover ends only that, and leaves a
// trace.
func TestApart(t *testing.T) {
	t.Setenv("LAB_TRACES", t.TempDir())
	require.Empty(t, runIsolated(t.Context(), "TestForeign"))

	t.Setenv("LAB_FOREIGN", "fails")
	failure := runIsolated(t.Context(), "TestForeign")
	require.Contains(t, failure, "foreign/TestForeign seed=1 failed")
	require.Contains(t, failure, "luck")

	t.Setenv("LAB_FOREIGN", "panics")
	failure = runIsolated(t.Context(), "TestForeign")
	require.Contains(t, failure, "foreign/TestForeign seed=3: the process died")
	require.Contains(t, failure, "panic: on a goroutine of its own")
	path := regexp.MustCompile(`trace   (\S+)`).FindStringSubmatch(failure)
	require.NotNil(t, path, failure)
	found, err := trace.Read(path[1])
	require.NoError(t, err)
	require.Equal(t, "so far, so good", found.Events[len(found.Events)-1].Text)
}
