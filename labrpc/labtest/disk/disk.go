// Package disk simulates a machine's disk: a set of named files whose contents are guaranteed to
// survive a crash only after a sync. Writes can be made to take time, hang, fail, or be
// interrupted by a crash.
//
// The [Disk] outlives crashes. A process accesses the disk through a [Volume]. When the process
// dies, its volume is fenced off: all further writes through that volume fail.
package disk

import (
	"hash/fnv"
	"math/rand/v2"
	"sync"
	"time"

	"6.824/labrpc"
)

// Disk is a handle on a machine's disk. Its methods are safe for concurrent use.
type Disk struct {
	*drive
	holder Holder // the process that owns this handle; nil for the handle that New returns
}

// A Holder is a simulated process that owns a handle on a disk. A dead holder cannot obtain write
// access through its handle.
type Holder interface{ Alive() bool }

// A drive is the state that all handles on one disk share.
type drive struct {
	seed uint64 // seed for all random decisions of the disk

	mu         sync.Mutex // guards the fields below
	events     Events
	files      map[string]*file
	attachment Attachment
	// epoch is incremented by Open, Crash and Restore. Volumes of earlier epochs are fenced off.
	epoch int

	// The active faults.
	latency          labrpc.Dist
	rate             int       // bytes per second; 0 means unlimited
	busyUntil        time.Time // when the writes queued behind the rate limit will have finished
	hung             bool      // whether syncs and replacements block
	drags            []Drag    // of injected faults
	writesToFail     int       // number of upcoming writes that fail; negative means all
	writesUntilCrash int       // countdown to a crash during a write; 0 means none
	crashMode        CrashMode // mode of the scheduled crash
	replacements     int       // number of calls of Restore and Clear

	// The numbers of hung writes, slow writes and crashes so far. Each count is passed to randFor,
	// so that every occurrence gets different random numbers.
	hungWrites uint64
	slowWrites uint64
	crashes    uint64

	repairs int // the number of calls of Repair
}

// Events holds the callbacks of a disk. They are called on the writing goroutine.
type Events struct {
	// Wrote is called when a write takes effect or fails, unless its volume is fenced off.
	Wrote func(Write)
	// Crashed is called when a crash scheduled with [Disk.CrashAtWrite] interrupts a write. The
	// callback must call [Disk.Crash]. If Crashed is nil, the disk calls Crash itself.
	Crashed func(CrashMode)
	// Touched, if not nil, is called when a fault affects a write. The argument is the kind of the
	// fault: "slowdisk", "hangdisk", "failwrites" or "crashatwrite".
	Touched func(kind string)
}

// New returns an empty disk. The random behavior of its faults is seeded from r.
func New(r *rand.Rand, events Events) *Disk {
	d := &Disk{drive: &drive{seed: r.Uint64(), events: events, files: map[string]*file{}}}
	if events.Crashed == nil {
		d.events.Crashed = d.Crash
	}
	return d
}

// HeldBy returns another handle on the same disk, owned by the process h. After h has died, any
// volume opened through that handle is fenced off from the start.
func (d *Disk) HeldBy(h Holder) *Disk { return &Disk{drive: d.drive, holder: h} }

// fencedEpoch is the epoch of a volume that is fenced off from the start. A disk's own epoch is
// never negative, so the two never match.
const fencedEpoch = -1

// Open returns a new volume on the disk and fences off the previous volume.
func (d *Disk) Open() *Volume {
	d.mu.Lock()
	defer d.mu.Unlock()
	// If the holder crashes after this check, Crash waits for d.mu and fences off the new volume.
	if d.holder != nil && !d.holder.Alive() {
		return &Volume{disk: d, epoch: fencedEpoch}
	}
	d.epoch++
	return &Volume{disk: d, epoch: d.epoch}
}

// OnTouched registers f to be called whenever a fault affects a write. It replaces
// [Events.Touched].
func (d *Disk) OnTouched(f func(kind string)) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.events.Touched = f
}

// Clear removes all files and the [Attachment], to free their memory.
func (d *Disk) Clear() {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.replacements++
	clear(d.files)
	d.attachment = nil
}

// randFor returns the random number generator for the n-th decision with the given purpose. Each
// decision has its own generator, so that adding or removing one operation does not change the
// outcome of unrelated operations.
func (d *Disk) randFor(purpose string, n uint64) *rand.Rand {
	h := fnv.New64a()
	h.Write([]byte(purpose))
	return rand.New(rand.NewPCG(d.seed^h.Sum64(), n))
}
