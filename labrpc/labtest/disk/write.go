package disk

import (
	"errors"
	"fmt"
	"slices"
	"time"
)

// The errors of a failed write. Test for them with [errors.Is].
var (
	// ErrFenced means that the process has died or the disk was opened again. Nothing was changed.
	ErrFenced = errors.New("the disk belongs to a later incarnation")
	// ErrCrashed means that the machine crashed during the write, which may have taken effect.
	ErrCrashed = errors.New("the machine crashed during this write")
	// ErrDisk means that an injected disk failure rejected the write. Nothing was changed.
	ErrDisk = errors.New("the disk failed the write")
)

// Write describes one write to a disk.
type Write struct {
	Op    string // "append", "sync" or "replace"
	File  string // names of the affected files, separated by spaces; empty for a sync
	Bytes int    // number of bytes written or, for a sync, made durable
	Sum   uint64 // hash of the written data; 0 for a sync
	Err   error  // nil, [ErrDisk] or [ErrCrashed]
}

// The values of [Write.Op].
const (
	opAppend  = "append"
	opSync    = "sync"
	opReplace = "replace"
)

// The kinds of faults that are reported to [Events.Touched].
const (
	faultSlowDisk     = "slowdisk"
	faultHangDisk     = "hangdisk"
	faultFailWrites   = "failwrites"
	faultCrashAtWrite = "crashatwrite"
)

// maxInstantFailures is the number of consecutive writes that may fail without taking any time.
// Later failures sleep. Otherwise a caller that retries in a tight loop would stop virtual time,
// and the fault would never end.
const maxInstantFailures = 1000

// write performs the write w, subject to the disk's faults. flushBytes is the number of bytes that
// w makes durable. If w takes effect, apply is called with the disk's mutex held. The mutex is
// never held during a sleep.
func (v *Volume) write(w Write, flushBytes int, apply func(*Write)) error {
	var delay time.Duration
	if w.Op != opAppend { // Appends are only buffered, so they never wait.
		v.waitWhileHung()
		var hit func()
		if delay, hit = v.scheduleFlush(flushBytes); hit != nil {
			hit()
		}
	}
	wasDelayed := delay > 0
	if wasDelayed {
		v.disk.sleepUnlessRepaired(delay)
	}

	if err := v.finishWrite(w, wasDelayed, apply); err != nil {
		failures := v.consecutiveFailures.Add(1)
		if failures > maxInstantFailures {
			time.Sleep(time.Millisecond)
		}
		return fmt.Errorf("disk: %s %s: %w", w.Op, w.File, err)
	}
	v.consecutiveFailures.Store(0)
	return nil
}

// waitWhileHung blocks until the disk no longer hangs or v is fenced off, that is, invalidated by
// a crash or by a newer volume. Each write polls at a slightly different interval, so that no two
// writes resume at the same virtual instant.
func (v *Volume) waitWhileHung() {
	const baseInterval, maxJitter = 10 * time.Millisecond, time.Millisecond
	if !v.isHung() {
		return
	}

	d := v.disk
	d.mu.Lock()
	d.hungWrites++
	jitter := time.Duration(d.randFor("hang", d.hungWrites).IntN(int(maxJitter)))
	events := d.events
	d.mu.Unlock()

	events.reportFault(faultHangDisk)
	for counted := map[any]bool{}; v.isHung(); time.Sleep(baseInterval + jitter) {
		d.mu.Lock()
		drags := d.drags
		d.mu.Unlock()
		for _, drag := range drags {
			if drag.Hangs && !counted[drag.Cause] {
				counted[drag.Cause] = true
				drag.Hit()
			}
		}
	}
}

// isHung reports whether the disk hangs and v is still its current volume.
func (v *Volume) isHung() bool {
	v.disk.mu.Lock()
	defer v.disk.mu.Unlock()
	hangs := v.disk.hung || slices.ContainsFunc(v.disk.drags, func(d Drag) bool { return d.Hangs })
	return hangs && v.epoch == v.disk.epoch
}

