package sim

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"6.824/labrpc/labtest/disk"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/internal/checks"
)

// This file starts the aimed faults and the file of faults that a user has added.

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
	added, s := w.added, w.addSetting(target.Name)
	a := &aim{
		Aim:     target,
		setting: s,
		actor:   actor,
		isOver:  added.ended.Load,
		mayHit:  func(machine string) bool { return w.mayGetAddedFault(&target.Fault, machine) },
		inject: func(f fault.Fault, victims []string) {
			// A pattern also stands for the machines that come later.
			isPattern := strings.HasSuffix(target.Whom, "*") && len(target.Whoms()) == 1
			isPattern = isPattern && f.Nodes != nil
			if isPattern && f.AffectsMessages() && !w.sparesSome() {
				f.Nodes, victims = []string{target.Whom}, []string{target.Whom}
			}
			if target.Every == 0 {
				added.outlast(w.Now() + f.For)
			}
			// A replayed plan already contains the strikes. It still searches for victims, because
			// that runs the servers' code, and so is part of the history.
			if w.config.Plan == nil {
				w.scheduleAt(w.Now()+strikeDelay, actor,
					func() { w.beginAddedFault(s, f, victims) })
			}
		},
		followsSetup: true,
	}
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
	if added.fileErr != nil {
		w.FailCheck(checkValidSchedule, "%v", added.fileErr)
	}
	for i, f := range added.listed {
		if f.Method != "" {
			w.watchRequests()
		}
		s := w.addSetting(f.String())
		w.scheduleAt(f.At, fmt.Sprintf("added file %06d", i), func() { w.beginListedFault(s, f) })
	}
}

// beginListedFault begins a fault of the user's file, unless the scenario lacks or spares one of
// its machines.
func (w *World) beginListedFault(s *setting, f fault.Fault) {
	servers := w.serverNames()
	isSpared := func(machine string) bool {
		return fault.Among(f.Names(), machine) && !w.mayGetAddedFault(&f, machine)
	}
	switch {
	case w.added.ended.Load():
	case fault.Schedule{f}.Validate(servers) != nil:
		w.noteObstacle(s, checks.MissedName)
	case slices.ContainsFunc(servers, isSpared):
		w.noteObstacle(s, checks.MissedSpared)
	default:
		w.beginAddedFault(s, f, victimsOf(f))
	}
}

// mayCrash reports whether a machine must restart from its disk after a fault of the given kind.
func mayCrash(kind string) bool {
	return kind == fault.KindCrash || kind == fault.KindRestart ||
		kind == fault.KindCrashAtWrite || kind == fault.KindFailWrites
}

// mayGetAddedFault reports whether a machine or a client may get an aimed or listed fault.
func (w *World) mayGetAddedFault(f *fault.Fault, name string) bool {
	switch {
	case w.isSpared(f.Kind, name), mayCrash(f.Kind) && w.isSpared(fault.KindCrash, name):
		return false
	case fault.IsClient(name):
		return f.AffectsMessages() || w.Machine(name) != nil
	}
	return slices.Contains(w.addedFaultTargets(allKinds), name)
}
