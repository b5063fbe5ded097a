package sim

import (
	"slices"
	"time"

	"6.824/labrpc"
	"6.824/labrpc/labtest/disk"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/trace"
)

// stage implements [fault.Stage], through which package fault acts on a world. That interface
// documents the methods. The methods are called from the network's event loop and must not block,
// so they crash, start and pause machines on new goroutines.
type stage struct{ w *World }

func (s stage) Now() time.Duration { return s.w.Now() }

func (s stage) Nodes() []string {
	s.w.mu.Lock()
	defer s.w.mu.Unlock()
	return slices.Clone(s.w.cluster.order)
}

// Knows reports whether name, which may end in *, matches a client, a machine, a machine's twin
// (its Byzantine duplicate), or any other sender on the network.
func (s stage) Knows(name string) bool {
	if fault.IsClient(name) {
		return true
	}
	s.w.mu.Lock()
	defer s.w.mu.Unlock()
	matchesMachine := func(machine string) bool {
		return fault.Matches(name, machine) || name == fault.TwinOf(machine)
	}
	matchesSender := func(sender string) bool { return fault.Matches(name, sender) }
	return slices.ContainsFunc(s.w.cluster.order, matchesMachine) ||
		slices.ContainsFunc(s.w.cluster.links.senders(), matchesSender)
}

func (s stage) Up(node string) bool { return s.w.Machine(node).Up() }

// faultsActor is the name to which the goroutines that apply injected faults are attributed.
const faultsActor = "the faults"

func (s stage) Crash(node string, mode disk.CrashMode) {
	m := s.w.Machine(node)
	s.w.spawn(faultsActor, func() { m.crash(mode) })
}

func (s stage) Pause(node string)   { s.w.spawn(faultsActor, s.w.Machine(node).pause) }
func (s stage) Restart(node string) { s.w.spawn(faultsActor, s.w.Machine(node).startIfAllowed) }

func (s stage) Resume(node string) {
	m := s.w.Machine(node)
	s.w.spawn(faultsActor, func() {
		if !m.keptPaused.Load() { // The end of a fault must not undo the scenario's own pause.
			m.resume()
		}
	})
}

func (s stage) SetPace(node string, pace float64) { s.w.Machine(node).setPace(pace) }
func (s stage) Disk(node string) *disk.Disk       { return s.w.Machine(node).disk }

func (s stage) SetTwin(node string, up bool) { s.w.Machine(node).setTwin(up) }

func (s stage) SetLayers(layers []*labrpc.Layer) { s.w.setLayers(layers) }

// SetCourse sets the two network-wide fault modes of the MIT course's tests. A mode that the
// scenario has turned on itself stays on, except for a quorum that is healed.
func (s stage) SetCourse(unreliable, longReordering bool) {
	var own []fault.Fault
	if s.w.faults.active.Quorum() == nil {
		own = s.w.notedFaults()
	}
	s.w.net.Reliable(!unreliable && !hasFault(own, fault.KindUnreliable, ""))
	s.w.net.LongReordering(longReordering || hasFault(own, fault.KindLongReordering, ""))
}

func (s stage) Began(f fault.Fault)  { s.w.recordEngineEvent(trace.KindBegan, f.Message()) }
func (s stage) Count(counter string) { s.w.Count(counter) }

func (s stage) Ended(f fault.Fault) {
	s.w.recordEngineEvent(trace.KindEnded, f.Message())
	if f.Added && s.w.added != nil {
		s.w.added.lastEnd.Store(int64(s.w.Now()))
	}
}

// Complain fails the run because a fault is invalid.
func (s stage) Complain(format string, args ...any) {
	s.w.FailCheck(checkValidSchedule, format, args...)
}
