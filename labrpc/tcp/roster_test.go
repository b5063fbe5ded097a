package tcp

import (
	"math"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestRosterBoundsEndsTheirLanesAndAllFiles(t *testing.T) {
	a, b := endID{id: "a"}, endID{id: "b"}
	impostor := endID{Caller{Name: "other"}, "a"}
	r := newRoster(&Config{MaxConnections: 2, MaxQueue: 5}, maxLanes+2)
	join := func(id endID) *backlog {
		backlog, err := r.join(id)
		require.NoError(t, err)
		return backlog
	}
	refuses := func(id endID, why string) {
		_, err := r.join(id)
		require.ErrorIs(t, err, ErrRefused)
		require.ErrorContains(t, err, why)
	}
	shared := join(a)
	require.EqualValues(t, 10, shared.limit)
	for range maxLanes - 1 {
		require.Same(t, shared, join(a))
	}
	refuses(a, "connections of one caller")
	require.NotSame(t, shared, join(impostor))
	refuses(b, "more than 2 callers")
	join(impostor)
	refuses(impostor, "open files")

	r.leave(impostor)
	refuses(b, "more than 2 callers")
	r.leave(impostor)
	join(b)
}

func TestClientsLeaveHalfOfTheOpenFilesToOthers(t *testing.T) {
	n := newNode(t, Config{})
	require.Equal(t, maxOpenFiles()/2, n.clients.maxFiles)
	require.Equal(t, math.MaxInt, n.peers.maxFiles)
}
