package sim

import (
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc"
	"6.824/labrpc/labtest/disk"
	"6.824/labrpc/labtest/fault"
)

// bootClerk boots a node that does something all the time: it calls its peers and writes to its
// disk, and stops when a write fails.
func bootClerk(n *Process) func() {
	quit, gone := make(chan struct{}), make(chan struct{})
	v := n.Open()
	n.Peers(nil)
	n.Serve(&Echo{node: n})
	var ends []*labrpc.ClientEnd
	for _, peer := range n.machine.w.Machines() {
		if peer.Name() != n.Name() {
			ends = append(ends, n.Dial(peer.Name()))
		}
	}
	r := n.Rand("clerk")
	go func() {
		defer close(gone)
		for i := 0; ; i++ {
			select {
			case <-quit:
				return
			case <-time.After(time.Duration(
				float64(20*time.Millisecond+time.Duration(r.IntN(1e6))) / n.Pace())):
			}
			n.Gate()
			err := v.Append("log", []byte("a line"))
			if err == nil {
				err = v.Sync()
			}
			if errors.Is(err, disk.ErrDisk) {
				n.Report("stopped", nil)
				return
			}
			for _, e := range ends {
				e.Go("Echo.Say", &EchoArgs{fmt.Sprint(i)}, &EchoReply{}, func(error) {})
			}
		}
	}()
	return func() { close(quit); <-gone }
}

func addClerks(w *World, count int) (names []string) {
	for i := range count {
		names = append(names, w.AddMachine(fmt.Sprintf("clerk/%d", i), bootClerk).Name())
	}
	for _, n := range w.Machines() {
		n.Start()
	}
	return names
}

// oneOfEach has a fault of every kind.
func oneOfEach(names []string) fault.Schedule {
	one, others := names[:1], names[1:]
	const ms = time.Millisecond
	return fault.Schedule{
		{Kind: "partition", Groups: [][]string{one, others}},
		{Kind: "cut", From: one, To: others},
		{Kind: "link", From: []string{"*"}, To: one, Link: &labrpc.Conditions{
			DropRequest: 0.25, DropReply: 0.5, Duplicate: 0.1, Reorder: 0.2,
			ReorderBy: labrpc.Uniform(0, 20*ms), Delay: labrpc.Exponential(5 * ms),
			Bandwidth: 100, Queue: 1,
		}},
		{Kind: "hold", Nodes: one},
		{Kind: "crash", Nodes: one, Mode: disk.Torn},
		{Kind: "restart", Nodes: one, Mode: disk.Lose},
		{Kind: "pause", Nodes: one},
		{Kind: "skew", Nodes: one, Pace: 1.25},
		{Kind: "slowdisk", Nodes: one, Latency: labrpc.Exponential(5 * ms)},
		{Kind: "failwrites", Nodes: one, N: -1},
		{Kind: "crashatwrite", Nodes: one, N: 3, Mode: disk.Keep},
		{Kind: "isolate", Nodes: names[:2]},
		{Kind: "clients", Nodes: one},
		{Kind: "unreliable"},
		{Kind: "long-reordering"},
		{Kind: "lie", From: one, To: others, N: 3},
		{Kind: "twin", Nodes: one},
		{Kind: "backup", Nodes: one},
		{Kind: "hangdisk", Nodes: one},
		{Kind: "olddisk", Nodes: one},
		{Kind: "wipe", Nodes: one},
		{Kind: "rot", Nodes: one},
		{Kind: "wrongdisk", Nodes: one, From: others[:1]},
		{Kind: "wrongpeers", Nodes: one, To: one},
		{Kind: "misroute", From: one, To: others[:1], Nodes: others[1:2]},
		{Kind: "quorum", Nodes: others},
	}
}

func TestEveryKindOfFaultHitsAWorld(t *testing.T) {
	res, w := runOnce(t, func(w *World) {
		names := addClerks(w, 3)
		w.Go("client", func(a *Actor) {
			for range 350 {
				a.Sleep(50 * time.Millisecond)
				a.Dial(names[0]).Call("Echo.Say", &EchoArgs{}, &EchoReply{})
			}
		})
		for i, f := range oneOfEach(names) {
			f.At = time.Duration(i+1) * 600 * time.Millisecond
			if !f.Instant() {
				f.For = 500 * time.Millisecond
			}
			w.Inject(fault.Schedule{f})
		}
		w.Wait()
		w.Heal()
		w.Sleep(time.Second)
		for _, n := range w.Machines() {
			require.True(w, n.Up(), n.Name())
			require.False(w, n.Paused(), n.Name())
			require.Equal(w, 1.0, n.Process().Pace(), n.Name())
		}
		require.Equal(w, fault.Healthy, w.Net().Conditions(names[0], names[1]))
		require.Empty(w, w.faults.active.List())
		before := w.Counter("dropped")
		w.Sleep(time.Second)
		require.Equal(w, before, w.Counter("dropped"), "healed")
	})
	requireOK(t, res)
	kinds := slices.DeleteFunc(fault.Kinds(), // package stall tests the others
		func(kind string) bool { return fault.IsStall(fault.Fault{Kind: kind}) })
	for _, kind := range append(kinds, "drop", "duplicate", "reorder", "delay", "queue") {
		require.Positive(t, w.Counter("hit:"+kind), kind)
	}
	for _, kind := range kinds {
		require.Positive(t, w.Counter("fault:"+kind), kind)
	}
}

