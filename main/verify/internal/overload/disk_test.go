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
	unsynced        int // bytes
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
	return d.Sync()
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
