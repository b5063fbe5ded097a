package system

import "sync"

// A latch signals a one-time event by closing a channel. Releasing a latch again has no effect.
type latch struct {
	done chan struct{} // closed when the latch is released
	once sync.Once
}

func newLatch() *latch { return &latch{done: make(chan struct{})} }

// release releases the latch, and reports whether this call was the first to do so.
func (l *latch) release() bool {
	isFirst := false
	l.once.Do(func() {
		close(l.done)
		isFirst = true
	})
	return isFirst
}

func (l *latch) isReleased() bool {
	select {
	case <-l.done:
		return true
	default:
		return false
	}
}
