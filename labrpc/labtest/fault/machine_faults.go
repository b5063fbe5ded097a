package fault

import "time"

// machineKinds defines the faults that crash or pause machines, or skew their clocks.
var machineKinds = map[string]*kind{
	KindCrash: {
		doc:    "these nodes crash, and start again at the end",
		fields: []fieldUse{required(fieldNodes), optional(fieldMode)},
		begin:  (*Active).crash,
		end:    func(a *Active, _ *Fault, node string) { a.restartUnlessKeptDown(node) },
	},
	KindRestart: {
		doc:     "these nodes crash, if they are up, and start at once, whatever keeps them down",
		fields:  []fieldUse{required(fieldNodes), optional(fieldMode)},
		instant: true,
		begin: func(a *Active, f *Fault, node string) {
			a.crash(f, node)
			a.restart(node)
		},
	},
	KindPause: {
		doc:    "these nodes stand still, as in a long garbage collection, and go on at the end",
		fields: []fieldUse{required(fieldNodes)},
		begin: func(a *Active, f *Fault, node string) {
			a.countHitIfUp(f, node)
			a.stage.Pause(node)
		},
		end: func(a *Active, _ *Fault, node string) {
			if !a.hasFault(node, KindPause) {
				a.stage.Resume(node)
			}
		},
	},
	KindSkew: {
		doc:    "these nodes' clocks advance by pace seconds per second",
		fields: []fieldUse{required(fieldNodes), required(fieldPace)},
		begin: func(a *Active, f *Fault, node string) {
			a.countHitIfUp(f, node)
			a.setPace(node)
		},
		end: func(a *Active, _ *Fault, node string) { a.setPace(node) },
	},
}

// nodeState records the effects of faults on a machine since its last restart by a fault.
type nodeState struct {
	restartedAt    time.Duration // time of the last restart, which may still be pending
	crashedByFault bool          // the machine must restart once no fault keeps it down
	crashedAtWrite bool          // a crashatwrite fault has been triggered
	writeFailed    bool          // a failwrites fault has made a write fail
}

// neverRestarted is the initial value of nodeState.restartedAt.
const neverRestarted = -1

// updateNode calls update with the state of a machine, while holding a.mu.
func (a *Active) updateNode(node string, update func(*nodeState)) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.nodes[node] == nil {
		a.nodes[node] = &nodeState{restartedAt: neverRestarted}
	}
	update(a.nodes[node])
}

// KeepsDown reports whether a fault added by the user keeps a machine down. If so, KeepsDown also
// arranges for the machine to start when that fault ends, regardless of what caused the crash.
func (a *Active) KeepsDown(node string) bool {
	hasCrash := a.hasAddedFault(node, KindCrash)
	hasCrashAtWrite := a.hasAddedFault(node, KindCrashAtWrite)
	var keptDown bool
	a.updateNode(node, func(state *nodeState) {
		keptDown = hasCrash || (hasCrashAtWrite && state.crashedAtWrite)
		if keptDown {
			state.crashedByFault = true
		}
	})
	if keptDown {
		a.prolongCrash(node)
	}
	return keptDown
}

// KeepsPaused reports whether a fault added by the user keeps a machine paused.
func (a *Active) KeepsPaused(node string) bool { return a.hasAddedFault(node, KindPause) }

// crash crashes a machine that is up or about to start. If the scenario itself has crashed the
// machine already, the end of the fault does not restart it.
func (a *Active) crash(f *Fault, node string) {
	isUp := a.stage.Up(node)
	now := a.stage.Now()
	a.updateNode(node, func(state *nodeState) {
		isAboutToStart := state.restartedAt == now
		isUp = isUp || isAboutToStart
		if isUp {
			state.crashedByFault = true
		}
	})
	if isUp {
		a.stage.Hit(f, node)
		a.stage.Crash(node, f.crashMode())
	}
}

// restartUnlessKeptDown restarts a machine that was crashed by a fault, unless another active
// fault keeps it down.
func (a *Active) restartUnlessKeptDown(node string) {
	hasCrash := a.hasFault(node, KindCrash)
	hasCrashAtWrite := a.hasFault(node, KindCrashAtWrite)
	var isDown, keptDown bool
	a.updateNode(node, func(state *nodeState) {
		isDown = state.crashedByFault
		keptDown = hasCrash || (hasCrashAtWrite && state.crashedAtWrite)
	})
	if isDown && keptDown {
		a.prolongCrash(node)
	} else if isDown {
		a.restart(node)
	}
}

// prolongCrash credits the crashes because of which a machine does not start.
func (a *Active) prolongCrash(node string) {
	for _, f := range a.faultsOn(node, KindCrash) {
		a.stage.Prolong(f)
	}
}

// restart starts a machine, and pauses it at once if a pause fault is active.
func (a *Active) restart(node string) {
	now := a.stage.Now()
	isUp := a.stage.Up(node) // the scenario has started it, and a write may have failed since
	a.updateNode(node, func(state *nodeState) {
		*state = nodeState{restartedAt: now, writeFailed: isUp && state.writeFailed}
	})
	a.stage.Restart(node)
	for _, f := range append(a.faultsOn(node, KindPause), a.faultsOn(node, KindSkew)...) {
		a.stage.Prolong(f)
	}
	if a.hasFault(node, KindPause) {
		a.stage.Pause(node)
	}
}

// setPace sets the speed of a machine's clock to the product of its active skews.
func (a *Active) setPace(node string) {
	pace := 1.0
	for _, f := range a.faultsOn(node, KindSkew) {
		pace *= f.Pace
	}
	a.stage.SetPace(node, pace)
}
