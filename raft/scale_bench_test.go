package raft

import (
	"bytes"
	"fmt"
	"slices"
	"sync"
	"testing"
	"time"

	"6.824/labrpc"
	"6.824/raft/consensus"
)

// BenchmarkScale loads a cluster at the usual size, and with one dimension ten times as large.
func BenchmarkScale(b *testing.B) {
	type load struct{ followers, callers, commands, size, stored, snapshot int }
	run := func(b *testing.B, l load) {
		b.StopTimer()
		c := newCluster(b, 1+l.followers, labrpc.MakeNetwork(), 0)
		defer c.cleanup()
		for _, n := range c.nodes[1:] { // so server 0 has to catch up
			old := consensus.Entry{Term: 1, Data: bytes.Repeat([]byte{rawTag}, 1+l.size)}
			storeLog(b, n.ps, slices.Repeat([]consensus.Entry{old}, l.stored))
		}
		c.nodes[0].cut(true)
		c.startAll()
		leader, command := c.leader(), make(Raw, l.size)
		b.StartTimer()
		if l.snapshot > 0 {
			leader.Snapshot(c.commit("first", c.nodes[0]), make([]byte, l.snapshot))
		}
		c.nodes[0].cut(false)
		var callers sync.WaitGroup
		for range l.callers {
			callers.Go(func() {
				for range l.commands {
					if _, _, err := leader.Propose(command); err != nil {
						b.Error(err)
					}
				}
			})
		}
		callers.Wait()
		c.eventually(time.Minute, func() bool {
			return c.nodes[0].applier.sent() >= l.stored+l.callers*l.commands+min(l.snapshot, 1)
		}, "applied")
	}
	for i, name := range []string{"followers", "callers", "commands", "size", "lag", "snapshot"} {
		for _, x := range []int{1, 10} {
			b.Run(fmt.Sprintf("%s/%dx", name, x), func(b *testing.B) {
				b.ReportAllocs()
				for b.Loop() {
					run(b, []load{
						{2 * x, 100, 200, 100, 0, 0}, {2, 1000 * x, 20, 100, 0, 0},
						{2, 100, 200 * x, 100, 0, 0}, {2, 8, 1, x << 20, 0, 0},
						{2, 1, 1, 100, 50_000 * x, 0}, {2, 1, 1, 100, 0, x << 23},
					}[i])
				}
			})
		}
	}
}
