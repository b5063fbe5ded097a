package standin_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/tier"
	"6.824/mr/mrtest/internal/system"
)

// A host is a system in a simulated world.
type host struct {
	*sim.World
	*system.System
}

// simulate runs a scenario. Its assertions go to the host, which fails the test when the run ends.
func simulate(t *testing.T, seed int64, scenario func(host)) {
	t.Helper()
	o := sim.Run(t, sim.Config{Label: t.Name(), Seed: seed, Limit: 24 * time.Hour,
		Patience: 10 * time.Second, MayLeak: true},
		func(w *sim.World) { scenario(host{w, system.New(w)}) })
	require.Empty(t, o.Frozen)
	if o.Violation != nil {
		t.Fatalf("seed %d: %v", seed, o.Violation)
	}
}

// A program is a machine, and its latest process.
type program struct {
	*sim.Machine
	process *system.Process
}

// start starts a program in the home directory.
func (h host) start(name string, main func()) *program {
	p := &program{}
	p.Machine = h.System.Add(name, h.Directory(system.Home), func(process *system.Process) {
		p.process = process
		main()
	})
	p.Start()
	return p
}

// wait waits until the process has ended, and returns its status and the reason.
func (p *program) wait() (status int, why string) {
	<-p.Process().Done()
	_, status, reason := p.process.Exited()
	if step := p.process.Last(); step.Op == system.Exiting && step.Place.File != "" {
		return status, reason.String() + " at " + step.Place.String()
	}
	return status, reason.String()
}

// run runs main as a process, which must end by returning.
func (h host) run(name string, main func()) {
	status, why := h.start(name, main).wait()
	require.Zero(h, status, why)
}

// seeds returns the number of random sequences to compare.
func seeds(t *testing.T, quick int64) int64 {
	if _, long := tier.Chosen(t); long {
		return 10 * quick
	}
	return quick
}
