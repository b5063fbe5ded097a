package machinecheck

import "time"

// A Clock is the virtual time of a world in which nothing else happens.
type Clock interface {
	Now() time.Duration
	Sleep(time.Duration)
	Seed() int64
}

// MaxTime is the virtual time that [Subject.Search] may take. Go's clock ends soon after it.
const MaxTime = 200 * 365 * 24 * time.Hour

// The pauses of the rules on clocks. Each also changes all smaller parts of the date and the time.
const (
	minute = time.Minute + 1234567891
	hour   = time.Hour + minute
	day    = 24*time.Hour + hour
	year   = 400*24*time.Hour + day
)

// longestPause returns the bound on a seed's pauses. Reports add up the virtual time of all seeds,
// and a Duration ends at 292 years.
func longestPause(seed int64) time.Duration {
	switch {
	case seed == 1:
		return year
	case seed <= 100:
		return day
	case seed <= 1000:
		return hour
	}
	return minute
}

// pass lets up to d pass, and returns how much. Only shrinking uses up the clock's time.
func pass(clock Clock, d time.Duration) time.Duration {
	if clock.Now()+d >= MaxTime {
		return 0
	}
	d = min(d, longestPause(clock.Seed()))
	clock.Sleep(d)
	return d
}

// sleep lets time pass, as a call of the experiment.
func (e *experiment) sleep(d time.Duration) {
	if e.mistake == nil && e.clock != nil {
		slept := pass(e.clock, d)
		e.note("time.Sleep(%v)", slept.Round(time.Second))
	}
}
