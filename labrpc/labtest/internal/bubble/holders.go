package bubble

import (
	"slices"
	"strings"
)

// The runtime does not record which goroutine holds a mutex. This file guesses the holder by
// comparing stack frames with the frame of a goroutine that waits for the mutex.

// A similarity rates how likely it is that two calls use the same mutex. Higher is more likely.
type similarity int

const (
	unrelated        similarity = iota
	sameReceiverType            // both are methods of the same type
	sameFunction                // both are in the same function or its closures
	sameReceiver                // both have the same object, probably the receiver, as argument
)

// likelyHolders returns the candidates that most likely hold the mutex for which waiter waits. If
// there is no evidence, it returns all candidates.
func likelyHolders(waiter *goroutine, candidates []goroutine) []goroutine {
	waitingCall, ok := waiter.innermostUserFrame()
	if !ok {
		return candidates
	}
	var holders []goroutine
	bestScore := unrelated
	for _, g := range candidates {
		score := unrelated
		for _, f := range g.userFrames() {
			score = max(score, rateSimilarity(waitingCall, f))
		}
		if score > bestScore {
			bestScore = score
			holders = nil
		}
		if score == bestScore {
			holders = append(holders, g)
		}
	}
	return holders
}

// findRecursiveLock checks whether waiter may be locking a mutex that it already holds. It returns
// the call, further out in waiter's stack, that may have locked the mutex first.
func findRecursiveLock(waiter *goroutine) (frame, bool) {
	frames := waiter.userFrames()
	for i := 1; i < len(frames); i++ {
		if rateSimilarity(frames[0], frames[i]) != unrelated {
			return frames[i], true
		}
	}
	return frame{}, false
}

// rateSimilarity compares a call that waits for a mutex with another call.
func rateSimilarity(waiting, other frame) similarity {
	if len(waiting.pointerArgs) > 0 && slices.Contains(other.pointerArgs, waiting.pointerArgs[0]) {
		return sameReceiver
	}
	if enclosingFunction(waiting.function) == enclosingFunction(other.function) {
		return sameFunction
	}
	if typ := receiverType(waiting.function); typ != "" && typ == receiverType(other.function) {
		return sameReceiverType
	}
	return unrelated
}

// enclosingFunction strips the suffix of a closure: it returns "p.F" for "p.F.func1.2".
func enclosingFunction(function string) string {
	name, _, _ := strings.Cut(function, ".func")
	return name
}

// receiverType returns "p.(*T)" for "p.(*T).M.func1", or "" if there is no pointer receiver.
func receiverType(function string) string {
	if i := strings.Index(function, ")."); i >= 0 {
		return function[:i+1]
	}
	return ""
}
