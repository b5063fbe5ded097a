package fault

import (
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"6.824/labrpc/labtest/disk"
)

// Active is the set of faults that are currently in effect on a [Stage]. Whenever a fault begins
// or ends, the state of links, clocks and disks is recomputed from the whole set, and a machine
// stays down or paused as long as any fault requires it. Faults may therefore overlap and end in
// any order.
//
// A fault of [KindQuorum] is special: it shields its machines from all other faults, except for
// the faults that the user added on the command line ([Fault.Added]).
type Active struct {
	stage         Stage
	operatedStage OperatedStage // the same value as stage, or nil if it is not an OperatedStage

	observes atomic.Bool // an active fault needs [Active.Observe] to count its hits

	mu          sync.Mutex     // guards the fields below; never held during a call to the stage
	faults      []*activeFault // in the order in which they began
	nodes       map[string]*nodeState
	sentByLiars map[messageClass][]any // recent truthful messages, as material for [Active.Lie]
	mistakes    map[string]*mistake    // each machine's current wrong disk or peer list
	backups     map[string]disk.Image  // the latest backup, by machine
}

// An activeFault is a fault with the definition of its kind.
type activeFault struct {
	*Fault
	spec *kind
}

// needsEvents reports whether only the network's events show the hits of f.
func (f *activeFault) needsEvents() bool { return f.spec.networkWide || f.spec.changesRoutes }

// NewActive returns an empty set of faults that acts on s.
func NewActive(s Stage) *Active {
	operatedStage, _ := s.(OperatedStage)
	return &Active{
		stage:         s,
		operatedStage: operatedStage,
		nodes:         map[string]*nodeState{},
		sentByLiars:   map[messageClass][]any{},
		mistakes:      map[string]*mistake{},
		backups:       map[string]disk.Image{},
	}
}

// List returns the active faults in the order in which they began.
func (a *Active) List() []Fault {
	a.mu.Lock()
	defer a.mu.Unlock()
	all := make([]Fault, len(a.faults))
	for i, f := range a.faults {
		all[i] = *f.Fault
	}
	return all
}

// Begin puts f into effect, without blocking. If f is invalid, it calls [Stage.Complain] instead.
func (a *Active) Begin(f *Fault) {
	if err := f.Check(); err != nil {
		a.stage.Complain("fault %q: %v", f, err)
		return
	}
	for _, name := range f.Names() {
		if !a.stage.Knows(name) {
			a.stage.Complain("fault %q: unknown name %q; at that time, the machines are %s",
				f, name, strings.Join(a.stage.Nodes(), ", "))
			return
		}
	}
	spec := kinds[f.Kind]
	if spec.needsOperator && a.operatedStage == nil {
		a.stage.Complain("fault %q: the stage is no OperatedStage", f)
		return
	}

	if !spec.instant {
		a.mu.Lock()
		a.faults = append(a.faults, &activeFault{Fault: f, spec: spec})
		a.observes.Store(slices.ContainsFunc(a.faults, (*activeFault).needsEvents))
		a.mu.Unlock()
	}
	a.stage.Count(BegunCounter(f.Kind))
	a.stage.Began(*f)
	a.apply(f, spec.begin)
}

// End ends f, unless it has ended already or never began. While a fault of [KindQuorum] is active,
// End ignores the scenario's other faults, which all end together with the quorum fault. A fault
// added by the user always ends immediately.
func (a *Active) End(f *Fault) {
	if a.Quorum() == nil || f.Added {
		a.end(f)
		return
	}
	if f.Kind == KindQuorum && indexOfFault(a.snapshot(), f) >= 0 {
		a.Heal()
	}
}

// Heal ends all active faults, except for those added by the user.
func (a *Active) Heal() {
	for _, f := range a.snapshot() {
		if !f.Added {
			a.end(f.Fault)
		}
	}
}

// end removes f from the active faults, if it is among them, and undoes its effects.
func (a *Active) end(f *Fault) {
	a.mu.Lock()
	i := indexOfFault(a.faults, f)
	if i < 0 {
		a.mu.Unlock()
		return
	}
	a.faults = slices.Delete(a.faults, i, i+1)
	a.observes.Store(slices.ContainsFunc(a.faults, (*activeFault).needsEvents))
	a.mu.Unlock()

	a.stage.Ended(*f)
	a.apply(f, kinds[f.Kind].end)
}

// indexOfFault returns the index of f in faults, or -1. It compares pointers.
func indexOfFault(faults []*activeFault, f *Fault) int {
	return slices.IndexFunc(faults, func(active *activeFault) bool { return active.Fault == f })
}

// apply updates the stage after f has begun or ended. It calls updateMachine, unless that is nil,
// for each machine that f affects.
func (a *Active) apply(f *Fault, updateMachine func(a *Active, f *Fault, node string)) {
	quorum := a.Quorum()
	a.updateNetwork(f, quorum != nil)
	if updateMachine == nil {
		return
	}

	bypassesShield := f.Kind == KindQuorum || f.Added
	for _, node := range a.stage.Nodes() {
		shielded := !bypassesShield && Among(quorum, node)
		if Among(f.Nodes, node) && !shielded {
			updateMachine(a, f, node)
		}
	}
}

// updateNetwork recomputes the network settings that depend on f. hasQuorum says whether a fault
// of [KindQuorum] is active. Such a fault turns the network-wide faults off.
func (a *Active) updateNetwork(f *Fault, hasQuorum bool) {
	spec := kinds[f.Kind]
	quorumChanged := f.Kind == KindQuorum
	if spec.affectsLink != nil || quorumChanged {
		a.stage.SetLayers(a.layers())
	}
	if spec.networkWide || quorumChanged {
		unreliable := !hasQuorum && a.hasKind(KindUnreliable)
		longReordering := !hasQuorum && a.hasKind(KindLongReordering)
		a.stage.SetCourse(unreliable, longReordering)
	}
	if spec.changesRoutes || (quorumChanged && a.hasKind(KindMisroute)) {
		a.operatedStage.SetRoutes(a.routes())
	}
}

// snapshot returns a copy of a.faults, which the caller may use without the lock.
func (a *Active) snapshot() []*activeFault {
	a.mu.Lock()
	defer a.mu.Unlock()
	return slices.Clone(a.faults)
}

// hasKind reports whether a fault of the given kind is active.
func (a *Active) hasKind(kind string) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	return slices.ContainsFunc(a.faults, func(f *activeFault) bool { return f.Kind == kind })
}

// faultsOn returns the faults of a kind that affect a machine, in the order in which they began.
func (a *Active) faultsOn(node, kind string) []*Fault {
	a.mu.Lock()
	defer a.mu.Unlock()
	inQuorum := Among(a.quorumLocked(), node)
	var faults []*Fault
	for _, f := range a.faults {
		shielded := inQuorum && !f.Added
		if f.Kind == kind && Among(f.Nodes, node) && !shielded {
			faults = append(faults, f.Fault)
		}
	}
	return faults
}

// hasFault reports whether a fault of the given kind affects a machine.
func (a *Active) hasFault(node, kind string) bool { return len(a.faultsOn(node, kind)) > 0 }

// hasAddedFault is like hasFault, but considers only faults added by the user.
func (a *Active) hasAddedFault(node, kind string) bool {
	return slices.ContainsFunc(a.faultsOn(node, kind), func(f *Fault) bool { return f.Added })
}
