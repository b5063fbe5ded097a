package fault

import (
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"6.824/labrpc"
	"6.824/labrpc/labtest/disk"
)

// Healthy are the conditions of a healthy network: nothing is lost, but every message takes time,
// and not always the same.
var Healthy = labrpc.Conditions{Delay: labrpc.Uniform(100*time.Microsecond, 2*time.Millisecond)}

// Stage is what faults act on: a simulated world, or a fake in a test. None of its methods blocks.
// Those that act on machines take effect in the order of the calls, each as an event of its own.
type Stage interface {
	Now() time.Duration
	Nodes() []string // the machines' names, always in the same order
	// Knows reports whether somebody on the network has this name, which may end in *.
	Knows(name string) bool
	Up(node string) bool
	Crash(node string, mode disk.CrashMode) // no-op if it is down
	Restart(node string)                    // no-op if it is up
	Pause(node string)                      // no-op if it is down
	Resume(node string)
	SetPace(node string, pace float64)
	Disk(node string) *disk.Disk
	SetTwin(node string, up bool) // starts or crashes the machine's twin; no-op if that is done
	// SetConditions sets the conditions of every link until the next call.
	SetConditions(func(from, to string) labrpc.Conditions)
	SetCourse(unreliable, longReordering bool) // the course's switches of the whole network
	Began(Fault)                               // for the record
	Ended(Fault)
	Count(counter string)
	Complain(format string, args ...any) // about a fault that is invalid here
}

// Active is the set of faults that are active on a stage. Links, clocks and disks are recomputed
// from all of them whenever one begins or ends, and a machine stays down or paused as long as one
// of them says so. So faults may overlap and end in any order.
type Active struct {
	stage    Stage
	operated OperatedStage // the same, nil if it is none

	some atomic.Bool // there are faults: spares Observe the lock if not

	mu     sync.Mutex // not held while the stage is called
	faults []*activeFault
	nodes  map[string]*nodeState
	said   map[string][]any // the latest messages of liars, by sender and method

	mistakes map[string]*mistake // by machine
	backups  map[string]disk.Image
}

// activeFault is a fault with its effect on links, nil if it has none.
type activeFault struct {
	*Fault
	effect effect
}

// nodeState records what faults have done to a machine.
type nodeState struct {
	crashedByFault bool          // so the machine must restart when no fault keeps it down
	restarted      time.Duration // when the machine was last told to start; it may not be up yet
	crashedAtWrite bool          // by a crashatwrite fault, and not restarted since
	writeFailed    bool          // by a failwrites fault, since the last restart
}

