package mr

import (
	"context"
	"os"
	"testing"

	"github.com/stretchr/testify/require"
)

// enter makes a site the folder and the socket of the course's functions.
func (s *site) enter() {
	s.t.Chdir(s.dir.Path("."))
	s.t.Setenv("MR_SOCKET", s.addr)
	require.Equal(s.t, s.addr, Socket())
}

func TestSocketIsTheCoursesByDefault(t *testing.T) {
	t.Setenv("MR_SOCKET", "")
	require.Equal(t, SocketPath(), Socket())
}

func TestJobWithTheCoursesFunctions(t *testing.T) {
	s := newSite(t, "a b", "b c")
	s.enter()
	c := MakeCoordinator(s.files, 0)
	require.True(t, c.Done())
	require.ErrorContains(t, c.Err(), "number of reduce tasks")

	c = MakeCoordinator(s.files, s.cfg.Reduces)
	require.NoError(t, c.Err(), "the first has kept the socket or the folder")
	Worker(counting.Functions())
	require.True(t, c.Done())
	s.requireReplaced(c)
	require.NoFileExists(t, s.addr)
}

func TestWorkersGetNamesOfTheirOwn(t *testing.T) {
	s := newSite(t, "a", "b", "c")
	names := make(chan string, 1)
	s.cfg.Observe = func(ch Change) { names <- ch.Worker }
	c, _ := s.serve()
	require.ErrorContains(t, WorkAt(t.Context(), s.addr, "", counting, s.files[0]),
		"output directory")
	host, _ := os.Hostname()
	for _, name := range []string{"", "", "given"} {
		ctx, stop := context.WithCancel(t.Context())
		app := counting
		app.Map = func(*Task, string, string) { stop() }
		require.ErrorIs(t, WorkAt(ctx, s.addr, name, app, s.dir.Path(".")), context.Canceled)
		if got := <-names; name == "" {
			require.Contains(t, got, host+"-")
		} else {
			require.Equal(t, name, got)
		}
	}
	require.Equal(t, 3, c.Stats().Attempts)
}

// A worker in another process would otherwise lose each task that takes longer than a lease.
func TestHeartbeatsArriveOverASocket(t *testing.T) {
	s := newSite(t, "a")
	s.serve()
	client := NewClient(s.addr, "")
	defer client.Close()
	var reply HeartbeatReply
	require.NoError(t, client.Do("Coordinator.Heartbeat", &HeartbeatArgs{Job: "other"}, &reply))
	require.Equal(t, HeartbeatReply{Known: true, Void: true}, reply)
}
