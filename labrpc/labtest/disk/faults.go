package disk

import (
	"time"

	"6.824/labrpc"
	"6.824/labrpc/internal/direct"
)

func init() {
	direct.FaultsOfDisk = func(disk any) direct.DiskFaults { return disk.(*Disk).faults() }
}

// faults returns the faults that are set.
func (d *Disk) faults() direct.DiskFaults {
	d.mu.Lock()
	defer d.mu.Unlock()
	faults := direct.DiskFaults{Rate: d.rate, Hangs: d.hung, FailsWrites: d.writesToFail != 0,
		CrashesSoon: d.writesUntilCrash > 0, Replacements: d.replacements}
	if !d.latency.IsZero() { // The assignment allocates, and a traced run asks at every step.
		faults.Latency = d.latency
	}
	return faults
}

// SetLatency delays every Sync and Replace by a virtual duration drawn from latency. The zero Dist
// removes the delay.
func (d *Disk) SetLatency(latency labrpc.Dist) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.latency = latency
}

// SetRate limits the disk's throughput. Every Sync and Replace queues behind the earlier ones, and
// waits until its bytes have been written at the given rate. A rate of 0 removes the limit.
func (d *Disk) SetRate(bytesPerSecond int) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.rate = bytesPerSecond
	d.busyUntil = time.Time{}
}

// A Drag slows a disk down, or makes it hang, without changing the disk's own settings. Of all
// drags and those settings, the longest latency and the lowest rate count.
type Drag struct {
	Latency labrpc.Dist // see [Disk.SetLatency]
	Rate    int         // see [Disk.SetRate]
	Hangs   bool        // see [Disk.Hang]
	Cause   any         // tells this drag from the others, when they are set anew
	Hit     func()      // called for each write that waits because of this drag
}

// SetDrags replaces the drags of the disk.
func (d *Disk) SetDrags(drags ...Drag) {
	d.mu.Lock()
	defer d.mu.Unlock()
	before := d.slowestRate().Rate
	d.drags = drags
	if d.slowestRate().Rate != before {
		d.busyUntil = time.Time{}
	}
}

// slowestRate returns the drag with the lowest rate. That has no Hit if the rate is the disk's
// own. The caller must hold d.mu.
func (d *Disk) slowestRate() Drag {
	slowest := Drag{Rate: d.rate}
	for _, drag := range d.drags {
		if drag.Rate > 0 && (slowest.Rate == 0 || drag.Rate < slowest.Rate) {
			slowest = drag
		}
	}
	return slowest
}

// Repair ends all faults of the disk. A slow write that has begun ends within a second.
func (d *Disk) Repair() {
	d.CrashAtWrite(0, Keep)
	d.FailWrites(0)
	d.Hang(false)
	d.SetLatency(labrpc.Dist{})
	d.SetRate(0)
	d.SetDrags()
	d.mu.Lock()
	defer d.mu.Unlock()
	d.repairs++
}

// sleepUnlessRepaired sleeps for delay, or until it notices a call of Repair.
func (d *Disk) sleepUnlessRepaired(delay time.Duration) {
	repairs := func() int {
		d.mu.Lock()
		defer d.mu.Unlock()
		return d.repairs
	}
	for before := repairs(); delay > 0 && repairs() == before; delay -= time.Second {
		time.Sleep(min(delay, time.Second))
	}
}

// Hang sets whether the disk hangs. After Hang(true), every Sync and Replace blocks until
// Hang(false) is called or the machine crashes.
func (d *Disk) Hang(hung bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.hung = hung
}

// FailWrites makes the next n writes (Append, Sync, Replace) fail with [ErrDisk]. A negative n
// makes all writes fail, and 0 ends the fault. A failed write changes nothing, and data that was
// appended earlier stays unsynced.
func (d *Disk) FailWrites(n int) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.writesToFail = n
}

// CrashAtWrite makes the machine crash during its k-th write (Append, Sync, Replace) from now,
// where 1 is the next write. A k of 0 or less cancels the crash. The interrupted write returns
// [ErrCrashed], and its effect depends on the mode:
//
//   - [Keep]: an Append or Replace takes effect, and survives without a Sync.
//   - [Lose]: the write has no effect.
//   - [Torn], [Zeros]: an Append may be cut off at any byte. A Replace takes effect entirely or
//     not at all.
func (d *Disk) CrashAtWrite(k int, mode CrashMode) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.writesUntilCrash = max(k, 0)
	d.crashMode = mode
}
