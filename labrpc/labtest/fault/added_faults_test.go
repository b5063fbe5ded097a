package fault

import (
	"errors"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestAddedNotation(t *testing.T) {
	var a, again Added
	require.NoError(t, a.Set("crash=1s, drop=0.5% ,for=90s,partition=2s,delay=50ms,swarm, pauses"))
	require.NoError(t, a.Set("crash = leader"))
	require.Equal(t, Added{Drop: 0.5, Delay: 50 * time.Millisecond, Partition: 2 * time.Second,
		Crash: time.Second, For: 90 * time.Second, Generators: "swarm,pauses",
		CrashLeader: true}, a)
	require.NoError(t, again.Set(a.String()))
	require.Equal(t, a, again)

	for _, bad := range []string{"", "drop", "drop=30", "drop=101%", "drop=NaN%", "drop=-1%",
		"loss=3%", "crash=1", "crash=1ns", "delay=2h", "for=1s", "crash=1s,crash=2s", "crash=1s,",
		"pauses=1s", "swarm,swarm", "crash=leader,crash=leader"} {
		require.ErrorContains(t, new(Added).Set(bad), AddedHelp(), bad)
	}
}

func TestMisspeltFaultsGetASuggestion(t *testing.T) {
	for typed, meant := range map[string]string{
		"paritition=2s": "partition",
		"Drop=3%":       "drop",
		"clock_skew":    "clock-skew",
		"pausse":        "pauses",
		"crash-leader":  "crash=leader",
	} {
		require.ErrorContains(t, new(Added).Set(typed), "; did you mean "+meant+"?")
	}
	err := new(Added).Set("meteorites")
	require.EqualError(t, errors.Unwrap(err), `there is no fault "meteorites"`)
}
