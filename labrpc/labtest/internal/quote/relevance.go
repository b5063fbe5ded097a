package quote

import "slices"

// This file separates the steps (executed lines) that work on the data of a service built on Raft
// from the steps that only do bookkeeping. A report prefers the former.
//
// A waiter field is a field in which RPC handlers register to receive their results. A data field
// is any other field that can change after start-up. The applier is the goroutine that executes
// committed log entries.

// isBookkeeping reports whether s only keeps track of the waiting RPC handlers or of the position
// in the Raft log.
func (j *journal) isBookkeeping(s step) bool {
	if s.isWrite() && j.waiterFields[s.target()] {
		return true
	}
	if s.stringKeys() != nil { // the line uses a key of the store
		return false
	}
	tracksLog := j.appliers[s.Task] && s.mentions(bookkeepingNames)
	return tracksLog || s.readsAny(j.waiterFields)
}

// dependsOnData reports whether s writes the service's state, reads a data field, or uses a value
// that the same goroutine derived from a data field. For example, it is false for a switch on the
// kind of a request. It is always false for Raft's steps and for bookkeeping.
func (j *journal) dependsOnData(s step) bool {
	depends, cached := j.dependsCache[s.index]
	if cached || j.inRaft(s) || j.isBookkeeping(s) {
		return depends
	}
	// Store a provisional result to end the recursion: "return f()" and the steps of f are sources
	// of each other.
	j.dependsCache[s.index] = false
	passesData := func(source step) bool {
		// In shards[shardOf(key)], the calling line reads data, but passes none to shardOf.
		computesIndex := s.isEntry() && source.selectsElement()
		return source.Task == s.Task && !computesIndex && j.dependsOnData(source)
	}
	depends = s.isWrite() || s.readsAny(j.dataFields) ||
		slices.ContainsFunc(j.localSources(s), passesData)
	j.dependsCache[s.index] = depends
	return depends
}
