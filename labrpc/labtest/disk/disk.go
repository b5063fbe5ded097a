// Package disk, for suites, simulates a machine's disk: named files whose contents surely survive
// a crash only once synced. Writes can be slow, hang, fail, or be cut short by a crash.
//
// The [Disk] itself outlives crashes. What a process holds of it is a [Volume], which is fenced
// off when the process dies.
package disk

import (
	"errors"
	"fmt"
	"hash/fnv"
	"math/rand/v2"
	"sync"
	"time"

	"6.824/labrpc"
)

// CrashMode says what a crash does to writes that were not synced.
type CrashMode string

// The crash modes.
const (
	Keep CrashMode = "keep" // they survive: the process died, the machine did not
	Lose CrashMode = "lose" // they are lost: the power failed
	Torn CrashMode = "torn" // a prefix of each file survives, which may end within a write
	// Zeros is Torn, but each file keeps its size: what did not survive reads as zeros.
	Zeros CrashMode = "zeros"
)

// Why a write failed, for errors.Is.
var (
	// ErrFenced: the process has died or the disk was opened again; nothing was changed.
	ErrFenced = errors.New("the disk belongs to a later incarnation")
	// ErrCrashed: the machine crashed during the write, which may or may not have taken effect.
	ErrCrashed = errors.New("the machine crashed during this write")
	// ErrDisk: the disk failed the write; nothing was changed.
	ErrDisk = errors.New("the disk failed the write")
)

// Disk is a handle on a machine's disk. Its methods may be called from any goroutine.
type Disk struct {
	*drive
	holder Holder // nil for a scenario's handle
}

// A Holder is a process. When it has died, its handle opens only volumes that are fenced off.
type Holder interface{ Alive() bool }

// A drive is what all handles on a disk share.
//
// Each of its random choices is keyed by (disk, purpose, sequence number), so that one operation
// more or less does not change the fate of the others.
type drive struct {
	key    uint64
	events Events

	mu       sync.Mutex
	files    map[string]*file
	attached Attachment
	epoch    int // goes up with every Open and crash: volumes of earlier epochs are fenced off
	latency  labrpc.Dist
	rate     int       // bytes per second; 0: any number
	busy     time.Time // until then, it writes what it was given at that rate
	hung     bool
	hangs    uint64 // writes that hung
	slow     uint64 // writes that took time
	failing  int    // writes that will fail; negative: all
	crashIn  int    // the machine crashes during the write that brings it to 0; 0: during none
	crashHow CrashMode
	crashes  uint64
}

// Events are the callbacks of a disk. They are called on the goroutine that writes.
type Events struct {
	// Wrote is called when a write takes effect or fails, unless its volume is fenced off.
	Wrote func(Write)
	// Crashed is called in the middle of a write that [Disk.CrashAtWrite] has chosen. It must call
	// [Disk.Crash].
	Crashed func(CrashMode)
	// Touched is called when a fault affects a write: "slowdisk", "hangdisk", "failwrites" or
	// "crashatwrite". It may be nil.
	Touched func(kind string)
}

// Write describes one write.
type Write struct {
	Op    string // "append", "sync" or "replace"
	File  string // of an append; of a replace all of them, separated by spaces
	Bytes int    // given to an append or a replace; made durable by a sync
	Sum   uint64 // hash of the contents; 0 for a sync
	Err   error  // nil, [ErrDisk] or [ErrCrashed]
}

// New returns an empty disk whose faults draw from r.
func New(r *rand.Rand, events Events) *Disk {
	d := &Disk{drive: &drive{key: r.Uint64(), events: events, files: map[string]*file{}}}
	if events.Crashed == nil {
		d.events.Crashed = d.Crash
	}
	return d
}

// HeldBy returns a handle on the disk that dies with its holder.
func (d *Disk) HeldBy(h Holder) *Disk { return &Disk{d.drive, h} }

// fenced is an epoch that no disk is ever in.
const fenced = -1

