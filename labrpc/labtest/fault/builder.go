package fault

import (
	"math"
	"math/rand/v2"
	"slices"
	"time"

	"6.824/labrpc/labtest/disk"
)

// A builder helps a [Generator] to make a random schedule. Changing the order in which a generator
// draws its random numbers changes the schedule of every seed.
type builder struct {
	random   *rand.Rand
	span     time.Duration // the time by which all faults must end
	schedule Schedule      // the faults that have been added
}

// atRandomTimes calls addFaults at least once, with ascending times within the span. The intervals
// are exponentially distributed, with the given mean.
func (b *builder) atRandomTimes(meanInterval time.Duration, addFaults func(at time.Duration)) {
	latestStart := b.span * 9 / 10 // leaves each fault some time to have an effect
	at := b.exponential(min(meanInterval, b.span/2))
	for {
		addFaults(min(at, latestStart))
		at += b.exponential(meanInterval)
		if at >= b.span {
			return
		}
	}
}

// withoutOverlap is like atRandomTimes, but addFaults returns how long its faults last. addFaults
// is not called again until that time has passed.
func (b *builder) withoutOverlap(
	meanInterval time.Duration, addFaults func(at time.Duration) time.Duration,
) {
	var busyUntil time.Duration
	b.atRandomTimes(meanInterval, func(at time.Duration) {
		if at >= busyUntil {
			busyUntil = at + addFaults(at)
		}
	})
}

// add adds f with the given start and duration. It shortens f if necessary to end within the span.
func (b *builder) add(at, duration time.Duration, f Fault) {
	f.At = truncateToMillis(at)
	duration = min(duration, b.span-f.At)
	f.For = max(truncateToMillis(duration), time.Millisecond) // Zero would mean "until healed".
	b.schedule = append(b.schedule, f)
}

// truncateToMillis rounds t down to whole milliseconds, which keeps printed schedules readable.
func truncateToMillis(t time.Duration) time.Duration { return t.Truncate(time.Millisecond) }

// exponential returns one millisecond plus an exponentially distributed time with the given mean.
func (b *builder) exponential(mean time.Duration) time.Duration {
	return time.Millisecond + time.Duration(b.random.ExpFloat64()*float64(mean))
}

// millis returns a random duration from lo to hi milliseconds, inclusive.
func (b *builder) millis(lo, hi int) time.Duration {
	return time.Duration(lo+b.random.IntN(hi-lo+1)) * time.Millisecond
}

// probability returns a random number between lo and hi, rounded to two decimal places.
func (b *builder) probability(lo, hi float64) float64 {
	return math.Round(100*(lo+(hi-lo)*b.random.Float64())) / 100
}

// crashMode chooses at random what a crash does to unsynced writes.
func (b *builder) crashMode() disk.CrashMode {
	return oneOf(b.random, disk.Keep, disk.Lose, disk.Torn)
}

// oneOf returns a random element of choices. Repeat a choice to make it more likely.
func oneOf[T any](r *rand.Rand, choices ...T) T { return choices[r.IntN(len(choices))] }

// sample returns n distinct elements of names, in random order.
func sample(r *rand.Rand, names []string, n int) []string {
	shuffled := slices.Clone(names)
	r.Shuffle(len(shuffled),
		func(i, j int) { shuffled[i], shuffled[j] = shuffled[j], shuffled[i] })
	return shuffled[:n:n]
}

// nonEmptySubset returns a [sample] of random size, with at least one element.
func nonEmptySubset(r *rand.Rand, names []string) []string {
	return sample(r, names, 1+r.IntN(len(names)))
}

// without returns a copy of names that lacks the excluded ones.
func without(names []string, excluded ...string) []string {
	return slices.DeleteFunc(slices.Clone(names),
		func(name string) bool { return slices.Contains(excluded, name) })
}
