package sim

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/disk"
	"6.824/labrpc/labtest/fault"
)

// A diary is a machine that remembers what it found at its last start.
type diary struct {
	volume *disk.Volume
	found  string
	peers  []string
}

func addDiary(w *World, name string) *diary {
	d := &diary{}
	w.AddMachine(name, func(p *Process) func() {
		d.volume, d.peers = p.Open(), p.Peers([]string{"a", "b"})
		b, _ := d.volume.Read("diary")
		d.found = string(b)
		return nil
	}).Start()
	d.write(w, name)
	return d
}

func (d *diary) write(w *World, text string) {
	require.NoError(w, d.volume.Append("diary", []byte(text)))
	require.NoError(w, d.volume.Sync())
}

// begin injects a fault on machine a that lasts for a second, and waits until it has begun.
func begin(w *World, f fault.Fault) {
	if f.Nodes = []string{"a"}; !f.Instant() {
		f.For = time.Second
	}
	w.Inject(fault.Schedule{f})
	w.Sleep(time.Millisecond)
}

func TestWrongDisksAreUndoneUnlessWritten(t *testing.T) {
	for _, x := range []struct{ kind, during, write, after string }{
		{"wipe", "", "", "a1"}, {"wipe", "", "2", "2"},
		{"olddisk", "a", "", "a1"}, {"olddisk", "a", "2", "a2"},
		{"wrongdisk", "b", "2", "a1"},
	} {
		res, _ := runOnce(t, func(w *World) {
			a := addDiary(w, "a")
			addDiary(w, "b")
			begin(w, fault.Fault{Kind: "backup"})
			a.write(w, "1")
			begin(w, fault.Fault{Kind: x.kind, From: []string{"b"}})
			require.Equal(w, x.during, a.found, x)
			if x.write != "" {
				a.write(w, x.write)
			}
			w.Sleep(time.Second)
			begin(w, fault.Fault{Kind: "restart"})
			require.Equal(w, x.after, a.found, x)
		})
		requireOK(t, res)
	}
}

func TestRotWrongPeersAndPermit(t *testing.T) {
	res, _ := runOnce(t, func(w *World) {
		a := addDiary(w, "a")
		begin(w, fault.Fault{Kind: "rot"})
		require.Contains(w, []byte{1, 2, 4, 8, 16, 32, 64, 128}, a.found[0]^'a')
		w.Sleep(time.Second)
		begin(w, fault.Fault{Kind: "wrongpeers", To: []string{"a"}})
		require.Equal(w, []string{"a"}, a.peers)
		w.Sleep(time.Second)
		require.Equal(w, []string{"a", "b"}, a.peers)
		w.Permit(func(fault.Fault, string) bool { return false })
		begin(w, fault.Fault{Kind: "wipe"})
		require.Equal(w, "a", a.found)
	})
	requireOK(t, res)
}

func TestHungDiskAndZeroedTail(t *testing.T) {
	res, _ := runOnce(t, func(w *World) {
		a := addDiary(w, "a")
		begin(w, fault.Fault{Kind: "hangdisk"})
		a.write(w, "1")
		require.InDelta(w, 1.01, w.Now().Seconds(), 0.01)
		require.NoError(w, a.volume.Append("diary", []byte(strings.Repeat("x", 998))))
		begin(w, fault.Fault{Kind: "restart", Mode: disk.Zeros})
		require.Len(w, a.found, 1000)
		require.Regexp(w, `^a1x*\x00+$`, a.found)
	})
	requireOK(t, res)
}

func TestMisrouteReachesAnotherMachine(t *testing.T) {
	res, _ := runOnce(t, func(w *World) {
		addEchoes(w, 2)
		old := w.Dial("client", "echo/0")
		w.Inject(fault.Schedule{{Kind: "misroute", For: time.Second, From: []string{"*"},
			To: []string{"echo/0"}, Nodes: []string{"echo/1"}}})
		for _, reached := range []string{"echo/1", "echo/0"} {
			w.Sleep(600 * time.Millisecond)
			old.Call("Echo.Say", &EchoArgs{}, &EchoReply{})
			w.Dial("client", "echo/0").Call("Echo.Say", &EchoArgs{}, &EchoReply{})
			require.Equal(w, 2, w.Net().GetCount(reached))
		}
	})
	requireOK(t, res)
}

func TestOnlyTheQuorumHeals(t *testing.T) {
	res, _ := runOnce(t, func(w *World) {
		names := addClerks(w, 3)
		w.Inject(fault.Schedule{
			{Kind: "isolate", Nodes: names, For: 2 * time.Second},
			{Kind: "crash", Nodes: names[1:], For: 2 * time.Second},
			{Kind: "quorum", Nodes: names[:2], At: time.Second, For: 3 * time.Second},
			{Kind: "crash", Nodes: names[:1], At: 2 * time.Second},
		})
		for _, over := range []bool{false, true} {
			w.Sleep(3 * time.Second)
			require.Equal(w, over, len(w.Quorum()) == 0)
			require.True(w, w.Machine(names[0]).Up() && w.Machine(names[1]).Up())
			require.False(w, w.Net().Conditions(names[0], names[1]).Cut)
			require.Equal(w, over, w.Machine(names[2]).Up())
			require.Equal(w, !over, w.Net().Conditions(names[0], names[2]).Cut)
		}
	})
	requireOK(t, res)
}

func TestRoundsGoOnUntilTheRunHasItsShare(t *testing.T) {
	for need, want := range map[int64]int64{1: 2, 5: 5, 100: 8} {
		_, w := runOnce(t, func(w *World) {
			w.AtLeastOverall("rounds", need*int64(max(w.config.Seeds, 1)))
			for range w.Rounds(2) {
				w.Count("rounds")
			}
		})
		require.Equal(t, want, w.Counter("rounds"))
	}
}
