package bubble

import (
	"runtime"
	"time"

	"6.824/labrpc/labtest/contract"
)

const megabyte = 1 << 20

// A Budget limits the resources of a whole run, even if its virtual time keeps advancing. A zero
// field means no limit.
type Budget struct {
	CPU    time.Duration
	Memory int64 // growth of the live heap and stacks since the start of the run, in bytes
}

// When a run exceeds its budget, goroutine dumps are sampled to find its hot spot: the code in
// which it spends the most time. These constants are the numbers of dumps.
const (
	dumpsAfterCPULimit    = 40
	dumpsAfterMemoryLimit = 3 // few, because the run may keep allocating meanwhile
)

// A budgetTracker enforces the [Budget] of a bubble. Go measures only the whole process, so
// bubbles that run at the same time are charged equal shares.
type budgetTracker struct {
	bubble        *Bubble
	cpuUsed       time.Duration
	initialMemory int64 // bytes that the process used when the bubble started
}

// charge adds the CPU time of one period to the bubble's total, and checks both limits. current is
// the process's resource usage at the end of the period. If the bubble has exceeded its budget,
// charge pauses the bubble forever and returns an explanation. Otherwise it returns an empty
// message.
func (t *budgetTracker) charge(period tick, current usage) contract.Message {
	b := t.bubble
	numBubbles := max(1, len(stepsByBubble()))
	virtualTime := time.Duration(b.virtualTime.Load()).Round(time.Millisecond)

	t.cpuUsed += period.cpuShare(numBubbles)
	if b.Budget.CPU > 0 && t.cpuUsed > b.Budget.CPU {
		// Find the hot spot first, while the bubble is still running.
		hotSpot := b.describeHotSpot(dumpsAfterCPULimit)
		b.pauseAtNextStep()
		return contract.Say("the run was cut off: it had used more than %v of processor time, "+
			"for %v of virtual time.\n%s", b.Budget.CPU, virtualTime, hotSpot)
	}

	maxGrowth := b.Budget.Memory * int64(numBubbles)
	if maxGrowth == 0 || current.memory-t.initialMemory <= maxGrowth {
		return contract.Message{}
	}

	// Garbage does not count, so collect it and measure again.
	resume := b.pauseAtNextStep()
	runtime.GC()
	current = readUsage()
	if current.memory-t.initialMemory <= maxGrowth {
		resume()
		return contract.Message{}
	}
	return contract.Say("the run was cut off: memory had grown by more than %d MB, "+
		"in %v of virtual time.\n%s%s", maxGrowth/megabyte, virtualTime,
		b.describeMemoryUse(current), b.describeHotSpot(dumpsAfterMemoryLimit))
}

// pauseAtNextStep makes [Bubble.Step] block until resume is called.
func (b *Bubble) pauseAtNextStep() (resume func()) {
	pause := make(chan struct{})
	b.pause.Store(&pause)
	return func() {
		b.pause.Store(nil)
		close(pause)
	}
}
