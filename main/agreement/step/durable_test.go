package step

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labgob/wal"
	"6.824/labrpc/labtest/disk"
)

// killed is the disk of a process that dies before its sync.
type killed struct{ *disk.Volume }

func (killed) Sync() error { return disk.ErrCrashed }

// unsyncedDisk returns a disk with the records 1 and 2, of which only the first is durable.
func unsyncedDisk(t *testing.T) *disk.Disk {
	d := newDisk()
	j, _, err := openJournal[int](killed{d.Open()})
	require.NoError(t, err)
	j.label(Identity{})
	require.NoError(t, j.write([]int{1}, true))
	require.ErrorIs(t, j.write([]int{2}, false), disk.ErrCrashed)
	return d
}

// plain has no optional methods, and syncs only after an append of its own.
type plain struct {
	Disk
	dirty bool
}

func (p *plain) Append(file string, b []byte) error {
	p.dirty = true
	return p.Disk.Append(file, b)
}

func (p *plain) Sync() error {
	if !p.dirty {
		return nil
	}
	return p.Disk.Sync()
}

func TestRecoveredRecordsSurvivePowerFailure(t *testing.T) {
	for name, open := range map[string]func(*disk.Volume) Disk{
		"volume": func(v *disk.Volume) Disk { return v },
		"plain":  func(v *disk.Volume) Disk { return &plain{Disk: v} },
		"torn": func(v *disk.Volume) Disk {
			require.NoError(t, v.Append(file, []byte{1}))
			return v
		},
	} {
		synctest.Test(t, func(t *testing.T) {
			d := unsyncedDisk(t)
			var log []any
			n := run(t, open(d.Open()), &log)
			n.Submit(new(0)) // is answered without a write
			synctest.Wait()
			n.Close()
			require.Contains(t, log, Message{1, 3}, name)
			d.Crash(disk.Lose)
			_, written, err := openJournal[int](d.Open())
			require.NoError(t, err, name)
			require.Equal(t, []int{1, 2}, written, name)
		})
	}
}

func TestSilentIfRecoveredRecordsCannotBeSynced(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var log []any
		n := run(t, killed{unsyncedDisk(t).Open()}, &log)
		defer n.Close()
		n.Submit(new(0))
		synctest.Wait()
		require.ErrorIs(t, n.Err(), disk.ErrCrashed)
		require.Empty(t, log)
	})
}

func TestHungDiskStopsNode(t *testing.T) {
	used := unsyncedDisk(t)
	used.Crash(disk.Lose)
	for name, d := range map[string]*disk.Disk{
		"replace": newDisk(), "append": used, "recovery": unsyncedDisk(t),
	} {
		synctest.Test(t, func(t *testing.T) {
			d.Hang(true)
			var log []any
			n := run(t, d.Open(), &log)
			defer n.Close()
			n.Receive(1, new(2))
			late := make(chan struct{})
			time.AfterFunc(61*time.Second, func() { close(late) })
			released := !n.Wait(late)
			d.Hang(false)
			time.Sleep(time.Second)
			require.True(t, released, name)
			require.ErrorIs(t, n.Err(), wal.ErrHung, name)
			require.Subset(t, []any{"tick"}, log, "%s: the late write sends nothing", name)
		})
	}
}

func TestHungDiskFailsStart(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := newDisk()
		d.Hang(true)
		time.AfterFunc(61*time.Second, func() { d.Hang(false) })
		_, _, err := openJournal[int](&plain{Disk: d.Open()})
		time.Sleep(2 * time.Second)
		require.ErrorIs(t, err, wal.ErrHung)
	})
}
