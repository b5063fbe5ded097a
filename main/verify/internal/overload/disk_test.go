//go:build !race

package overload

import (
	"bytes"
	"sync"
	"time"
)

// A disk is a raft.Storage in memory whose syncs take time.
type disk struct {
	byteTime time.Duration // for each byte that a sync makes durable

	mu              sync.Mutex
	state, snapshot []byte
	unsynced        int       // bytes
	rewrittenAt     time.Time // when the latest Replace has ended
}

func (d *disk) Append(b []byte) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.state = append(d.state, b...)
	d.unsynced += len(b)
	return nil
}

func (d *disk) Sync() error {
	d.mu.Lock()
	writeTime := time.Duration(d.unsynced) * d.byteTime
	d.unsynced = 0
	d.mu.Unlock()
	time.Sleep(writeTime)
	return nil
}

func (d *disk) Replace(state, snapshot []byte) error {
	d.mu.Lock()
	d.state = bytes.Clone(state)
	if snapshot != nil {
		d.snapshot = bytes.Clone(snapshot)
	}
	d.unsynced += len(state) + len(snapshot)
	d.mu.Unlock()
	err := d.Sync()
	d.mu.Lock()
	defer d.mu.Unlock()
	d.rewrittenAt = time.Now()
	return err
}

// rewritingSince returns for how long after began the disk has still been rewriting its log.
func (d *disk) rewritingSince(began time.Time) time.Duration {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.byteTime == 0 {
		return 0
	}
	return max(d.rewrittenAt.Sub(began), 0)
}

func (d *disk) State() []byte     { return d.read(&d.state) }
func (d *disk) Snapshot() []byte  { return d.read(&d.snapshot) }
func (d *disk) StateSize() int    { return d.size(&d.state) }
func (d *disk) SnapshotSize() int { return d.size(&d.snapshot) }

func (d *disk) read(file *[]byte) []byte {
	d.mu.Lock()
	defer d.mu.Unlock()
	return bytes.Clone(*file)
}

func (d *disk) size(file *[]byte) int {
	d.mu.Lock()
	defer d.mu.Unlock()
	return len(*file)
}
