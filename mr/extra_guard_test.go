package mr

import (
	"context"
	"fmt"
	"iter"
	"maps"
	"runtime"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/mr/internal/marker"
	"6.824/mr/store"
	"6.824/mr/tasks"
)

// A victim is a worker to which something happens at one step.
type victim struct {
	store.Store
	c    *Coordinator
	step func(name string)
	cut  atomic.Bool
	hang atomic.Bool  // while it is cut off, a call fails only after a timeout
	wake atomic.Int64 // the end of a pause, in Unix nanoseconds
}

func (v *victim) gate(string) { time.Sleep(time.Until(time.Unix(0, v.wake.Load()))) }

func (v *victim) Rename(from, to string) error {
	if strings.Contains(to, marker.BusySuffix) {
		v.gate("")
	} else {
		v.step("rename")
	}
	return v.Store.Rename(from, to)
}

func (v *victim) Do(_ string, args, reply any) error {
	if v.cut.Load() {
		if v.hang.Load() {
			time.Sleep(time.Minute)
		}
		return errHiccup
	}
	switch args := args.(type) {
	case *AskArgs:
		v.c.Ask(args, reply.(*AskReply))
	case *ReportArgs:
		v.c.Report(args, reply.(*ReportReply))
	case *HeartbeatArgs:
		v.c.Heartbeat(args, reply.(*HeartbeatReply))
		if args.Record == 2 {
			v.step("announced")
		}
	}
	if v.cut.Load() {
		return errHiccup
	}
	return nil
}

// Four workers in a row meet the same fate at the same step, and a fifth one is spared.
func TestOnlyDeadlyRecordsAreSkipped(t *testing.T) {
	die := func(*victim) { runtime.Goexit() }
	cut := func(v *victim) { v.cut.Store(true) }
	cutInLongCall := func(v *victim) { cut(v); time.Sleep(time.Hour) }
	cutSilently := func(v *victim) { v.hang.Store(true); cutInLongCall(v) }
	dieAfterCut := func(v *victim) {
		cut(v)
		time.Sleep(7500 * time.Millisecond)
		v.cut.Store(false)
		time.Sleep(2 * time.Second)
		die(v)
	}
	pause := func(v *victim) {
		v.wake.Store(time.Now().Add(14 * time.Second).UnixNano())
		v.gate("")
		cut(v)
	}
	const all, withoutB = "a 1\nb 1+1\nc 1\n", "a 1\nc 1\n"
	for name, test := range map[string]struct {
		steps string
		fate  func(*victim)
		want  string
	}{
		"deadly":         {"Map Reduce", die, withoutB},
		"dies elsewhere": {"announced Combine rename", die, all},
		"cut off":        {"announced Map Reduce rename", cut, all},
		"long call":      {"Map Reduce", cutInLongCall, all},
		"silent cut":     {"Map Reduce", cutSilently, all},
		"deadly later":   {"Map Reduce", dieAfterCut, withoutB},
		"paused":         {"announced Map Reduce rename", pause, all},
	} {
		for step := range strings.FieldsSeq(test.steps) {
			t.Run(name+"/"+step, func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					require.Equal(t, test.want, runVictims(t, step, test.fate))
				})
			})
		}
	}
}

func runVictims(t *testing.T, step string, fate func(*victim)) (output string) {
	disk := newDisk(map[string]string{"in": "a\nb b\nc\n"})
	c, err := NewCoordinator(Config{Files: []string{"in"}, Reduces: 1, Store: disk, ID: "j",
		Tasks: tasks.Config{Skip: true}})
	require.NoError(t, err)
	if step == "announced" { // only a careful attempt announces
		c.Ask(&AskArgs{Version: Version, Worker: "first", N: 1}, &AskReply{})
		c.WorkerDied("first")
	}
	ctx, stop := context.WithCancel(t.Context())
	var workers sync.WaitGroup
	for i := range 5 {
		v := &victim{Store: disk, c: c}
		v.step = func(name string) {
			if name == step && i < 4 {
				fate(v)
			}
		}
		at := func(function, record string) {
			if record[0] == 'b' {
				v.step(function)
			}
		}
		app := App{Lines: true,
			Map: func(t *Task, file, line string) {
				at("Map", line)
				counting.Map(t, file, line)
			},
			Combine: func(key string, values iter.Seq[string]) string {
				at("Combine", key)
				return strings.Join(slices.Collect(values), "+")
			},
			Reduce: func(_ *Task, key string, values iter.Seq[string]) string {
				at("Reduce", key)
				return strings.Join(slices.Collect(values), "+")
			}}
		workers.Go(func() { // the third key spills, so Combine runs inside Map
			RunWorker(ctx, WorkerConfig{Name: fmt.Sprint(i), App: app, Coordinator: v, Store: v,
				Input: disk.Open, Gate: v.gate, Memory: 400})
		})
		time.Sleep(12 * time.Second)
		for n := 0; n < 10 && c.Stats().Expired <= i; n++ { // keep the workers in order
			time.Sleep(time.Second)
		}
	}
	time.Sleep(time.Minute)
	stop()
	workers.Wait()
	require.NoError(t, c.Close())
	require.GreaterOrEqual(t, c.Stats().Expired, 3)
	require.Equal(t, []string{OutputFile(0)}, slices.Collect(maps.Keys(disk.contents("mr-"))))
	return disk.files[OutputFile(0)]
}

// A user's own worker announces its records, and knows nothing of markers.
func TestRecordIsSkippedWithoutMarkers(t *testing.T) {
	c, err := NewCoordinator(Config{Files: []string{"in"}, Reduces: 1, Store: newDisk(nil), ID: "j",
		Tasks: tasks.Config{Skip: true}})
	require.NoError(t, err)
	defer c.Close()
	for i, want := range [][]int64{nil, nil, nil, {1}} {
		name := fmt.Sprint(i)
		var reply AskReply
		c.Ask(&AskArgs{Version: Version, Worker: name, N: 1}, &reply)
		o := reply.Order
		require.Equal(t, want, o.Skip)
		if o.Careful {
			c.Heartbeat(&HeartbeatArgs{Worker: name, Job: "j", ID: o.ID, Attempt: o.Attempt,
				Record: 2}, &HeartbeatReply{})
		}
		c.WorkerDied(name)
	}
}

func TestUnannouncedRecordIsNotUsed(t *testing.T) {
	for reply, want := range map[HeartbeatReply]error{
		{}: ErrNoCoordinator, {Known: true, Void: true}: nil,
	} {
		for _, order := range []AskReply{mapOrder(), reduceOrder()} {
			synctest.Test(t, func(t *testing.T) {
				s := newScript(t, order)
				s.orders[0].Order.Careful, s.beat = true, reply
				written, err := s.run()
				require.ErrorIs(t, err, want)
				require.Empty(t, written)
				for _, step := range []string{"Map", "Reduce", "Report"} {
					require.NotContains(t, s.steps, step)
				}
			})
		}
	}
}
