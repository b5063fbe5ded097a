package sim

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"6.824/labrpc/labtest/disk"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/internal/checks"
)

// This file starts the aimed faults and the file of faults that a user has added, and names the
// user's faults that never happened.

// leaderCrashes is the setting crash=leader. Its period, which [fault.AddedHelp] states, leaves
// time for an election and for some work under the new leader.
var leaderCrashes = fault.Aim{
	Name:  fault.CrashLeaderSetting,
	Fault: fault.Fault{Kind: fault.KindCrash, For: 1500 * time.Millisecond, Mode: disk.Lose},
	Whom:  fault.RoleLeader,
	Every: 3 * time.Second,
}

// startAddedAims starts the aimed faults of [Config.Added].
func (w *World) startAddedAims() {
	if w.added.CrashLeader {
		w.startAddedAim(leaderCrashes, "added leader crashes") // Saved cases rely on this name.
	}
	for i, target := range w.added.Aims() {
		w.startAddedAim(target, fmt.Sprintf("added aim %03d", i))
	}
}

// startAddedAim starts one aimed fault of the user, on an actor with the given name.
func (w *World) startAddedAim(target fault.Aim, actor string) {
	added := w.added
	a := &aim{
		Aim:    target,
		actor:  actor,
		isOver: added.ended.Load,
		mayHit: func(machine string) bool { return w.mayGetAddedFault(target.Fault.Kind, machine) },
		inject: func(f fault.Fault) {
			if target.Every == 0 {
				added.outlast(w.Now() + f.For)
			}
			// A replayed plan already contains the strikes. It still searches for victims, because
			// that runs the servers' code, and so is part of the history.
			if w.config.Plan == nil {
				w.scheduleAt(w.Now()+strikeDelay, actor, func() { w.beginAddedFault(f) })
			}
		},
		followsSetup: true,
	}
	added.aims = append(added.aims, a)
	period := target.Every
	w.startAim(a, min(period, added.span, cmp.Or(added.For, period),
		cmp.Or(added.firstWithin, period)))
}

// outlast extends the load, if necessary, until the given time of the run.
func (a *addedFaults) outlast(until time.Duration) {
	a.loadUntil.Store(int64(max(a.loadEnd(), until)))
}

// loadEnd returns the time until which the load must run, as far as that is known.
func (a *addedFaults) loadEnd() time.Duration { return time.Duration(a.loadUntil.Load()) }

// startListedFaults schedules the faults in the file of [Config.Added].
func (w *World) startListedFaults() {
	added := w.added
	if w.config.Plan != nil { // The plan has these faults.
		return
	}
	faults, err := added.Listed()
	if err != nil {
		w.FailCheck(checkValidSchedule, "%v", err)
	}
	for i, f := range faults {
		a := &aim{Aim: fault.Aim{Fault: f, Name: f.String()}, obstacle: checks.MissedTime}
		added.aims = append(added.aims, a)
		w.scheduleAt(f.At, fmt.Sprintf("added file %06d", i), func() { w.beginListedFault(a) })
	}
}

// beginListedFault begins a fault of the user's file, unless the scenario lacks or spares one of
// its machines.
func (w *World) beginListedFault(a *aim) {
	f := a.Fault
	servers := w.serverNames()
	named := slices.Concat(f.Nodes, f.From, f.To, slices.Concat(f.Groups...))
	isSpared := func(machine string) bool {
		return fault.Among(named, machine) && !w.mayGetAddedFault(f.Kind, machine)
	}
	switch {
	case w.added.ended.Load():
	case fault.Schedule{f}.Validate(servers) != nil:
		w.noteObstacle(a, checks.MissedName)
	case slices.ContainsFunc(servers, isSpared):
		w.noteObstacle(a, checks.MissedSpared)
	default:
		a.struck = true
		w.beginAddedFault(f)
	}
}

// mayGetAddedFault reports whether a machine may get an aimed or listed fault of the given kind.
func (w *World) mayGetAddedFault(kind, machine string) bool {
	crashes := kind == fault.KindCrash || kind == fault.KindRestart ||
		kind == fault.KindCrashAtWrite || kind == fault.KindFailWrites
	if w.isSpared(kind, machine) || (crashes && w.isSpared(fault.KindCrash, machine)) {
		return false
	}
	return slices.Contains(w.addedFaultTargets(allKinds), machine)
}

// countMissedFaults counts each fault of the user that never happened, under the reason.
func (w *World) countMissedFaults() {
	if w.config.Plan != nil {
		return
	}
	for _, f := range w.config.Faults {
		if f.At > w.ending.at {
			w.Count(checks.MissedTime + f.String())
		}
	}
	if w.added == nil {
		return
	}
	for _, a := range w.added.aims {
		// These two may have an effect without a hit: a pause on the messages of code without a
		// gate, and a slow disk on a write that outlasts it.
		kind := a.Fault.Kind
		hitsTell := kind != fault.KindPause && kind != fault.KindSlowDisk
		hasNoHits := hitsTell && w.Counter(fault.HitCounter(kind)) == 0
		switch {
		case !a.struck:
			w.Count(a.obstacle + a.Name)
		case hasNoHits && !w.hasSkippedSteps(): // Without persistence, a crash is an isolation.
			w.Count(checks.MissedEffect + a.Name)
		}
	}
}
