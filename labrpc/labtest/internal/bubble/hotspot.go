package bubble

import (
	"time"

	"6.824/labrpc/labtest/contract"
)

// describeHotSpot describes the loop in which the code under test spends the most time. It finds
// the loop by sampling about numDumps goroutine dumps. The message is empty if no dump showed any
// work in that code.
func (b *Bubble) describeHotSpot(numDumps int) contract.Message {
	suspects := b.sampleByEntryFunction(numDumps)
	if b.hasUnreadableDumps.Load() {
		return describeUnreadableDumps()
	}
	if len(suspects) == 0 {
		return contract.Message{}
	}
	counts := map[string]int64{}
	total := 0
	for entry, s := range suspects {
		counts[entry] = int64(s.numSamples)
		total += s.numSamples
	}

	hottest := suspects[keyOfMax(counts)]
	return contract.Say(
		"Running or ready to run most often was %s, in %d of %d samples.\n\n%s\n",
		hottest.loopFrame().location(), hottest.numSamples, total, hottest.latest.text)
}

// sampleByEntryFunction samples the stacks of the bubble's working goroutines. It groups the
// samples by entry function, which is a goroutine's outermost function in the code under test.
// Many short-lived goroutines that do the same job thus form one group. Each group is returned as
// a suspect: a candidate for the hot spot.
func (b *Bubble) sampleByEntryFunction(numDumps int) map[string]*suspect {
	const (
		interval   = 5 * time.Millisecond
		maxCPUTime = 2 * time.Second
		// With the race detector's scheduler, most dumps show no working goroutine. Such dumps are
		// retried, up to this many times on average.
		retriesPerDump = 4
	)
	suspects := map[string]*suspect{}
	retries := retriesPerDump * numDumps
	start := cpuTime()
	for numDumps > 0 && cpuTime()-start < maxCPUTime {
		var p profile
		p.takeDump(b)
		if len(p.suspects) == 0 && retries > 0 {
			retries--
		} else {
			numDumps--
		}

		for _, worker := range p.suspects {
			stack := worker.recentStacks[0]
			entry := stack[0].function
			if suspects[entry] == nil {
				suspects[entry] = &suspect{latest: worker.latest}
			}
			suspects[entry].addSample(stack)
		}
		yieldFor(interval)
	}
	return suspects
}
