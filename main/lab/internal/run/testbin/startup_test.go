package testbin_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/contract"
	"6.824/main/lab/internal/run/testbin"
	"6.824/main/lab/internal/run/testbin/fakebin"
)

func TestLoopBeforeTheTestsIsCutOffAndNamed(t *testing.T) {
	if !testbin.MeasuresCPU {
		t.Skip("here the limit is minutes of wall time")
	}
	const named = `within 200ms of processor time: ` +
		`it is stuck in fakebin.Plan.execute \(\S+\.go:\d+\)`
	b := fakebin.Binary(t, fakebin.Plan{Spin: true})
	b.Flags = []string{"-lab.patience=200ms"}
	// While a signal for preemption is pending, SIGQUIT goes to another thread, whose traceback
	// lacks the loop.
	b.Env = append(b.Env, "GODEBUG=asyncpreemptoff=1")
	_, err := b.List(t.Context(), nil)
	require.ErrorAs(t, err, new(testbin.StartError))
	require.Regexp(t, named, err.Error())

	var results []testbin.Result // nobody lists the scenarios of a mutant
	_, err = b.Run(t.Context(),
		testbin.Batch{Tests: []string{"TestA/TestB"}, FirstSeed: 3, Seeds: 2},
		func(r testbin.Result) { results = append(results, r) })
	require.NoError(t, err)
	require.Len(t, results, 1)
	require.Equal(t, contract.Freeze, results[0].Class)
	require.Regexp(t, `(?s)^TestB seed=3 failed\n.*`+named, results[0].Failure)
}
