package system

import "time"

const (
	// maxUnthrottledRepeats is how often a process may repeat a request before it is slowed down.
	maxUnthrottledRepeats = 8
	// maxDistinctRequests is the number of requests after which all requests count as equal. This
	// catches polling loops whose requests contain a counter or a timestamp.
	maxDistinctRequests = 400

	// The enforced interval between equal requests is the time spent polling so far, divided by
	// pollIntervalDivisor, and at most maxPollInterval.
	pollIntervalDivisor = 8
	maxPollInterval     = 250 * time.Millisecond
)

// A pollHistory counts the requests that a process has made since it last did any work.
type pollHistory struct {
	start    time.Time // time of the first request
	total    int
	requests map[string]requestStats
}

// requestStats records how often and when a process has made one particular request.
type requestStats struct {
	count int
	last  time.Time
}

// ThrottlePolling slows down a process that keeps repeating a request, such as an RPC or a lookup
// of a file. Many workers wait for a task without sleeping, and their thousands of calls per second
// would be slow to simulate. A real process may be slow too, so the delay is not a fault.
func (p *Process) ThrottlePolling(request string) {
	now := time.Now()
	p.system.mu.Lock()
	delay := p.polls.add(request, now)
	p.system.mu.Unlock()

	if delay > 0 {
		time.Sleep(delay)
		p.Proceed()
	}
}

// add records a request and returns how long to delay it.
func (h *pollHistory) add(request string, now time.Time) time.Duration {
	if h.requests == nil {
		h.start = now
		h.requests = map[string]requestStats{}
	}
	h.total++
	if h.total > maxDistinctRequests {
		request = ""
	}

	stats := h.requests[request]
	var delay time.Duration
	if stats.count > maxUnthrottledRepeats {
		interval := min(now.Sub(h.start)/pollIntervalDivisor, maxPollInterval)
		remaining := interval - now.Sub(stats.last)
		// Wait for one interval at most. If concurrent goroutines queued up behind each other,
		// heartbeats would fall further and further behind.
		delay = max(0, min(interval, remaining))
	}
	h.requests[request] = requestStats{count: stats.count + 1, last: now.Add(delay)}
	return delay
}
