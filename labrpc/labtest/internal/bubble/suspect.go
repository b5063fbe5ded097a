package bubble

import (
	"strings"
)

// maxRecentStacks is the number of sampled stacks that are kept per suspect.
const maxRecentStacks = 32

// A suspect is a goroutine that may be running a busy loop, because goroutine dumps have shown it
// working in the code under test.
type suspect struct {
	latest       goroutine // the goroutine's entry in a recent dump
	numSamples   int       // number of times that it was seen working
	recentStacks [][]frame // sampled stacks: only the code under test, outermost call first

	// hasRun is true if the goroutine is known to have executed between two samples, because its
	// stack changed or it started a goroutine. If hasRun is false, the goroutine may merely be
	// waiting for a CPU.
	hasRun bool
}

// addSample records that the goroutine was seen working with the given stack.
func (s *suspect) addSample(stack []frame) {
	s.numSamples++
	s.recentStacks = append(s.recentStacks, stack)
	if len(s.recentStacks) > maxRecentStacks {
		s.recentStacks = s.recentStacks[1:]
	}
}

// score rates how likely it is that s runs the busy loop.
func (s *suspect) score() int {
	const (
		// The goroutine woke from a sleep but never ran, so it is probably waiting for a CPU.
		starvedWeight = 1
		// The samples do not show whether the goroutine ran.
		unknownWeight = 2
		// The goroutine is known to have run.
		runningWeight = 3
	)
	switch {
	case s.hasRun:
		return runningWeight * s.numSamples
	case strings.HasPrefix(s.latest.stack, "time.Sleep("):
		return starvedWeight * s.numSamples
	default:
		return unknownWeight * s.numSamples
	}
}

// loopFrame guesses where the loop is. The sampled stacks share the outer calls that lead to the
// loop, and differ in the inner calls that the loop's body makes. So loopFrame finds the innermost
// function that nearly all stacks share. Among the samples of that function, it returns the frame
// with the lowest line number.
func (s *suspect) loopFrame() frame {
	const minAgreementPercent = 90
	stacks := largestGroup(s.recentStacks, 0)
	for depth := 0; ; depth++ {
		deeper := largestGroup(stacks, depth+1)
		if 100*len(deeper) < minAgreementPercent*len(stacks) {
			return earliestFrame(stacks, depth)
		}
		stacks = deeper
	}
}

// largestGroup returns the largest subset of stacks that have the same call at the given depth.
func largestGroup(stacks [][]frame, depth int) [][]frame {
	var largest [][]frame
	for _, stack := range stacks {
		var group [][]frame
		for _, other := range stacks {
			if haveSameCall(stack, other, depth) {
				group = append(group, other)
			}
		}
		if len(group) > len(largest) {
			largest = group
		}
	}
	return largest
}

// haveSameCall reports whether two stacks are in the same function at the given depth, and have
// called it from the same line.
func haveSameCall(a, b []frame, depth int) bool {
	if depth >= len(a) || depth >= len(b) || a[depth].function != b[depth].function {
		return false
	}
	return depth == 0 || a[depth-1].position == b[depth-1].position
}

// earliestFrame returns the frame with the lowest known line number at the given depth of stacks.
func earliestFrame(stacks [][]frame, depth int) frame {
	earliest := stacks[0][depth]
	for _, stack := range stacks {
		line := stack[depth].lineNumber()
		isEarlier := line > 0 && line < earliest.lineNumber()
		if isEarlier || earliest.lineNumber() == 0 {
			earliest = stack[depth]
		}
	}
	return earliest
}