// NewActive returns a stage's faults: none yet.
func NewActive(s Stage) *Active {
	a := &Active{stage: s, nodes: map[string]*nodeState{}, said: map[string][]any{},
		mistakes: map[string]*mistake{}, backups: map[string]disk.Image{}}
	a.operated, _ = s.(OperatedStage)
	return a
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

// Begin begins f. It does not block. The stage complains if f is invalid.
func (a *Active) Begin(f *Fault) {
	if err := f.Check(); err != nil {
		a.stage.Complain("fault %q: %v", f, err)
		return
	}
	for _, name := range f.names() {
		if !a.stage.Knows(name) {
			a.stage.Complain("fault %q: unknown name %q; add a machine before its faults begin",
				f, name)
			return
		}
	}
	k := kinds[f.Kind]
	if k.operated && a.operated == nil {
		a.stage.Complain("fault %q: the stage is no OperatedStage", f)
		return
	}
	if !k.instant {
		x := &activeFault{Fault: f}
		if k.link != nil {
			x.effect = k.link(f)
		}
		a.mu.Lock()
		a.faults = append(a.faults, x)
		a.some.Store(true)
		a.mu.Unlock()
	}
	a.stage.Count(BegunCounter(f.Kind))
	a.stage.Began(*f)
	a.act(f, k, k.begin)
}

// End ends f, unless it has ended or never began. While only a quorum is healed, f lasts as long
// as that does.
func (a *Active) End(f *Fault) {
	switch {
	case a.Quorum() == nil, f.Added:
		a.end(f)
	case f.Kind == KindQuorum &&
		slices.ContainsFunc(a.all(), func(x *activeFault) bool { return x.Fault == f }):
		a.Heal()
	}
}

func (a *Active) end(f *Fault) {
	a.mu.Lock()
	i := slices.IndexFunc(a.faults, func(x *activeFault) bool { return x.Fault == f })
	if i >= 0 {
		a.faults = slices.Delete(a.faults, i, i+1)
		a.some.Store(len(a.faults) > 0)
	}
	a.mu.Unlock()
	if i < 0 {
		return
	}
	a.stage.Ended(*f)
	k := kinds[f.Kind]
	a.act(f, k, k.end)
}

// Heal ends all active faults, except for added ones.
func (a *Active) Heal() {
	for _, f := range a.all() {
		if !f.Added {
			a.end(f.Fault)
		}
	}
}

// KeepsDown reports whether an added fault keeps a machine down. If so, the machine starts at the
// end of that fault, even if something else has crashed it.
func (a *Active) KeepsDown(node string) (down bool) {
	crashed := a.addedOn(node, KindCrash)
	armed := a.addedOn(node, KindCrashAtWrite)
	a.updateNode(node, func(v *nodeState) {
		down = crashed || (armed && v.crashedAtWrite)
		v.crashedByFault = v.crashedByFault || down
	})
	return down
}

// KeepsPaused reports whether an added fault keeps a machine paused.
func (a *Active) KeepsPaused(node string) bool { return a.addedOn(node, KindPause) }

func (a *Active) addedOn(node, kind string) bool {
	return slices.ContainsFunc(a.on(node, kind), func(f *Fault) bool { return f.Added })
}

func (a *Active) all() []*activeFault {
	a.mu.Lock()
	defer a.mu.Unlock()
	return slices.Clone(a.faults)
}

// act changes the stage for a fault that has just begun or ended.
func (a *Active) act(f *Fault, k *kind, onNode func(*Active, *Fault, string)) {
	quorum := a.Quorum()
	heals := f.Kind == KindQuorum
	if k.link != nil || heals {
		a.stage.SetConditions(a.conditions())
	}
	if k.switches || heals {
		a.stage.SetCourse(quorum == nil && a.any(KindUnreliable),
			quorum == nil && a.any(KindLongReordering))
	}
	if k.routes || (heals && a.any(KindMisroute)) {
		a.operated.SetRoutes(a.routes())
	}
	if onNode == nil {
		return
	}
	for _, node := range a.stage.Nodes() {
		if Among(f.Nodes, node) && (heals || f.Added || !Among(quorum, node)) {
			onNode(a, f, node)
		}
	}
}

// conditions returns the fold of the active faults over the conditions of a healthy link.
func (a *Active) conditions() func(from, to string) labrpc.Conditions {
	a.mu.Lock()
	defer a.mu.Unlock()
	var onLinks []*activeFault
	for _, f := range a.faults {
		if f.effect != nil {
			onLinks = append(onLinks, f)
		}
	}
	quorum := a.quorum()
	return func(from, to string) labrpc.Conditions {
		c := Healthy
		shielded := healed(quorum, from, to)
		for _, f := range onLinks {
			if !shielded || f.Added {
				f.effect(from, to, &c)
			}
		}
		return c
	}
}

// any reports whether a fault of a kind is active.
func (a *Active) any(kind string) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	return slices.ContainsFunc(a.faults, func(f *activeFault) bool { return f.Kind == kind })
}

// on returns the active faults of a kind on a machine, in the order in which they began.
func (a *Active) on(node, kind string) (active []*Fault) {
	a.mu.Lock()
	defer a.mu.Unlock()
	shielded := Among(a.quorum(), node)
	for _, f := range a.faults {
		if f.Kind == kind && Among(f.Nodes, node) && (!shielded || f.Added) {
			active = append(active, f.Fault)
		}
	}
	return active
}

