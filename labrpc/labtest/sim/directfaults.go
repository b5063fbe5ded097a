package sim

import (
	"slices"
	"sync"
	"time"

	"6.824/labrpc"
	"6.824/labrpc/internal/direct"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/internal/wording"
	"6.824/labrpc/labtest/trace"
)

// directFaults is the part of a [World] that shows what a scenario does to [World.Net] and
// [Machine.Disk]. It implements [direct.Watcher], and adds only events that are for display.
//
// Partitions and the course's modes have an exact equivalent among the kinds of faults, so they
// are also logged for replays, with [World.NoteFault]. The others appear only in the trace.
type directFaults struct {
	w *World

	mu    sync.Mutex
	shown []shownFault // the faults that have begun and not ended
}

// A shownFault is a fault in the trace, with the link, hook or disk that has it.
type shownFault struct {
	fault.Fault
	source any
}

// Partitioned notes a partition, unless the scenario has noted it as isolated nodes.
func (d *directFaults) Partitioned(groups [][]string) {
	partition := fault.Fault{Kind: fault.KindPartition, Groups: groups}
	noted := d.w.notedFaults()
	isSame := func(f fault.Fault) bool { return slices.EqualFunc(f.Groups, groups, slices.Equal) }
	if len(groups) > 1 && slices.ContainsFunc(noted, isSame) {
		return
	}
	d.w.NoteFault(false, partition) // the previous one
	isIsolated := func(group []string) bool {
		return len(group) == 1 && hasFault(noted, fault.KindIsolate, group[0])
	}
	if len(groups) > 1 && !slices.ContainsFunc(groups, isIsolated) {
		d.w.NoteFault(true, partition)
	}
}

// ModesSet notes the modes that no injected fault accounts for. If the scenario has turned off a
// mode that the user has added, ModesSet turns it on again.
func (d *directFaults) ModesSet(unreliable, longReordering bool) {
	added := slices.DeleteFunc(d.w.faults.active.List(),
		func(f fault.Fault) bool { return !f.Added })
	if !unreliable && hasFault(added, fault.KindUnreliable, "") {
		defer d.w.net.Reliable(false)
	}
	if !longReordering && hasFault(added, fault.KindLongReordering, "") {
		defer d.w.net.LongReordering(true)
	}
	note := func(isOn bool, kind string) {
		if !hasFault(d.w.faults.active.List(), kind, "") {
			d.w.NoteFault(isOn, fault.Fault{Kind: kind})
		}
	}
	note(unreliable, fault.KindUnreliable)
	note(longReordering, fault.KindLongReordering)
}

// LinkSet shows conditions that the scenario has set, if they are worse than healthy ones.
func (d *directFaults) LinkSet(from, to string, conditions any) {
	if !d.w.Traced() {
		return
	}
	l, c := link{from, to}, conditions.(labrpc.Conditions)
	if !isSlower(c.Delay, d.w.cluster.links.healthy.Delay) {
		c.Delay = labrpc.Dist{}
	}
	f := fault.Fault{Kind: fault.KindLink, From: []string{from}, To: []string{to}, Link: &c}
	if c.Cut {
		f.Kind, f.Link = fault.KindCut, nil
	}
	d.end(l)
	if c != (labrpc.Conditions{}) {
		d.begin(l, f)
	}
}

// isSlower reports whether the long delays of a exceed those of b.
func isSlower(a, b labrpc.Dist) bool {
	const percentile = 0.99
	longDelay := func(d labrpc.Dist) time.Duration { // The first number selects a mode.
		return max(d.Sample(0, percentile), d.Sample(percentile, percentile))
	}
	return longDelay(a) > longDelay(b)
}

// EndSwitched shows a disabled end as a cut link. The course's own testers switch a dozen ends to
// disconnect one server, which would flood a learner's report.
func (d *directFaults) EndSwitched(from, to string, enabled bool) {
	if !d.w.config.Learners {
		d.LinkSet(from, to, labrpc.Conditions{Cut: !enabled})
	}
}

// Judged shows a hook from the first message that it affects, since many hooks only look.
func (d *directFaults) Judged(hook any, method string, verdict any) {
	kind := wording.HookDuplicates
	if v := verdict.(labrpc.Verdict); v.Drop {
		kind = wording.HookDrops
	} else if v.Delay > 0 {
		kind = wording.HookDelays
	}
	d.begin(hook, fault.Fault{Kind: kind, Site: method})
}

// Unhooked ends the faults of a hook.
func (d *directFaults) Unhooked(hook any) { d.end(hook) }

// checkDisks shows what has happened to the disks since the last step, unless an injected or noted
// fault accounts for it. A disk's faults can end by themselves, so they are polled.
func (d *directFaults) checkDisks() {
	for _, m := range d.w.Machines() {
		was, now := m.diskFaults, direct.FaultsOfDisk(m.disk)
		if was.CrashesSoon && !m.Up() { // Like an injected one, this fault ends with the restart.
			now.CrashesSoon = true
		}
		if now == was {
			continue
		}
		m.diskFaults = now
		if now.Replacements != was.Replacements {
			d.w.Annotate(m.name, "has its files replaced or erased by the scenario")
		}
		known := append(d.w.faults.active.List(), d.w.notedFaults()...)
		d.end(m)
		for _, f := range describeDiskFaults(now) {
			if !hasFault(known, f.Kind, m.name) {
				f.Nodes = []string{m.name}
				d.begin(m, f)
			}
		}
	}
}

// describeDiskFaults converts the settings of a disk to faults, which lack their Nodes.
func describeDiskFaults(set direct.DiskFaults) []fault.Fault {
	var faults []fault.Fault
	addIf := func(applies bool, f fault.Fault) {
		if applies {
			faults = append(faults, f)
		}
	}
	latency, _ := set.Latency.(labrpc.Dist)
	addIf(!latency.IsZero() || set.Rate > 0,
		fault.Fault{Kind: fault.KindSlowDisk, Latency: latency, Rate: set.Rate})
	addIf(set.Hangs, fault.Fault{Kind: fault.KindHangDisk})
	addIf(set.FailsWrites, fault.Fault{Kind: fault.KindFailWrites})
	addIf(set.CrashesSoon, fault.Fault{Kind: fault.KindCrashAtWrite})
	return faults
}

// hasFault reports whether one of faults has the given kind and, unless node is "", affects node.
func hasFault(faults []fault.Fault, kind, node string) bool {
	return slices.ContainsFunc(faults, func(f fault.Fault) bool {
		return f.Kind == kind && (node == "" || fault.Among(f.Nodes, node))
	})
}

// begin adds f to the trace, unless source has such a fault already.
func (d *directFaults) begin(source any, f fault.Fault) {
	if !d.w.Traced() {
		return
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	isSame := func(s shownFault) bool {
		return s.source == source && s.Kind == f.Kind && s.Site == f.Site
	}
	if !slices.ContainsFunc(d.shown, isSame) {
		d.shown = append(d.shown, shownFault{Fault: f, source: source})
		d.w.traceOwnFault(trace.FaultBegan, f)
	}
}

// end ends the faults of source in the trace.
func (d *directFaults) end(source any) {
	d.mu.Lock()
	defer d.mu.Unlock()
	isOfSource := func(s shownFault) bool { return s.source == source }
	for _, s := range d.shown {
		if isOfSource(s) {
			d.w.traceOwnFault(trace.FaultEnded, s.Fault)
		}
	}
	d.shown = slices.DeleteFunc(d.shown, isOfSource)
}
