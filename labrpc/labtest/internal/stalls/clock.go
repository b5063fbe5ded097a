package stalls

// A clock is a vector clock that orders the requests for locks and channels in a run. Each
// [request] has a serial number, and is made at a [Site], which is a position in the source.
//
// A clock has one element per site instead of one per goroutine, because a run has too many
// goroutines. If c is the clock of an event, then c[i] is the serial number of the latest request
// at site i that happens before the event.
//
// A clock is immutable.
type clock []uint32

// join returns the element-wise maximum of two clocks. It allocates only if the result differs
// from c.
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

// dominates reports whether c is at least as long as other, and c[i] >= other[i] for every index i
// of other.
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
