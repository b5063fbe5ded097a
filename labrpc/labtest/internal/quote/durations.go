package quote

import "time"

const (
	// maxSimultaneousGap is the largest gap between two steps for which a report shows no
	// timestamp.
	maxSimultaneousGap = 10 * time.Millisecond
	// stuckAfter is how long a goroutine must wait, or repeat a request, to count as stuck.
	stuckAfter = time.Second
	// recentSpan is the final part of a run whose calls show why it makes no progress. It covers a
	// few election timeouts.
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
