package fault

import (
	"errors"
	"fmt"

	"6.824/labrpc/labtest/disk"
)

// diskKinds defines the faults that delay, fail or interrupt a running machine's writes.
var diskKinds = map[string]*kind{
	KindSlowDisk: {
		doc:    "these nodes' disks are slow to make writes durable",
		fields: []fieldUse{required(fieldNodes), optional(fieldLatency), optional(fieldRate)},
		check: func(f *Fault) error {
			if f.Rate < 0 || (f.Rate == 0 && f.Latency.IsZero()) {
				return errors.New("a slow disk has a latency, or a rate above 0")
			}
			return nil
		},
		begin: (*Active).updateDrags,
		end:   (*Active).updateDrags,
	},
	KindHangDisk: {
		doc:    "these nodes' disks make nothing durable until the end, and report no error",
		fields: []fieldUse{required(fieldNodes)},
		begin:  (*Active).updateDrags,
		end:    (*Active).updateDrags,
	},
	KindFailWrites: {
		doc: "these nodes' next n writes fail (-1: all); at the end the disk works " +
			"again, and a node whose write failed restarts without its unsynced writes",
		fields: []fieldUse{required(fieldNodes), required(fieldN)},
		check: func(f *Fault) error {
			if f.N < -1 {
				return fmt.Errorf("n is how many writes fail, or -1 for all, not %d", f.N)
			}
			return nil
		},
		begin: func(a *Active, f *Fault, node string) { a.watchedDisk(node).FailWrites(f.N) },
		end:   (*Active).repairDisk,
	},
	KindCrashAtWrite: {
		doc: "these nodes crash in the middle of their n-th write from now, " +
			"and start again at the end",
		fields: []fieldUse{required(fieldNodes), optional(fieldN), optional(fieldMode)},
		check: func(f *Fault) error {
			if f.N < 0 {
				return fmt.Errorf("n is the number of a write from now, from 1, not %d", f.N)
			}
			return nil
		},
		begin: func(a *Active, f *Fault, node string) {
			a.watchedDisk(node).CrashAtWrite(max(f.N, 1), f.crashMode())
		},
		end: func(a *Active, _ *Fault, node string) {
			if !a.hasFault(node, KindCrashAtWrite) {
				a.watchedDisk(node).CrashAtWrite(0, disk.Keep) // Cancel a pending crash.
			}
			a.restartUnlessKeptDown(node)
		},
	},
}

// updateDrags gives a machine's disk the active faults that make it slow, or make it hang.
func (a *Active) updateDrags(_ *Fault, node string) {
	var drags []disk.Drag
	for _, f := range append(a.faultsOn(node, KindSlowDisk), a.faultsOn(node, KindHangDisk)...) {
		drag := disk.Drag{Hangs: f.Kind == KindHangDisk, Cause: f,
			Hit: func() { a.stage.Hit(f, node) }}
		if f.Kind == KindSlowDisk {
			drag.Latency, drag.Rate = f.Latency, f.Rate
		}
		drags = append(drags, drag)
	}
	a.stage.Disk(node).SetDrags(drags...)
}

// repairDisk lets a machine's writes succeed again, unless another failwrites fault is active.
// After a failed write the process has stopped or can't be trusted, so repairDisk also restarts
// the machine, as an operator would.
func (a *Active) repairDisk(_ *Fault, node string) {
	if a.hasFault(node, KindFailWrites) {
		return
	}
	a.watchedDisk(node).FailWrites(0) // Let no further writes fail.

	var writeFailed bool
	a.updateNode(node, func(state *nodeState) {
		writeFailed = state.writeFailed
		state.writeFailed = false
	})
	if writeFailed && a.stage.Up(node) {
		a.stage.Crash(node, disk.Lose)
		a.restart(node)
	}
}

// watchedDisk returns a machine's disk. It also installs recordDiskHit as the disk's callback for
// writes that a fault affects.
func (a *Active) watchedDisk(node string) *disk.Disk {
	d := a.stage.Disk(node)
	d.OnTouched(func(kind string) { a.recordDiskHit(node, kind) })
	return d
}

// recordDiskHit records that a disk fault of the given kind affected a write. It runs on the
// writing goroutine, before any crash that the fault causes.
func (a *Active) recordDiskHit(node, kind string) {
	faults := a.faultsOn(node, kind)
	if len(faults) == 0 || kind == KindSlowDisk || kind == KindHangDisk {
		return // The scenario has used the disk's own methods, or a drag has counted the hit.
	}
	a.stage.Hit(faults[len(faults)-1], node) // The last one has set the disk's count of writes.
	a.updateNode(node, func(state *nodeState) {
		switch kind {
		case KindFailWrites:
			state.writeFailed = true
		case KindCrashAtWrite:
			state.crashedByFault = true
			state.crashedAtWrite = true
		}
	})
}
