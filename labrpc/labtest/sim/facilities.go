package sim

import (
	"math"
	"slices"

	"6.824/labrpc/internal/simulated"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/internal/checks"
)

// Some faults affect only code that uses the corresponding facility of its [Process]. For example,
// clock skew does not change time.Now. This file tracks which facilities each machine's code uses,
// so that a fault counts as a "hit" only if it could have had an effect, and so that the user can
// be warned about faults that had none.

// facilities is a bit set of the simulated services that a machine's code has used.
type facilities uint32

const (
	usesClock  facilities = 1 << iota // reading the clock: [Process.Pace]
	usesTimers                        // setting a timer: [Process.AfterFunc]
	usesGate                          // honoring pauses: [Process.Gate]
	usesDisk                          // opening or writing the disk
	usesPeers                         // reading the list of peers: [Process.Peers]
)

// init installs two hooks for package loop. QuietPace lets an event loop read the clock's rate
// without marking the clock as used. SetsTimer marks the machine as a user of timers.
func init() {
	simulated.QuietPace = func(host any) func() float64 {
		if p, ok := host.(*Process); ok {
			return p.machine.currentPace
		}
		return nil
	}
	simulated.SetsTimer = func(host any) {
		if p, ok := host.(*Process); ok {
			p.machine.markUsed(usesTimers)
		}
	}
}

// currentPace returns the rate of the machine's clock, without recording a use of the clock.
func (m *Machine) currentPace() float64 { return math.Float64frombits(m.pace.Load()) }

// markUsed records that the machine's code has used f. It avoids repeated atomic writes, whose
// happens-before edges could hide a data race.
func (m *Machine) markUsed(f facilities) {
	if !m.hasUsed(f) {
		m.used.Or(uint32(f))
	}
}

// hasUsed reports whether a process of the machine has used one of the facilities.
func (m *Machine) hasUsed(f facilities) bool { return facilities(m.used.Load())&f != 0 }

// A hit is the effect of a fault on a machine or, if that is nil, on a message. It is counted once
// the code can notice it.
type hit struct {
	fault   *fault.Fault
	machine *Machine
}

// Hit counts a hit of a fault. If the machine's code has not used the affected facility yet,
// counting is deferred until the first use.
func (s stage) Hit(f *fault.Fault, node string) {
	s.w.mu.Lock()
	defer s.w.mu.Unlock()
	h := hit{fault: f, machine: s.w.cluster.machines[node]}
	if !s.w.countIfEffective(h) {
		s.w.counters.pendingHits = append(s.w.counters.pendingHits, h)
	}
}

// countIfEffective counts h if the machine's code uses a facility that the fault affects, and
// reports whether h was counted. The caller must hold w.mu.
func (w *World) countIfEffective(h hit) (isEffective bool) {
	switch h.fault.Kind {
	case fault.KindSkew:
		isEffective = h.machine.hasUsed(usesClock | usesTimers)
	case fault.KindPause: // A pause also delays the messages on the machine's links.
		isEffective = h.machine.hasUsed(usesGate) ||
			slices.Contains(w.cluster.links.senders(), h.machine.name)
	case fault.KindWrongPeers:
		isEffective = h.machine.hasUsed(usesPeers)
	default:
		isEffective = true
	}
	if isEffective {
		w.counters.values[fault.HitCounter(h.fault.Kind)]++
		w.creditStrike(h.fault)
	}
	return isEffective
}

// countPendingHits counts the deferred hits whose facilities are now in use. The caller must hold
// w.mu.
func (w *World) countPendingHits() {
	w.counters.pendingHits = slices.DeleteFunc(w.counters.pendingHits, w.countIfEffective)
}

// requiredFacilities lists the facility that code must use for each kind of fault to have its full
// effect.
var requiredFacilities = []struct {
	facility facilities
	counter  string // incremented if such a fault occurred, but the facility was never used
	kinds    []string
}{
	{usesClock, checks.ClockUnused, []string{fault.KindSkew}},
	{usesGate, checks.GateUnused, []string{fault.KindPause}},
	{usesPeers, checks.PeersUnused, []string{fault.KindWrongPeers}},
	{usesDisk, checks.DiskUnused, []string{fault.KindSlowDisk, fault.KindHangDisk,
		fault.KindFailWrites, fault.KindCrashAtWrite,
		fault.KindWipe, fault.KindOldDisk, fault.KindRot, fault.KindWrongDisk}},
}

// countUnusedFacilities increments the warning counter of each facility that a fault targeted but
// no machine used. It is called after the run.
func (w *World) countUnusedFacilities() {
	happened := func(kind string) bool {
		return w.Counter(fault.BegunCounter(kind))+w.Counter(fault.OwnCounter(kind)) > 0
	}
	for _, required := range requiredFacilities {
		uses := func(m *Machine) bool { return m.hasUsed(required.facility) }
		if slices.ContainsFunc(required.kinds, happened) &&
			!slices.ContainsFunc(w.Machines(), uses) {
			w.Count(required.counter)
		}
	}
}