// dice returns the random numbers for one decision.
func (d *Disk) dice(purpose string, n uint64) *rand.Rand {
	h := fnv.New64a()
	h.Write([]byte(purpose))
	return rand.New(rand.NewPCG(d.key^h.Sum64(), n))
}

// Open returns a volume on the disk and fences off the one before.
func (d *Disk) Open() *Volume {
	d.mu.Lock()
	defer d.mu.Unlock()
	// A crash after this look waits for d.mu, and then fences the volume off.
	if d.holder != nil && !d.holder.Alive() {
		return &Volume{disk: d, epoch: fenced}
	}
	d.epoch++
	return &Volume{disk: d, epoch: d.epoch}
}

// SetLatency makes every Sync and Replace take that much virtual time before it takes effect. The
// zero Dist makes them instant again.
func (d *Disk) SetLatency(latency labrpc.Dist) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.latency = latency
}

// SetRate makes every Sync and Replace wait until the disk has written its bytes, and those of the
// writes before it, at that many per second. 0 means that bytes take no time.
func (d *Disk) SetRate(bytesPerSecond int) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.rate = bytesPerSecond
	d.busy = time.Time{}
}

// Hang makes every Sync and Replace wait until Hang(false) is called or the machine crashes.
func (d *Disk) Hang(yes bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.hung = yes
}

// FailWrites makes the next n writes (Append, Sync, Replace) fail with ErrDisk: all if n is
// negative, none if it is 0. A write that fails changes nothing, and what was appended before
// stays unsynced.
func (d *Disk) FailWrites(n int) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.failing = n
}

// CrashAtWrite makes the machine crash in the middle of its k-th write (Append, Sync, Replace)
// from now, 1 being the next; k ≤ 0 cancels that. The write returns ErrCrashed. Its effect depends
// on the mode. Keep: an Append or Replace has happened, and no Sync was needed. Lose: it has not
// happened. Torn, Zeros: an Append may be cut off anywhere; a Replace has happened or not.
func (d *Disk) CrashAtWrite(k int, mode CrashMode) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.crashIn = max(k, 0)
	d.crashHow = mode
}

// OnTouched replaces [Events.Touched].
func (d *Disk) OnTouched(f func(kind string)) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.events.Touched = f
}

// Crash fences off the present volume and decides which unsynced writes survive.
func (d *Disk) Crash(mode CrashMode) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.attached != nil {
		d.attached.Crash()
	}
	d.epoch++
	d.crashes++
	d.crashIn = 0
	d.busy = time.Time{}
	for name, f := range d.files { // each file has dice of its own, so the order does not matter
		switch mode {
		case Lose:
			f.cut(f.durable)
		case Torn:
			f.cut(f.tear(d.dice("tear "+name, d.crashes)))
		case Zeros:
			size := f.size
			r := d.dice("tear "+name, d.crashes)
			f.cut([]int{f.durable, f.tear(r)}[r.IntN(2)])
			f.append(make([]byte, size-f.size))
		}
		if f.size == 0 && !f.created {
			delete(d.files, name)
			continue
		}
		f.sync(f.size)
	}
}

// Clear removes all files, to free their memory.
func (d *Disk) Clear() {
	d.mu.Lock()
	defer d.mu.Unlock()
	clear(d.files)
	d.attached = nil
}

// write does one write under the disk's faults. w describes it, and do applies its effect with
// d.mu held. No mutex is held while time passes. unsynced is how many bytes it makes durable, -1
// for an append.
func (v *Volume) write(w Write, unsynced int, do func(w *Write)) error {
	err := v.try(w, unsynced, do)
	if err == nil {
		v.failures.Store(0)
	} else if v.failures.Add(1) > failuresAtOnce {
		time.Sleep(time.Millisecond)
	}
	return err
}

// failuresAtOnce is how many writes may fail in a row without taking time. A caller that retries
// without a pause until it succeeds would stop virtual time, and the disk could never recover.
const failuresAtOnce = 1000

