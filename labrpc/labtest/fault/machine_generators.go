package fault

import (
	"math"
	"math/rand/v2"
	"time"

	"6.824/labrpc"
	"6.824/labrpc/labtest/disk"
)

// This file has the generators of faults in machines, clocks and disks. A generator uses r to draw
// a random schedule for nodes, in which all faults end within span. In each generator, the first
// argument of atRandomTimes is the mean time between faults, and millis draws a duration from a
// range of milliseconds.

// Churn crashes and restarts random machines, a minority at a time, as happens constantly in a
// large fleet. Each crash keeps, loses or tears the unsynced writes.
func Churn(r *rand.Rand, nodes []string, span time.Duration) Schedule {
	b := builder{random: r, span: span}
	b.atRandomTimes(1200*time.Millisecond, func(at time.Duration) {
		duration := b.millis(50, 2000)
		victim := sample(r, nodes, 1)
		b.add(at, duration, Fault{Kind: KindCrash, Nodes: victim, Mode: b.crashMode()})
	})
	return b.schedule.withinMinority(nodes)
}

// RollingRestarts restarts each machine once, one after the other, as an upgrade does.
func RollingRestarts(r *rand.Rand, nodes []string, span time.Duration) Schedule {
	b := builder{random: r, span: span}
	interval := span / time.Duration(len(nodes)+1)
	maxDowntime := interval * 3 / 4 // Each machine is back before the next one stops.
	for i, node := range sample(r, nodes, len(nodes)) {
		at := interval * time.Duration(i+1)
		downtime := min(b.millis(50, 1000), maxDowntime)
		b.add(at, downtime, Fault{Kind: KindCrash, Nodes: []string{node}, Mode: disk.Keep})
	}
	return b.schedule.withinMinority(nodes)
}

// pauses suspends a minority of the machines at a time, often for longer than an election timeout.
// It imitates garbage collection, or the live migration of a virtual machine.
func pauses(r *rand.Rand, nodes []string, span time.Duration) Schedule {
	b := builder{random: r, span: span}
	b.atRandomTimes(1200*time.Millisecond, func(at time.Duration) {
		b.add(at, b.millis(20, 2500), Fault{Kind: KindPause, Nodes: sample(r, nodes, 1)})
	})
	return b.schedule.withinMinority(nodes)
}

// clockSkew makes clocks run too fast or too slow by a factor of up to 1.4, or up to 2 in a
// quarter of the faults. Real clocks are far more accurate, but they drift for years, not for
// seconds.
func clockSkew(r *rand.Rand, nodes []string, span time.Duration) Schedule {
	b := builder{random: r, span: span}
	b.atRandomTimes(1200*time.Millisecond, func(at time.Duration) {
		maxFactor := oneOf(r, 2, 1.4, 1.4, 1.4)
		pace := math.Pow(maxFactor, 2*r.Float64()-1) // log-uniform from 1/maxFactor to maxFactor
		pace = math.Round(100*pace) / 100
		duration := b.millis(500, 6000)
		b.add(at, duration, Fault{Kind: KindSkew, Nodes: sample(r, nodes, 1), Pace: pace})
	})
	return b.schedule
}

// DiskFaults slows disks down, makes writes fail, and crashes machines in the middle of a write.
// It disables at most a minority of the machines at a time.
func DiskFaults(r *rand.Rand, nodes []string, span time.Duration) Schedule {
	const (
		maxFailedWrites     = 3
		maxWritesUntilCrash = 8
	)
	b := builder{random: r, span: span}
	b.atRandomTimes(800*time.Millisecond, func(at time.Duration) {
		f := Fault{Nodes: sample(r, nodes, 1)}
		duration := b.millis(200, 2500)
		f.Kind = oneOf(r, KindSlowDisk, KindFailWrites, KindCrashAtWrite, KindCrashAtWrite)
		switch f.Kind {
		case KindSlowDisk:
			f.Latency = labrpc.Exponential(b.millis(1, 100))
		case KindFailWrites:
			f.N = 1 + r.IntN(maxFailedWrites)
		case KindCrashAtWrite:
			f.N = 1 + r.IntN(maxWritesUntilCrash)
			f.Mode = b.crashMode()
		}
		b.add(at, duration, f)
	})
	return b.schedule.withinMinority(nodes)
}

// zeroedTails crashes machines during a write, so that a file has grown but ends in zeros.
func zeroedTails(r *rand.Rand, nodes []string, span time.Duration) Schedule {
	const maxWritesUntilCrash = 4
	b := builder{random: r, span: span}
	b.atRandomTimes(time.Second, func(at time.Duration) {
		duration := b.millis(200, 1500)
		b.add(at, duration, Fault{
			Kind:  KindCrashAtWrite,
			Nodes: sample(r, nodes, 1),
			N:     1 + r.IntN(maxWritesUntilCrash),
			Mode:  disk.Zeros,
		})
	})
	return b.schedule.withinMinority(nodes)
}

// hungDisks makes disks stop responding for a while, without an error.
func hungDisks(r *rand.Rand, nodes []string, span time.Duration) Schedule {
	b := builder{random: r, span: span}
	b.atRandomTimes(1500*time.Millisecond, func(at time.Duration) {
		b.add(at, b.millis(300, 5000), Fault{Kind: KindHangDisk, Nodes: sample(r, nodes, 1)})
	})
	return b.schedule.withinMinority(nodes)
}
