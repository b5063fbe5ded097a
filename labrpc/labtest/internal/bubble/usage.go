package bubble

import (
	"runtime/metrics"
	"time"

	"6.824/labrpc/labtest/internal/cputime"
)

// cpuTime returns the CPU time that this process has used. Tests replace it.
var cpuTime = cputime.Used

// A usage holds measurements of the whole process, or the difference between two such
// measurements.
//
// The runtime does not count wake-ups per bubble, so virtual time is summed over all bubbles too.
// As a result, a bubble whose time barely advances may go undetected while healthy bubbles are
// running too.
type usage struct {
	virtualTime time.Duration // total virtual time that all bubbles have reported
	wakeUps     int64         // estimated number of times that a goroutine was scheduled
	memory      int64         // bytes of heap objects and stacks
	stackBytes  int64         // bytes of stacks alone
}

// readUsage returns the current measurements. Tests replace it.
var readUsage = func() usage {
	samples := []metrics.Sample{
		{Name: "/sched/latencies:seconds"},
		{Name: "/memory/classes/heap/objects:bytes"},
		{Name: "/memory/classes/heap/stacks:bytes"},
	}
	metrics.Read(samples)
	latencies := samples[0].Value.Float64Histogram()
	heapBytes := int64(samples[1].Value.Uint64())
	stackBytes := int64(samples[2].Value.Uint64())

	u := usage{
		virtualTime: time.Duration(finishedVirtualTime.Load()),
		memory:      heapBytes + stackBytes,
		stackBytes:  stackBytes,
	}
	const wakeUpsPerSample = 8 // The runtime measures the latency of every eighth wake-up.
	for _, count := range latencies.Counts {
		u.wakeUps += wakeUpsPerSample * int64(count)
	}
	for b := range runningBubbles.Range {
		u.virtualTime += time.Duration(b.(*Bubble).virtualTime.Load())
	}
	return u
}

// since returns the difference between u and an earlier measurement.
func (u usage) since(earlier usage) usage {
	return usage{
		virtualTime: u.virtualTime - earlier.virtualTime,
		wakeUps:     u.wakeUps - earlier.wakeUps,
		memory:      u.memory - earlier.memory,
		stackBytes:  u.stackBytes - earlier.stackBytes,
	}
}

// barelyAdvances reports whether the difference u shows very little virtual time per wake-up.
//
// A loop that sleeps for a microsecond lets virtual time advance, but so slowly that the run would
// take hours. Wall-clock speed cannot distinguish such a loop from code that is merely slow, as
// under the race detector. The virtual time per wake-up does distinguish the two, and is the same
// on every machine.
func (u usage) barelyAdvances() bool {
	const minTimePerWakeUp = 5 * time.Microsecond
	return u.virtualTime < time.Duration(u.wakeUps)*minTimePerWakeUp
}

// isPolling reports whether the wake-ups in the difference u could come from numGoroutines
// goroutines that each poll at a reasonable interval. Such a run is expensive, and may exceed its
// [Budget], but it is not stuck.
func (u usage) isPolling(numGoroutines int) bool {
	// The interval is low because the simulator's own wake-ups are counted too.
	const minPollInterval = 200 * time.Microsecond
	return u.virtualTime*time.Duration(numGoroutines) >= time.Duration(u.wakeUps)*minPollInterval
}