// scheduleFlush returns how long a write of size bytes takes. That time consists of the disk's
// latency and, if its throughput is limited, the time to transfer this write and all earlier ones.
// The transfer time is reserved, so that later writes queue behind this one. hit, if not nil, is
// that of the drag which has caused the wait.
func (v *Volume) scheduleFlush(size int) (delay time.Duration, hit func()) {
	d := v.disk
	d.mu.Lock()
	defer d.mu.Unlock()
	hasLatency := func(drag Drag) bool { return !drag.Latency.IsZero() }
	narrowest := d.slowestRate()
	isInstant := d.latency.IsZero() && narrowest.Rate == 0 &&
		!slices.ContainsFunc(d.drags, hasLatency)
	if isInstant || v.epoch != d.epoch {
		return 0, nil
	}

	d.slowWrites++
	r := d.randFor("latency", d.slowWrites)
	u1, u2 := r.Float64(), r.Float64()
	delay = d.latency.Sample(u1, u2)
	for _, drag := range d.drags {
		if latency := drag.Latency.Sample(u1, u2); latency > delay {
			delay, hit = latency, drag.Hit
		}
	}
	if narrowest.Rate > 0 {
		now := time.Now()
		if d.busyUntil.Before(now) {
			d.busyUntil = now
		}
		seconds := float64(size) / float64(narrowest.Rate)
		d.busyUntil = d.busyUntil.Add(time.Duration(seconds * float64(time.Second)))
		delay += d.busyUntil.Sub(now)
		if hit == nil {
			hit = narrowest.Hit
		}
	}

	// Without jitter, a constant latency would often end at the same instant as another event.
	jitter := time.Duration(r.IntN(int(time.Microsecond)))
	return delay + jitter, hit
}

// finishWrite decides whether w succeeds, applies it, and calls the disk's callbacks. It runs
// after any delay, so a fault that ended while w was waiting does not affect w. wasDelayed says
// whether a slow disk made w wait.
func (v *Volume) finishWrite(w Write, wasDelayed bool, apply func(*Write)) error {
	d := v.disk
	d.mu.Lock()
	if v.epoch != d.epoch {
		d.mu.Unlock()
		return ErrFenced
	}
	crashMode, err := d.consumeFault()
	w.Err = err
	isCrash := crashMode != ""
	if err == nil || (isCrash && d.appliesBeforeCrash(w.Op, crashMode)) {
		apply(&w)
	}
	events := d.events
	d.mu.Unlock()

	if wasDelayed {
		events.reportFault(faultSlowDisk)
	}
	switch err {
	case ErrDisk:
		events.reportFault(faultFailWrites)
	case ErrCrashed:
		events.reportFault(faultCrashAtWrite)
	}
	events.Wrote(w)
	if isCrash {
		events.Crashed(crashMode)
	}
	return err
}

// consumeFault counts one write against the scheduled faults, and returns the write's error: nil,
// ErrDisk or ErrCrashed. The mode is set only with ErrCrashed. The caller must hold d.mu.
func (d *Disk) consumeFault() (CrashMode, error) {
	if d.writesUntilCrash > 0 {
		d.writesUntilCrash--
		if d.writesUntilCrash == 0 {
			return d.crashMode, ErrCrashed
		}
	}
	if d.writesToFail == 0 {
		return "", nil
	}
	if d.writesToFail > 0 {
		d.writesToFail--
	}
	return "", ErrDisk
}

// appliesBeforeCrash reports whether a write takes effect although a crash interrupts it. The
// caller must hold d.mu.
func (d *Disk) appliesBeforeCrash(op string, mode CrashMode) bool {
	switch {
	case op == opAppend:
		return true // Disk.Crash then decides how much of the data survives.
	case op == opSync, mode == Lose:
		return false
	case mode == Keep:
		return true
	default:
		// A replacement is atomic. In the modes Torn and Zeros, it happens half of the time.
		return d.randFor("replace", d.crashes).IntN(2) == 0
	}
}

// reportFault notifies the callback e.Touched, if any, that a fault affected a write.
func (e Events) reportFault(kind string) {
	if e.Touched != nil {
		e.Touched(kind)
	}
}
