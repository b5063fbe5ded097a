package sim

import "time"

// An ending is the part of a [World] that says whether and how the run has ended. A run ends when
// its scenario returns, when a check fails, or when it is cut short.
type ending struct {
	done     chan struct{} // closed when the run ends
	ended    bool          // whether done is closed
	cutShort bool          // whether the run was stopped before its scenario finished

	at    time.Duration // the virtual time of the end
	bytes int64         // the number of bytes that the network had carried by then
}

// end ends the run. It is idempotent. The caller must hold World.mu.
func (e *ending) end() {
	if !e.ended {
		e.ended = true
		close(e.done)
	}
}

// end is like [ending.end], but acquires w.mu itself.
func (w *World) end() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.ending.end()
}

// cutShort ends the run without waiting for the scenario to finish, so goroutines may leak.
func (w *World) cutShort() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.ending.cutShort = true
	w.ending.end()
}

// isOver reports whether the run has ended.
func (w *World) isOver() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.ending.ended
}
