package labrpc

import (
	"sync"
	"time"
)

// A scheduler executes delayed events in real time. Most messages arrive at once and need none, so
// its goroutine starts with the first event.
type scheduler struct {
	bell chan struct{} // has room for one; wakes the goroutine

	mu      sync.Mutex
	heap    heap
	running bool
	stopped bool
	until   instant // when the goroutine will wake up; 0 if it is awake
}

// schedule adds an event to the heap.
func (s *scheduler) schedule(n *Network, due instant, m *message, o *timerEvent) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.stopped {
		return
	}
	if !s.running {
		s.running = true
		go s.run(n)
	}
	s.heap.push(due, m, o)
	if due < s.until {
		ring(s.bell)
	}
}

// stop ends the goroutine and drops all events.
func (s *scheduler) stop() {
	s.mu.Lock()
	s.stopped, s.heap = true, heap{}
	s.mu.Unlock()
	ring(s.bell)
}

func (s *scheduler) run(n *Network) {
	ended := false
	defer func() {
		if !ended { // a callback has called runtime.Goexit
			go s.run(n)
		}
	}()
	defer n.rescue()
	timer := time.NewTimer(0)
	timer.Stop()
	defer timer.Stop()
	for {
		x, wait, ok := s.next(n.driver.now())
		switch {
		case !ok:
			ended = true
			return
		case wait == 0:
			n.execute(x)
		case wait == never:
			<-s.bell
		default:
			timer.Reset(time.Duration(wait))
			select {
			case <-timer.C:
			case <-s.bell:
			}
		}
	}
}

// next removes and returns the first event if it is due. Otherwise it returns how long to wait. It
// reports false if the scheduler has been stopped.
func (s *scheduler) next(now instant) (x entry, wait instant, ok bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.stopped {
		return x, 0, false
	}
	switch s.until = s.heap.first(); {
	case s.until == never:
		return x, never, true
	case s.until > now:
		return x, s.until - now, true
	}
	s.until = 0
	return s.heap.pop(), 0, true
}

// ring wakes the goroutine that waits on bell, a channel with a buffer of one. It never blocks.
func ring(bell chan struct{}) {
	select {
	case bell <- struct{}{}:
	default:
	}
}
