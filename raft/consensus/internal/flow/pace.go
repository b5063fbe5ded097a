package flow

import "time"

// pace is the congestion control of a link: it bounds the bytes in flight, and the size of one
// message.
//
// Data that exceeds a link's capacity queues, and delays whatever is sent next, heartbeats
// included. Queueing shows as a longer round trip. While round trips stay close to the minimum,
// the window doubles every round. Then the bytes in flight, divided by their round-trip time, give
// the link's bandwidth, and the window becomes what the link carries in the minimum round trip
// plus maxDelay, the time that a heartbeat may queue. Losses are ignored, since they say little
// about capacity: this resembles BBR rather than most other TCPs.
//
// Old measurements expire: a window that is not filled shrinks.
type pace struct {
	maxDelay  time.Duration
	maxWindow int           // bytes
	window    int           // bytes
	minRTT    time.Duration // 0 before the first sample
	bandwidth float64       // bytes per nanosecond: the best of the last round

	// Of the current round, which ends with the reply to a message that was sent after it began:
	roundEnd       int           // the sequence number of that message
	roundMinRTT    time.Duration // minimum round-trip time
	roundBandwidth float64       // maximum bandwidth
	roundPeak      int           // maximum bytes in flight
}

const (
	initialWindow  = 16 << 10 // bytes: sent before anything is known of a link
	minMessageSize = 4 << 10  // bytes: smaller messages would be mostly headers
)

func newPace(maxDelay time.Duration, maxWindow int) pace {
	return pace{maxDelay: maxDelay, maxWindow: maxWindow, window: min(initialWindow, maxWindow),
		roundMinRTT: never}
}

// sent records the number of bytes now in flight.
func (p *pace) sent(inflight int) { p.roundPeak = max(p.roundPeak, inflight) }

// answered records the reply to message seq, sent when inflight bytes were in flight. next is the
// sequence number of the next message.
func (p *pace) answered(seq int, rtt time.Duration, inflight, next int) {
	rtt = max(rtt, 1)
	if p.minRTT == 0 || rtt < p.minRTT {
		p.minRTT = rtt
	}
	p.roundMinRTT = min(p.roundMinRTT, rtt)
	p.roundBandwidth = max(p.roundBandwidth, float64(inflight)/float64(rtt))
	if seq < p.roundEnd {
		return
	}
	initial := min(initialWindow, p.maxWindow)
	capacity := p.bytesIn(p.minRTT+p.maxDelay, p.roundBandwidth)
	switch {
	case 2*p.roundPeak < p.window:
		p.window = 2 * p.roundPeak
	case p.roundMinRTT > p.minRTT+p.maxDelay/2:
		if p.window == initial && p.roundMinRTT > p.minRTT+p.maxDelay {
			p.minRTT = p.roundMinRTT // too little data to queue: the path has become longer
		}
		p.window = capacity
	case p.roundBandwidth > 1.2*p.bandwidth: // the link has carried everything so far
		p.window = 2 * min(p.window, capacity)
	default:
		p.window = max(p.window, capacity) * 9 / 8
	}
	p.window = max(min(p.window, p.maxWindow), initial)
	p.bandwidth, p.roundEnd = p.roundBandwidth, next
	p.roundMinRTT, p.roundBandwidth, p.roundPeak = never, 0, 0
}

// messageSize returns the number of bytes to put into one message: what the link carries in a
// quarter of maxDelay or, on a long path, an eighth of the window.
func (p *pace) messageSize() int {
	quarter := p.bytesIn(p.maxDelay/4, p.bandwidth)
	return max(min(max(quarter, p.window/8), p.window/2), minMessageSize)
}

// bytesIn returns how many bytes a link carries in d, up to maxWindow: more may not fit in an int.
func (p *pace) bytesIn(d time.Duration, bandwidth float64) int {
	return int(min(bandwidth*float64(d), float64(p.maxWindow)))
}