// updateNode changes the state of a machine, with the lock held.
func (a *Active) updateNode(node string, change func(*nodeState)) {
	a.mu.Lock()
	defer a.mu.Unlock()
	v := a.nodes[node]
	if v == nil {
		v = &nodeState{restarted: -1}
		a.nodes[node] = v
	}
	change(v)
}

// crash crashes a machine. If the scenario has crashed the machine already, the end of the fault
// does not restart it.
func (a *Active) crash(f *Fault, node string) {
	up := a.stage.Up(node)
	now := a.stage.Now()
	a.updateNode(node, func(v *nodeState) {
		up = up || v.restarted == now
		v.crashedByFault = v.crashedByFault || up
	})
	if up {
		a.stage.Count(HitCounter(f.Kind))
		a.stage.Crash(node, orKeep(f.Mode))
	}
}

// letUp restarts a machine that a fault crashed, unless another fault keeps it down.
func (a *Active) letUp(node string) {
	crashed := len(a.on(node, KindCrash)) > 0
	armed := len(a.on(node, KindCrashAtWrite)) > 0
	up := false
	a.updateNode(node, func(v *nodeState) {
		up = v.crashedByFault && !crashed && !(armed && v.crashedAtWrite)
	})
	if up {
		a.restart(node)
	}
}

// restart starts a machine, paused from the start if a fault says so.
func (a *Active) restart(node string) {
	now := a.stage.Now()
	a.updateNode(node, func(v *nodeState) { *v = nodeState{restarted: now} })
	a.stage.Restart(node)
	if len(a.on(node, KindPause)) > 0 {
		a.stage.Pause(node)
	}
}

// repair lets a machine's writes succeed again. If one has failed, the process has stopped or
// can't be trusted: it is restarted, as its operator would do.
func (a *Active) repair(node string) {
	if len(a.on(node, KindFailWrites)) > 0 {
		return
	}
	a.disk(node).FailWrites(0)
	failed := false
	a.updateNode(node, func(v *nodeState) { failed, v.writeFailed = v.writeFailed, false })
	if failed && a.stage.Up(node) {
		a.stage.Crash(node, disk.Lose)
		a.restart(node)
	}
}

// disk returns a machine's disk, whose faults are counted from now on.
func (a *Active) disk(node string) *disk.Disk {
	d := a.stage.Disk(node)
	d.OnTouched(func(kind string) { a.touched(node, kind) })
	return d
}

// touched counts a write that a disk fault affected. It is called on the goroutine that writes,
// before the write crashes the machine.
func (a *Active) touched(node, kind string) {
	if len(a.on(node, kind)) == 0 {
		return // the scenario did this itself
	}
	a.stage.Count(HitCounter(kind))
	a.updateNode(node, func(v *nodeState) {
		switch kind {
		case KindFailWrites:
			v.writeFailed = true
		case KindCrashAtWrite:
			v.crashedByFault, v.crashedAtWrite = true, true
		}
	})
}

// setPace sets a machine's clock to the product of its skews.
func (a *Active) setPace(node string) {
	pace := 1.0
	for _, f := range a.on(node, KindSkew) {
		pace *= f.Pace
	}
	a.stage.SetPace(node, pace)
}

// setDiskSpeed makes a machine's disk as slow as the latest fault says.
func (a *Active) setDiskSpeed(node string) {
	var latest Fault
	for _, f := range a.on(node, KindSlowDisk) {
		latest = *f
	}
	a.disk(node).SetLatency(latest.Latency)
	a.disk(node).SetRate(latest.Rate)
}

func (a *Active) setHung(_ *Fault, node string) {
	a.disk(node).Hang(len(a.on(node, KindHangDisk)) > 0)
}

func (a *Active) hitIfUp(f *Fault, node string) {
	if a.stage.Up(node) {
		a.hit(f, node)
	}
}

// hit counts a hit on a machine. A simulated world does so only if the code could notice it.
func (a *Active) hit(f *Fault, node string) {
	if world, ok := a.stage.(interface{ Hit(kind, node string) }); ok {
		world.Hit(f.Kind, node)
	} else {
		a.stage.Count(HitCounter(f.Kind))
	}
}
