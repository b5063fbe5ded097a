package sim

import (
	"math"
	"slices"

	"6.824/labrpc/internal/simulated"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/internal/checks"
)

// Some faults reach code only through its [Process]: a skewed clock does not change time.Now, for
// example. This file notes what the code on a machine uses. A fault that it could not notice is no
// hit, and the run says what to write instead.

// facilities is a set of things that a machine offers to its code.
type facilities uint32

const (
	usesClock facilities = 1 << iota // the code reads the machine's clock, as by Node.Now
	usesTimers
	usesGate
	usesDisk
	usesPeers
)

func init() {
	simulated.QuietPace = func(host any) func() float64 {
		if p, ok := host.(*Process); ok {
			return p.machine.currentPace
		}
		return nil
	}
	simulated.SetsTimer = func(host any) {
		if p, ok := host.(*Process); ok {
			p.machine.use(usesTimers)
		}
	}
}

func (m *Machine) currentPace() float64 { return math.Float64frombits(m.pace.Load()) }

// use notes a use of the machine. It writes only once, so that it hides no data race.
func (m *Machine) use(f facilities) {
	if !m.hasUsed(f) {
		m.used.Or(uint32(f))
	}
}

// hasUsed reports whether a process of the machine has used one of the facilities.
func (m *Machine) hasUsed(f facilities) bool { return facilities(m.used.Load())&f != 0 }

// A hit is a fault of some kind that has begun on a machine.
type hit struct {
	kind    string
	machine *Machine
}

// Hit counts a hit on a machine, now or when the run has shown that its code could notice it.
func (s stage) Hit(kind, node string) {
	h := hit{kind, s.w.Machine(node)}
	s.w.mu.Lock()
	defer s.w.mu.Unlock()
	if !s.w.countIfNoticed(h) {
		s.w.counters.unnoticed = append(s.w.counters.unnoticed, h)
	}
}

// countIfNoticed counts a hit if the code could notice it. w.mu is held.
func (w *World) countIfNoticed(h hit) (noticed bool) {
	switch h.kind {
	case fault.KindSkew:
		noticed = h.machine.hasUsed(usesClock | usesTimers)
	case fault.KindPause: // which also holds its messages
		isOwn := func(l link) bool { return l.from == h.machine.name || l.to == h.machine.name }
		noticed = h.machine.hasUsed(usesGate) || slices.ContainsFunc(w.cluster.links.known, isOwn)
	case fault.KindWrongPeers:
		noticed = h.machine.hasUsed(usesPeers)
	default:
		noticed = true
	}
	if noticed {
		w.counters.values[fault.HitCounter(h.kind)]++
	}
	return noticed
}

// countLateHits counts the hits that the code has come to notice. w.mu is held.
func (w *World) countLateHits() {
	w.counters.unnoticed = slices.DeleteFunc(w.counters.unnoticed, w.countIfNoticed)
}

// reachedBy says which facility code must use for kinds of faults to have their whole effect.
var reachedBy = []struct {
	facility facilities
	counter  string
	kinds    []string
}{
	{usesClock, checks.ClockUnused, []string{fault.KindSkew}},
	{usesGate, checks.GateUnused, []string{fault.KindPause}},
	{usesPeers, checks.PeersUnused, []string{fault.KindWrongPeers}},
	{usesDisk, checks.DiskUnused, []string{fault.KindSlowDisk, fault.KindHangDisk,
		fault.KindFailWrites, fault.KindCrashAtWrite,
		fault.KindWipe, fault.KindOldDisk, fault.KindRot, fault.KindWrongDisk}},
}

// countUnreached notes the faults of a finished run whose facility no machine has used.
func (w *World) countUnreached() {
	happened := func(kind string) bool {
		return w.Counter(fault.BegunCounter(kind))+w.Counter(fault.OwnCounter(kind)) > 0
	}
	for _, r := range reachedBy {
		uses := func(m *Machine) bool { return m.hasUsed(r.facility) }
		if slices.ContainsFunc(r.kinds, happened) && !slices.ContainsFunc(w.Machines(), uses) {
			w.Count(r.counter)
		}
	}
}