func (v *Volume) try(w Write, unsynced int, do func(w *Write)) error {
	d := v.disk
	wait := time.Duration(0)
	if unsynced >= 0 {
		v.waitWhileHung()
		wait = v.delay(unsynced)
	}
	if wait > 0 {
		time.Sleep(wait)
	}
	d.mu.Lock()
	if v.epoch != d.epoch {
		d.mu.Unlock()
		return fmt.Errorf("disk: %s %s: %w", w.Op, w.File, ErrFenced)
	}
	// Only now: a fault that ended while a slow write waited does not affect it.
	fate := d.judge()
	fate.slow = wait > 0
	w.Err = fate.err
	if fate.happens(w.Op, d) {
		do(&w)
	}
	events := d.events
	d.mu.Unlock()

	if events.Touched != nil {
		for _, kind := range fate.kinds() {
			events.Touched(kind)
		}
	}
	events.Wrote(w)
	if fate.crash != "" {
		events.Crashed(fate.crash)
	}
	if w.Err != nil {
		return fmt.Errorf("disk: %s %s: %w", w.Op, w.File, w.Err)
	}
	return nil
}

// waitWhileHung polls, each write at a period of its own, so that no two go on at one instant.
func (v *Volume) waitWhileHung() {
	d := v.disk
	d.mu.Lock()
	defer d.mu.Unlock()
	for period := time.Duration(0); d.hung && v.epoch == d.epoch; d.mu.Lock() {
		var touched func(string)
		if period == 0 {
			d.hangs++
			period = 10*time.Millisecond + time.Duration(d.dice("hang", d.hangs).IntN(1e6))
			touched = d.events.Touched
		}
		d.mu.Unlock()
		if touched != nil {
			touched("hangdisk")
		}
		time.Sleep(period)
	}
}

// A writeFate says how a write ends.
type writeFate struct {
	slow  bool
	err   error     // nil, ErrDisk or ErrCrashed
	crash CrashMode // "" unless err is ErrCrashed
}

// delay returns how long a write of some bytes takes if it begins now.
func (v *Volume) delay(bytes int) time.Duration {
	d := v.disk
	d.mu.Lock()
	defer d.mu.Unlock()
	if v.epoch != d.epoch || (d.latency.IsZero() && d.rate == 0) {
		return 0
	}
	d.slow++
	r := d.dice("latency", d.slow)
	wait := d.latency.Sample(r.Float64(), r.Float64())
	if d.rate > 0 {
		now := time.Now()
		if d.busy.Before(now) {
			d.busy = now
		}
		d.busy = d.busy.Add(time.Duration(float64(bytes) / float64(d.rate) * float64(time.Second)))
		wait += d.busy.Sub(now)
	}
	// The odd nanoseconds keep a constant latency from ending when something else happens.
	return wait + time.Duration(r.IntN(1000))
}

// judge decides the fate of the present write; d.mu is held.
func (d *Disk) judge() (f writeFate) {
	if d.crashIn > 0 {
		d.crashIn--
		if d.crashIn == 0 {
			f.crash, f.err = d.crashHow, ErrCrashed
			return f
		}
	}
	if d.failing != 0 {
		d.failing = max(d.failing-1, -1)
		f.err = ErrDisk
	}
	return f
}

// happens reports whether the write takes effect; d.mu is held.
func (f writeFate) happens(op string, d *Disk) bool {
	switch {
	case f.err == nil:
		return true
	case f.crash == "":
		return false
	case op == "append":
		return true // the crash decides how much of it survives
	case op == "replace":
		return f.crash == Keep || (f.crash != Lose && d.dice("replace", d.crashes).IntN(2) == 0)
	}
	return false
}

// kinds lists the kinds of faults that affected the write.
func (f writeFate) kinds() (kinds []string) {
	if f.slow {
		kinds = append(kinds, "slowdisk")
	}
	switch f.err {
	case ErrDisk:
		kinds = append(kinds, "failwrites")
	case ErrCrashed:
		kinds = append(kinds, "crashatwrite")
	}
	return kinds
}
