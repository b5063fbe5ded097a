package sync

import (
	"sync"
	"time"

	"6.824/labrpc/labtest/internal/stalls"
)

const (
	// callsPerCheck is the number of lock calls at one virtual instant that count as spinning. It
	// is high because a correct server may need its lock hundreds of times at one instant.
	callsPerCheck = 1000
	// callsPerCheckAfterSpin replaces callsPerCheck once spinning has been detected. The lower
	// limit makes the loop sleep sooner, which saves real time.
	callsPerCheckAfterSpin = 50
	// spinSleep is the virtual time for which a spinning goroutine is put to sleep.
	spinSleep = time.Millisecond
)

// A spinDetector detects a loop that acquires a lock over and over without blocking, for example
// to wait until its server is the leader. Such a loop would stop virtual time, so the awaited
// event could never happen.
type spinDetector struct {
	mu           sync.Mutex
	lockCalls    int       // number of lock calls since the last check
	countStart   time.Time // virtual time at which the current batch of calls began
	recentlySpun bool      // whether the last check was within spinSleep of lastSpin
	lastSpin     time.Time // virtual time at which spinning was last detected
}

// sleepIfSpinning must be called before each attempt to acquire the lock. If the caller is
// spinning, sleepIfSpinning sleeps briefly, so that virtual time advances.
func (s *spinDetector) sleepIfSpinning() {
	isSpinning := s.countCall()
	if isSpinning {
		time.Sleep(spinSleep)
		// Package clock also detects busy loops. Record the sleep, so that package clock does not
		// conclude that the loop blocked by itself.
		stalls.RecordSpin()
	}
}

// countCall counts one lock call. After each batch of calls it checks the clock, and reports
// spinning if virtual time has stood still for the whole batch.
func (s *spinDetector) countCall() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	batchSize := callsPerCheck
	if s.recentlySpun {
		batchSize = callsPerCheckAfterSpin
	}
	s.lockCalls++
	if s.lockCalls < batchSize {
		return false
	}

	now := time.Now()
	isSpinning := now.Equal(s.countStart)
	s.lockCalls = 0
	s.countStart = now
	if isSpinning {
		s.countStart = now.Add(spinSleep) // The next batch begins when the caller wakes up.
		s.lastSpin = now
	}
	// Several spinning goroutines wake at different instants, so time can advance a little between
	// two checks although the spinning continues.
	s.recentlySpun = now.Sub(s.lastSpin) <= spinSleep
	return isSpinning
}
