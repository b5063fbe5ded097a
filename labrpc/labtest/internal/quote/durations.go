package quote

import "time"

const (
	// maxSimultaneousGap is the longest time between two executed lines that a report treats as
	// simultaneous. After a longer gap, the report prints a timestamp.
	maxSimultaneousGap = 10 * time.Millisecond
	// stuckThreshold is how long a goroutine must wait, or repeat a request, to count as stuck.
	stuckThreshold = time.Second
	// recentSpan is how far before a failure an RPC still counts as recent. Only recent RPCs are
	// used to explain a lack of progress. The span covers a few election timeouts.
	recentSpan = 2 * time.Second
)

// Round rounds a duration to three significant digits, but never more coarsely than to seconds.
func Round(d time.Duration) time.Duration {
	unit := time.Nanosecond
	for d.Abs()/unit >= 1000 && unit < time.Second {
		unit *= 10
	}
	return d.Round(unit)
}
