package sim

import (
	"runtime"
	"testing"
	"weak"

	"github.com/stretchr/testify/require"
)

// Otherwise a run's memory would grow with the number of crashes times the size of a server.
func TestRestartFreesTheStateOfTheDeadProcess(t *testing.T) {
	var servers []weak.Pointer[Echo]
	var isKept bool
	o, _ := runOnce(t, func(w *World) {
		m := w.AddMachine("a", func(p *Process) func() {
			server := &Echo{node: p}
			servers = append(servers, weak.Make(server))
			p.Serve(server)
			return func() { runtime.KeepAlive(server) }
		})
		m.Start()
		m.Reboot()
		runtime.GC()
		isKept = servers[0].Value() != nil
	})
	requireOK(t, o)
	require.False(t, isKept)
}
