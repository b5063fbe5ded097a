package sync

import (
	"sync"
	"time"

	"6.824/labrpc/labtest/internal/stalls"
)

// A spin notices that somebody asks for a lock again and again: until this server is the leader,
// say. Virtual time would stand still for such a loop, and nobody would ever be elected.
type spin struct {
	mu        sync.Mutex
	asked     int       // since the last look at the clock
	since     time.Time // the last look
	impatient bool      // a goroutine had spun just before that
	spun      time.Time // when one last did
}

// lock notes that somebody asks for the lock, and lets time pass if it has stood still for long. A
// server may well need its lock hundreds of times at one instant. Once it spins, time passes after
// fewer turns, because each costs real time.
func (s *spin) lock() {
	const patience, pause = 1000, time.Millisecond
	s.mu.Lock()
	s.asked++
	if s.asked < patience && !(s.impatient && s.asked >= patience/20) {
		s.mu.Unlock()
		return
	}
	now := time.Now()
	spins := now.Equal(s.since)
	s.asked, s.since = 0, now
	if spins {
		s.since = now.Add(pause)
		s.spun = now
	}
	// Several goroutines that spin wake at different instants, so time moves between two looks.
	s.impatient = now.Sub(s.spun) <= pause
	s.mu.Unlock()
	if spins {
		time.Sleep(pause)
		stalls.Spun()
	}
}
