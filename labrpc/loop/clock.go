package loop

import (
	"math"
	"time"
)

// A clock is the monotonic clock of a host, which may run too fast or too slow. It belongs to the
// loop's goroutine.
type clock struct {
	pace  func() float64 // returns the rate of the host's clock: see Host.Pace
	start time.Time      // when the clock was made
	wall  bool           // start has no monotonic clock, as in a bubble
	since time.Duration  // real time from start until the clock was last read
	read  time.Duration  // the time that the clock showed at that reading
	timer *time.Timer
	armed time.Duration // when the timer fires, as real time since start; 0 if never set
}

func newClock(h Host) clock {
	now := time.Now()
	return clock{pace: h.Pace, start: now, wall: now == now.Round(0)}
}

// elapsed returns the time since start. Without a monotonic clock, [time.Since] is slow.
func (c *clock) elapsed() time.Duration {
	if c.wall {
		return time.Duration(time.Now().UnixNano() - c.start.UnixNano())
	}
	return time.Since(c.start)
}

// now reads the clock: the time since its creation. A change of pace takes effect from the
// previous reading on.
func (c *clock) now() time.Duration {
	t := c.elapsed()
	d := t - c.since
	c.since = t
	if pace := c.pace(); pace != 1 {
		d = time.Duration(float64(d) * pace)
	}
	c.read += d
	return c.read
}

// when returns how long after start the clock reaches the given time, at its present pace.
func (c *clock) when(at time.Duration) time.Duration {
	d := max(at-c.read, 0)
	if pace := c.pace(); pace != 1 {
		d = time.Duration(min(math.Ceil(float64(d)/pace), math.MaxInt64/2))
	}
	return c.since + d
}

// wakeAt calls f when the clock reaches the given time, or earlier. The clock must just have been
// read. If the timer is already set for an earlier time, it stays: an unnecessary wake-up costs
// less than resetting the timer for each message that postpones a deadline.
func (c *clock) wakeAt(at time.Duration, f func()) {
	when := c.when(at)
	d := when - c.since
	if c.armed > c.since && when >= c.armed {
		return
	}
	c.armed = when
	if c.timer == nil {
		c.timer = time.AfterFunc(d, f)
	} else {
		c.timer.Reset(d)
	}
}

func (c *clock) stop() {
	if c.timer != nil {
		c.timer.Stop()
	}
}
