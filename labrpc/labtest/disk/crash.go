package disk

import (
	"math/rand/v2"
	"time"
)

// CrashMode determines what a crash does to data that was not synced.
type CrashMode string

const (
	// Keep preserves unsynced data, as when a process dies but the machine keeps running.
	Keep CrashMode = "keep"
	// Lose discards unsynced data, as in a power failure.
	Lose CrashMode = "lose"
	// Torn preserves a random prefix of each file's unsynced data, which may end within a write.
	Torn CrashMode = "torn"
	// Zeros is like Torn, but each file keeps its size, and the lost bytes read as zeros.
	Zeros CrashMode = "zeros"
)

// Crash simulates a crash of the machine. All later writes through the current [Volume] fail. mode
// determines how much of the unsynced data survives. Crash also notifies the disk's [Attachment],
// and cancels any crash that was scheduled for a later write.
func (d *Disk) Crash(mode CrashMode) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.attachment != nil {
		d.attachment.Crash()
	}
	d.epoch++ // This invalidates the current Volume.
	d.crashes++
	d.writesUntilCrash = 0
	d.busyUntil = time.Time{}

	// Each file has its own random generator, so the iteration order does not affect the result.
	for name, f := range d.files {
		switch mode {
		case Lose:
			f.truncate(f.durableSize)
		case Torn:
			f.truncate(f.randomTornSize(d.randFor("tear "+name, d.crashes)))
		case Zeros:
			f.zeroTail(d.randFor("tear "+name, d.crashes))
		}
		if f.size == 0 && !f.existsDurably {
			delete(d.files, name)
			continue
		}
		// Whatever survived the crash is now durable.
		f.sync(f.size)
	}
}

// randomTornSize chooses how many bytes of f survive a torn write. Half of the time the tear is
// within the last append, which is the case that recovery code most often gets wrong. Otherwise it
// is anywhere in the unsynced data.
func (f *file) randomTornSize(r *rand.Rand) int {
	minSize := f.durableSize
	if r.IntN(2) == 0 {
		minSize = max(minSize, f.size-f.lastAppendSize)
	}
	return minSize + r.IntN(f.size-minSize+1)
}

// zeroTail overwrites either all the unsynced data of f, or a random suffix of it, with zeros.
func (f *file) zeroTail(r *rand.Rand) {
	intact := f.randomTornSize(r)
	if r.IntN(2) == 0 {
		intact = f.durableSize
	}
	zeros := make([]byte, f.size-intact)
	f.truncate(intact)
	f.append(zeros)
}
