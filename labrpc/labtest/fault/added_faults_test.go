package fault

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestAddedNotation(t *testing.T) {
	var a, again Added
	require.NoError(t, a.Set("crash=1s, drop=0.5% ,for=90s,partition=2s,delay=50ms,swarm, pauses"))
	require.Equal(t, Added{0.5, 50 * time.Millisecond, 2 * time.Second, time.Second,
		90 * time.Second, "swarm,pauses"}, a)
	require.NoError(t, again.Set(a.String()))
	require.Equal(t, a, again)

	for _, bad := range []string{"", "drop", "drop=30", "drop=101%", "drop=NaN%", "drop=-1%",
		"loss=3%", "crash=1", "crash=1ns", "delay=2h", "for=1s", "crash=1s,crash=2s", "crash=1s,",
		"pauses=1s", "swarm,swarm"} {
		require.ErrorContains(t, new(Added).Set(bad), AddedHelp(), bad)
	}
}
