package sim

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc"
	"6.824/labrpc/labtest/disk"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/internal/wording"
	"6.824/labrpc/labtest/trace"
)

// shownBy runs a scenario on the machines a and b. It returns the sentences for what the scenario
// has caused itself, and requires that showing them leaves the history alone.
func shownBy(t *testing.T, scenario func(*World)) ([]string, *Outcome) {
	withMachines := func(w *World) {
		w.AddMachine("a", bootEcho).Start()
		w.AddMachine("b", bootEcho).Start()
		w.Dial("a", "b")
		scenario(w)
		w.Sleep(2 * time.Second)
	}
	var lines []string
	show := func(e Event) {
		description, _ := e.State.(string)
		switch e.Text {
		case trace.FaultBegan:
			lines = append(lines, wording.RecordedFault(description).Start.String())
		case trace.FaultEnded:
			lines = append(lines, wording.RecordedFault(description).End.String())
		case trace.Steered:
			lines = append(lines, e.Node+" "+description)
		}
	}
	unseen, _ := runOnce(t, withMachines)
	seen, _ := runAs(t, Config{Seed: 1, Shown: show}, withMachines)
	requireOK(t, seen)
	require.Equal(t, unseen.Digest, seen.Digest)
	return lines, unseen
}

func splitAFromB(w *World) { w.Net().Partition([]any{"a"}, nil, []any{"b"}) }

func TestDirectPartitionIsShownAndLogged(t *testing.T) {
	partition := fault.Fault{Kind: fault.KindPartition, Groups: [][]string{{"a"}, {"b"}}}
	for name, split := range map[string]func(*World){
		"not noted":    splitAFromB,
		"noted before": func(w *World) { w.NoteFault(true, partition); splitAFromB(w) },
		"noted after":  func(w *World) { splitAFromB(w); w.NoteFault(true, partition) },
	} {
		lines, outcome := shownBy(t, func(w *World) {
			split(w)
			w.Sleep(time.Second)
			w.Net().Heal()
		})
		require.Equal(t, []string{"the network splits into {a} and {b}", "the partition heals"},
			lines, name)
		own := outcome.Script(false).Own
		require.Len(t, own, 1, name)
		require.Equal(t, partition.Groups, own[0].Groups, name)
		require.InDelta(t, time.Second, own[0].For, float64(time.Millisecond), name)
	}
}

func TestDirectFaultsAreShown(t *testing.T) {
	say := func(w *World) { w.Dial("a", "b").Call("Echo.Say", &EchoArgs{}, &EchoReply{}) }
	for _, c := range []struct {
		name     string
		scenario func(*World)
		want     []string
	}{
		{"a partition that is noted as an isolated node", func(w *World) {
			w.NoteFault(true, fault.Fault{Kind: fault.KindIsolate, Nodes: []string{"a"}})
			splitAFromB(w)
		}, []string{"a is disconnected"}},
		{"a link", func(w *World) {
			w.Net().SetLink("a", "b", labrpc.Conditions{Cut: true})
			w.Net().ClearLink("a", "b")
		}, []string{"all messages from a to b are lost", "messages from a to b get through again"}},
		{"slow links, and then fast ones", func(w *World) {
			w.Net().SetDefault(labrpc.Conditions{Delay: labrpc.Constant(time.Second)})
			w.Net().SetDefault(labrpc.Conditions{Delay: labrpc.Constant(time.Microsecond)})
		}, []string{"messages are delayed by 1s", "messages are no longer delayed by 1s"}},
		{"a mode", func(w *World) { w.Net().Reliable(false) },
			[]string{"the network loses and delays some messages"}},
		{"an end", func(w *World) {
			w.Net().MakeEnd("e")
			w.Net().Connect("e", "b")
			w.Net().Enable("e", true)
			w.Net().Enable("e", false)
		}, []string{"all messages from end#0 to b are lost"}},
		{"a hook that drops, until a checkpoint is restored", func(w *World) {
			w.Net().Hook(func(*labrpc.Message) labrpc.Verdict { return labrpc.Verdict{} })
			defer w.Net().Checkpoint()()
			w.Net().Hook(func(*labrpc.Message) labrpc.Verdict { return labrpc.Verdict{Drop: true} })
			say(w)
			say(w)
		}, []string{"selected messages of Echo.Say are dropped",
			"selected messages of Echo.Say are no longer dropped"}},
		{"a disk fault that ends by itself", func(w *World) {
			d := w.Machine("a").Disk()
			d.FailWrites(1)
			w.Sleep(time.Second)
			require.ErrorIs(w, d.Open().Append("f", []byte("x")), disk.ErrDisk)
		}, []string{"disk writes on a fail", "disk writes on a work again"}},
		{"a crash in a write, which lasts while the machine is down", func(w *World) {
			d := w.Machine("a").Disk()
			d.CrashAtWrite(1, disk.Lose)
			w.Sleep(time.Second)
			require.ErrorIs(w, d.Open().Append("f", []byte("x")), disk.ErrCrashed)
		}, []string{"a will crash during a disk write"}},
		{"another disk", func(w *World) { w.Machine("a").Disk().Restore(nil) },
			[]string{"a has its files replaced or erased by the scenario"}},
	} {
		lines, _ := shownBy(t, c.scenario)
		require.Equal(t, c.want, lines, c.name)
	}
}

func TestInjectedFaultsAreNotShownTwice(t *testing.T) {
	for _, f := range []fault.Fault{
		{Kind: fault.KindIsolate},
		{Kind: fault.KindUnreliable},
		{Kind: fault.KindLongReordering},
		{Kind: fault.KindPause},
		{Kind: fault.KindHangDisk},
		{Kind: fault.KindSlowDisk, Rate: 10},
		{Kind: fault.KindFailWrites, N: -1},
		{Kind: fault.KindCrashAtWrite},
		{Kind: fault.KindWipe},
	} {
		lines, outcome := shownBy(t, func(w *World) { begin(w, f) })
		require.Empty(t, lines, f.Kind)
		require.Empty(t, outcome.Script(false).Own, f.Kind)
	}
}
