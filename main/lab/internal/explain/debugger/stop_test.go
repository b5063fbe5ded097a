package debugger

import (
	"encoding/json"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/trace"
	"6.824/main/lab/internal/run/testbin"
)

func TestStopIsBeforeTheInstantOfTheCause(t *testing.T) {
	run := &trace.Trace{Events: []trace.Event{
		{Seq: 0, At: 10, Kind: "delivered", Node: "client/0", Method: "KV.Get"},
		{Seq: 0, At: 10, Kind: trace.Shown},
		{Seq: 1, At: 10, Kind: "replied", Node: "client/0"},
		{Seq: 2, At: 20, Kind: "return", Node: "client/0"},
		{Seq: 3, At: 30, Kind: "sent"},
	}, Orders: []trace.Order{{Breaks: []trace.Operation{{Client: "client/0"}}}}}
	_, err := AtFailure(run)
	require.ErrorContains(t, err, "-at N")
	for check, want := range map[string]time.Duration{
		"noticed later": 30, "no panic": 35, "linearizability": 10,
	} {
		run.Footer = &trace.Footer{Check: check, At: 35}
		stop, err := AtFailure(run)
		require.NoError(t, err)
		require.Equal(t, want, stop.At, check)
	}
	run.Story = []trace.Told{{At: 25, Who: "BROKEN", Text: "an earlier rule"}}
	stop, err := AtFailure(run)
	require.NoError(t, err)
	require.Equal(t, Stop{20, run.Events[3:4]}, stop)

	stop, err = AtEvent(run, 1)
	require.NoError(t, err)
	require.Equal(t, "KV.Get", stop.Handler())
	_, err = AtEvent(run, 4)
	require.EqualError(t, err, "there is no event 4: the run has 4, from 0")
}

func TestWithoutDelveThereIsStillALaunchConfiguration(t *testing.T) {
	t.Setenv("PATH", t.TempDir())
	s := Session{Binary: testbin.Binary{Path: `C:\a "b"`, Dir: "d"}, Test: "TestX", Case: "x.case",
		Stop: Stop{At: time.Second + 1}}
	require.ErrorContains(t, s.Run(t.Context(), nil, nil), "go install github.com/go-delve/")
	var launch struct {
		Mode, Program string
		Args          []string
	}
	require.NoError(t, json.Unmarshal([]byte(s.LaunchConfig()), &launch))
	require.Equal(t, []string{"exec", s.Binary.Path}, []string{launch.Mode, launch.Program})
	require.Subset(t, launch.Args, []string{"-lab.replay=x.case", "-lab.break=1.000000001s"})
}