// Each kind that a client can notice, alone: its calls fail, or wait, while the fault lasts, and
// no longer.
func TestClientNoticesFaults(t *testing.T) {
	one, client := []string{"echo/0"}, []string{"client"}
	const begin, long = time.Second, time.Second
	for _, x := range []struct {
		f           fault.Fault
		fail, waits bool
	}{
		{fault.Fault{Kind: "partition", Groups: [][]string{client, one}}, true, false},
		{fault.Fault{Kind: "cut", From: one, To: client}, true, false},
		{fault.Fault{Kind: "cut", From: client, To: one}, true, false},
		{fault.Fault{Kind: "isolate", Nodes: one}, true, false},
		{fault.Fault{Kind: "clients", Nodes: one}, true, false},
		{fault.Fault{Kind: "link", From: client, To: one,
			Link: &labrpc.Conditions{DropRequest: 1}},
			true, false},
		{fault.Fault{Kind: "link", From: one, To: client, Link: &labrpc.Conditions{DropReply: 1}},
			true,
			false},
		{fault.Fault{Kind: "link", Nodes: one,
			Link: &labrpc.Conditions{Delay: labrpc.Constant(300 * time.Millisecond)}},
			false, true},
		{fault.Fault{Kind: "hold", Nodes: one}, false, true},
		{fault.Fault{Kind: "pause", Nodes: one}, false, true},
		{fault.Fault{Kind: "crash", Nodes: one}, true, false},
		{fault.Fault{Kind: "skew", Nodes: one, Pace: 1.1}, false, false},
	} {
		x.f.At, x.f.For = begin, long
		res, w := runOnce(t, func(w *World) {
			addEchoes(w, 1)
			w.Inject(fault.Schedule{x.f})
			w.Go("client", func(a *Actor) {
				end := a.Dial("echo/0")
				for w.Now() < 3*time.Second {
					began := w.Now()
					ok := end.Call("Echo.Say", &EchoArgs{}, &EchoReply{})
					during := began > begin && began < begin+long
					switch {
					case !during && !ok && began > begin+long:
						w.Violate("healed", "", "a call failed at %v", began)
					case during && !ok:
						w.Count("failed during")
					case during && w.Now()-began > 100*time.Millisecond:
						w.Count("waited during")
					}
					a.Sleep(20 * time.Millisecond)
				}
			})
			w.Wait()
			require.Empty(w, w.faults.active.List())
		})
		requireOK(t, res)
		require.Equal(t, x.fail, w.Counter("failed during") > 5, "%v: %d", x.f,
			w.Counter("failed during"))
		require.Equal(t, x.waits, w.Counter("waited during") > 0, "%v: %d", x.f,
			w.Counter("waited during"))
		require.Equal(t, x.f.Kind != "skew", w.Counter("hit:"+x.f.Kind) > 0, "%v", x.f)
	}
}

func TestHealEndsEverything(t *testing.T) {
	res, _ := runOnce(t, func(w *World) {
		addEchoes(w, 2)
		w.Inject(fault.Schedule{
			{Kind: "isolate", Nodes: []string{"echo/0"}},
			{Kind: "crash", Nodes: []string{"echo/1"}},
			{Kind: "pause", Nodes: []string{"echo/0"}},
		})
		w.Sleep(time.Second)
		require.False(w, w.Machine("echo/1").Up())
		w.Heal()
		require.True(w, w.Machine("echo/1").Up())
		require.False(w, w.Machine("echo/0").Paused())
		require.True(w, w.Dial("client", "echo/0").Call("Echo.Say", EchoArgs{}, &EchoReply{}))
	})
	requireOK(t, res)
}

func TestNodeWithAFailedDiskLivesAgain(t *testing.T) {
	res, _ := runOnce(t, func(w *World) {
		names := addClerks(w, 1)
		w.Inject(fault.Schedule{{At: time.Second, For: time.Second, Kind: "failwrites",
			Nodes: names,
			N:     1}})
		w.Sleep(1900 * time.Millisecond)
		require.Equal(w, 1, w.Machine(names[0]).Incarnation())
		w.Sleep(time.Second)
		require.Equal(w, 2, w.Machine(names[0]).Incarnation())
	})
	requireOK(t, res)
}

func TestFaultThatMakesNoSenseFailsTheRun(t *testing.T) {
	res, _ := runOnce(t, func(w *World) {
		addClerks(w, 1)
		w.Inject(fault.Schedule{{Kind: "crash", Nodes: []string{"clark/0"}}})
		w.Sleep(time.Second)
	})
	require.ErrorContains(t, res.Violation, `unknown name "clark/0"; at that time, the machines`)
}

func runSeed(t *testing.T, seed int64, faults fault.Schedule, scenario func(*World)) (*Outcome,
	*World) {
	return runAs(t, Config{Seed: seed, Faults: faults}, scenario)
}
