package sim

import (
	"math/rand/v2"

	"6.824/labrpc"
	"6.824/labrpc/labtest/contract"
)

// Deprecated: Use [World.AddMachine].
func (w *World) AddNode(name string, boot func(*Machine) (stop func())) *Machine {
	return w.AddMachine(name, func(p *Process) func() { return boot(p.machine) })
}

// Deprecated: Use [World.Machine].
func (w *World) Node(name string) *Machine { return w.Machine(name) }

// Deprecated: Use [World.Machines].
func (w *World) Nodes() []*Machine { return w.Machines() }

// Deprecated: Use [History.Close].
func (h *History) Check() { h.Close() }

// Deprecated: Use [Machine.Start].
func (m *Machine) Restart() { m.Start() }

// Deprecated: Use [Process.Serve].
func (m *Machine) Serve(services ...*labrpc.Service) {
	for _, s := range services {
		m.Process().Serve(s)
	}
}

// Deprecated: Use [Process.Dial].
func (m *Machine) Dial(to string) *labrpc.ClientEnd { return m.Process().Dial(to) }

// Deprecated: Use [Process.Rand].
func (m *Machine) Rand(name string) *rand.Rand { return m.Process().Rand(name) }

// Deprecated: Use [Process.Report].
func (m *Machine) Report(kind string, state any) { m.Process().Report(kind, state) }

// Deprecated: Use [Process.Show].
func (m *Machine) Show(what string, state any) { m.Process().Show(what, state) }

// Deprecated: Use [Process.Traced].
func (m *Machine) Traced() bool { return m.Process().Traced() }

// Deprecated: Use [Process.Gate].
func (m *Machine) Gate() { m.Process().Gate() }

// Deprecated: Use [Process.GateOf].
func (m *Machine) GateOf(who string) { m.Process().GateOf(who) }

// Deprecated: Use [Process.Pace].
func (m *Machine) Pace() float64 { return m.Process().Pace() }

// Steer is the former name of [World.Annotate].
//
// Deprecated: Use [World.Annotate].
func (w *World) Steer(who, format string, args ...any) { w.Annotate(who, format, args...) }

// Passed is the former name of [World.ExecutedLines].
//
// Deprecated: Use [World.ExecutedLines].
func (w *World) Passed(machine string) []Passed { return w.ExecutedLines(machine) }

// Without is the former name of [World.SkipIfMissing].
//
// Deprecated: Use [World.SkipIfMissing].
func (w *World) Without(part contract.Part) bool { return w.SkipIfMissing(part) }

// Free is the former name of [World.DetectsRaces].
//
// Deprecated: Use [World.DetectsRaces].
func (w *World) Free() bool { return w.DetectsRaces() }

// Free is the former name of [Process.DetectsRaces].
//
// Deprecated: Use [Process.DetectsRaces].
func (p *Process) Free() bool { return p.DetectsRaces() }
