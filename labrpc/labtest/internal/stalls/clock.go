package stalls

// A clock is a vector clock over the requests for locks and channels (see [request]). It has one
// element per [Site] (position in the source) instead of one per goroutine, because a run has too
// many goroutines. Each element is the serial number of the site's latest request that happens
// before the event which the clock stamps.
//
// A clock is immutable.
type clock []uint32

// join returns the element-wise maximum of two clocks. It allocates only if that differs from c.
func (c clock) join(other clock) clock {
	if c.dominates(other) {
		return c
	}
	joined := make(clock, max(len(c), len(other)))
	copy(joined, c)
	for i, serial := range other {
		joined[i] = max(joined[i], serial)
	}
	return joined
}

// dominates reports whether c has every element of other, with at least the same value.
func (c clock) dominates(other clock) bool {
	if len(other) > len(c) {
		return false
	}
	for i, serial := range other {
		if serial > c[i] {
			return false
		}
	}
	return true
}
