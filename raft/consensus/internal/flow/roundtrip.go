package flow

import "time"

// roundTrip estimates the round-trip time of a link (RFC 6298). Replies echo sequence numbers, so
// retransmissions give valid samples, too, and Karn's algorithm is not needed.
type roundTrip struct {
	least, most time.Duration // bounds of the timeout

	smooth   time.Duration // smoothed round-trip time (SRTT); 0 before the first sample
	variance time.Duration // its variation (RTTVAR)
	latest   time.Duration
	backoff  int // number of times that the timeout was doubled since the last reply
}

func (r *roundTrip) sample(d time.Duration) {
	d = max(d, 1)
	if r.smooth == 0 {
		r.smooth, r.variance = d, d/2
	} else {
		r.variance += ((r.smooth - d).Abs() - r.variance) / 4
		r.smooth += (d - r.smooth) / 8
	}
	r.latest, r.backoff = d, 0
}

// reordering returns the age at which a message is presumed lost if a later one was answered. It
// allows for reordering by as much as replies have varied; RFC 8985 allows a fraction of the round
// trip.
func (r *roundTrip) reordering() time.Duration {
	return min(max(r.smooth, r.latest)+4*r.variance, r.most)
}

// timeout returns how long to wait for any reply since the last one.
func (r *roundTrip) timeout() time.Duration {
	if r.smooth == 0 {
		return r.most << r.backoff
	}
	return min(max(r.smooth+4*r.variance, r.least), r.most) << r.backoff
}

// backOff doubles the timeout, up to a factor of 8, until the next sample.
func (r *roundTrip) backOff() { r.backoff = min(r.backoff+1, 3) }
