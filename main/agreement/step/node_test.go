package step

import (
	"encoding/binary"
	"errors"
	"hash/crc32"
	"math/rand/v2"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labgob/wal"
	"6.824/labgob/wal/waltest"
	"6.824/labrpc/labtest/disk"
	"6.824/labrpc/loop"
)

// echo writes down each number that it gets, tells itself about it, and then sends their sum.
type echo struct {
	sum  int
	next time.Duration
}

func (c *echo) Deadline() time.Duration { return c.next }

func (c *echo) Step(now time.Duration, e Event, out *Output[int]) {
	switch m := e.Message.(type) {
	case *int:
		if e.From == 1 {
			out.Write(*m)
			out.Send(0, m)
			return
		}
		c.sum += *m
		out.Report(c.sum)
		out.Send(1, &c.sum)
	case nil:
		out.Report("tick")
		c.next = now + time.Second
	}
}

// run starts an echo on a disk, and returns what it has reported and sent, in order.
func run(t *testing.T, d Disk, log *[]any) *Node[int] {
	t.Helper()
	cfg := Config{Host: loop.Real, Disk: d,
		Observe: func(event any) { *log = append(*log, event) },
		Send:    func(to ID, m any) { *log = append(*log, Message{to, *m.(*int)}) }}
	n, err := Start(cfg, func(written []int) Core[int] {
		c := &echo{}
		for _, x := range written {
			c.sum += x
		}
		return c
	})
	require.NoError(t, err)
	return n
}

func newDisk() *disk.Disk {
	return disk.New(rand.New(rand.NewPCG(1, 1)),
		disk.Events{Wrote: func(disk.Write) {}})
}

func TestNode(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := newDisk()
		var log []any
		n := run(t, d.Open(), &log)
		synctest.Wait()
		n.Receive(1, new(2))
		synctest.Wait()
		time.Sleep(time.Second + 1)
		synctest.Wait()
		require.Equal(t, []any{"tick", 2, Message{1, 2}, "tick"}, log)
		n.Close()

		d.Crash(disk.Lose)
		log = nil
		n = run(t, d.Open(), &log)
		n.Receive(1, new(3))
		synctest.Wait()
		require.Contains(t, log, Message{1, 5}, "the sum survives")
		n.Close()
	})
}

// A node starts even if its disk fails writes, after a crash that has cut a record short.
func TestStartWritesNothing(t *testing.T) {
	d := newDisk()
	v := d.Open()
	j, _, err := openJournal[int](v)
	require.NoError(t, err)
	require.NoError(t, j.write([]int{1}, false))
	require.NoError(t, v.Append(file, []byte{1}))
	d.FailWrites(-1)
	_, written, err := openJournal[int](d.Open())
	require.NoError(t, err)
	require.Equal(t, []int{1}, written)
}

// What could not be written is never sent, and the node stops.
func TestFailingDisk(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := newDisk()
		var log []any
		n := run(t, d.Open(), &log)
		synctest.Wait()
		d.FailWrites(1)
		n.Receive(1, new(2))
		synctest.Wait()
		require.ErrorIs(t, n.Err(), disk.ErrDisk)
		n.Receive(1, new(3))
		synctest.Wait()
		require.Equal(t, []any{"tick"}, log)
	})
}

func TestJournal(t *testing.T) {
	d := newDisk()
	v := d.Open()
	j, written, err := openJournal[string](v)
	require.NoError(t, err)
	require.Empty(t, written)
	require.NoError(t, j.write([]string{"a", "b"}, false))
	require.NoError(t, j.write([]string{"c"}, true))
	require.NoError(t, j.write([]string{"d", ""}, false))
	whole, _ := v.Read(file)

	for size := range whole { // a crash cuts the file anywhere
		v = newDisk().Open()
		require.NoError(t, v.Append(file, whole[:size]))
		j, written, err = openJournal[string](v)
		require.NoError(t, err)
		require.Equal(t, []string{"c", "d", ""}[:len(written)], append([]string{}, written...))
		require.NoError(t, j.write([]string{"e"}, false))
		_, again, err := openJournal[string](v)
		require.NoError(t, err)
		require.Equal(t, append(written, "e"), again)
	}

	_, _, err = openJournal[int](d.Open())
	require.Error(t, err, "it holds strings")
	_, _, err = openJournal[chan int](d.Open())
	require.Error(t, err)
	none, _, err := openJournal[string](nil)
	require.NoError(t, err)
	require.True(t, errors.Is(none.write([]string{"a"}, false), errNoDisk))
}

func TestJournalTellsTornFromDamaged(t *testing.T) {
	records := []string{"promise", "", "accept"}
	v := newDisk().Open()
	j, _, err := openJournal[string](v)
	require.NoError(t, err)
	require.NoError(t, j.write(records, false))
	open := func(log []byte) (int, error) {
		require.NoError(t, v.Replace(map[string][]byte{file: log}))
		j, written, err := openJournal[string](v)
		if err != nil {
			return 0, err
		}
		require.NoError(t, j.write([]string{"next"}, false))
		_, again, err := openJournal[string](v)
		n := len(written)
		require.Equal(t, append(records[:n:n], "next"), again)
		return n, err
	}
	log, _ := v.Read(file)
	waltest.Check(t, wal.Scanner{}, log, open)

	var old []byte // as 4ec09759 wrote it
	for _, r := range records {
		body, err := j.codec.Append(nil, &r)
		require.NoError(t, err)
		old = binary.LittleEndian.AppendUint32(old, uint32(len(body)))
		old = append(binary.LittleEndian.AppendUint32(old, crc32.ChecksumIEEE(body)), body...)
	}
	waltest.Check(t, wal.Scanner{Framing: wal.Plain}, old, open)
}

type unreadable struct{ *disk.Volume }

func (unreadable) Read(string) ([]byte, bool) { return nil, false }

func TestFailedReadIsNoEmptyJournal(t *testing.T) {
	v := newDisk().Open()
	require.NoError(t, v.Append(file, []byte("records")))
	_, _, err := openJournal[string](unreadable{v})
	require.ErrorIs(t, err, wal.ErrRead)
}
