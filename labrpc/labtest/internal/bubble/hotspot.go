package bubble

import (
	"time"

	"6.824/labrpc/labtest/contract"
)

// describeHotSpot takes about numDumps goroutine dumps, and describes the loop in the code under
// test in which the bubble was most often working. The message is empty if no dump showed any work
// in that code.
func (b *Bubble) describeHotSpot(numDumps int) contract.Message {
	suspects := b.sampleByEntryFunction(numDumps)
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

// sampleByEntryFunction samples the stacks of the bubble's working goroutines. It groups them by
// their outermost function in the code under test, so that many short-lived goroutines that do the
// same job count as one suspect.
func (b *Bubble) sampleByEntryFunction(numDumps int) map[string]*suspect {
	const (
		interval   = 5 * time.Millisecond
		maxCPUTime = 2 * time.Second
		// With the race detector's scheduler, most dumps show no working goroutine.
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
