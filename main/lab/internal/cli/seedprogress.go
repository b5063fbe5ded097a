package cli

import (
	"sync"
	"time"

	"6.824/main/internal/number"
	"6.824/main/internal/progress"
	"6.824/main/internal/screen"
	"6.824/main/lab/internal/run/runner"
)

const (
	// slowSeedThreshold is how long a seed must run before the progress line names it.
	slowSeedThreshold = 3 * time.Second

	// Bounds on the width of the progress bar, in columns.
	minBarWidth = 8
	maxBarWidth = 24
)

// A seedProgress counts the seeds of a run as they finish, and formats the progress line. Its
// methods are safe for concurrent use.
type seedProgress struct {
	out   screen.Screen // used only to translate the line
	start time.Time
	clock runner.Clock // tracks how long the current seeds have been running

	label     string        // optional text before the counts, such as "part 2C"
	timeLimit time.Duration // duration of a run with -for; 0 if the number of seeds is fixed

	mu           sync.Mutex // guards the fields below
	finished     int        // number of finished seeds, including the failed seeds
	failed       int
	remaining    int
	virtualTime  time.Duration
	lostMessages int64
	firstFailure string // short description of the first failure, or ""
}

// newSeedProgress returns the progress of a run of jobs that starts now.
func newSeedProgress(jobs []runner.Job, out screen.Screen) *seedProgress {
	p := &seedProgress{out: out, start: time.Now()}
	for _, job := range jobs {
		p.remaining += job.RemainingSeeds()
	}
	return p
}

// subscribe sets the options that make the runner report to p.
func (p *seedProgress) subscribe(opts *runner.Options) {
	opts.Clock = &p.clock
	opts.Notify = func(_ int, before, after runner.Snapshot) { p.update(before, after) }
}

// update counts a finished seed, given its job's counters from before and after the seed ran.
func (p *seedProgress) update(before, after runner.Snapshot) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.finished += after.Done - before.Done
	p.failed += after.Failed - before.Failed
	p.remaining += after.Remaining - before.Remaining
	p.virtualTime += after.Virtual - before.Virtual
	p.lostMessages += after.Lost - before.Lost
}

// setFirstFailure makes the progress line describe a failure, in place of the run's statistics.
func (p *seedProgress) setFirstFailure(description string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.firstFailure = description
}

func (p *seedProgress) elapsed() time.Duration { return time.Since(p.start) }

// line returns the progress line, such as "[██▌     ] 0:02 · 320/1,020 seeds · 1 failure · ...".
// It omits the bar if the terminal's width leaves no room, or if width is 0 (no terminal).
func (p *seedProgress) line(width int) string {
	text := number.Clock(p.elapsed()) + " · " + p.statistics()
	barWidth := min(width-screen.Columns(text)-len("[] "), maxBarWidth)
	if barWidth < minBarWidth {
		return text
	}
	return "[" + progress.Bar(barWidth, p.fractionDone()) + "] " + text
}

// fractionDone returns how much of the run is done, from 0 to 1.
func (p *seedProgress) fractionDone() float64 {
	if p.timeLimit > 0 {
		return min(1, p.elapsed().Seconds()/p.timeLimit.Seconds())
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	return float64(p.finished) / float64(max(p.finished+p.remaining, 1))
}

// statistics returns the progress line without the bar and the elapsed time. The most important
// figures come first, because a narrow terminal cuts off the end.
func (p *seedProgress) statistics() string {
	p.mu.Lock()
	defer p.mu.Unlock()

	total := p.finished + p.remaining
	seeds := p.out.Say("%s/%s seeds", number.Count(p.finished), number.Count(total))
	if p.timeLimit > 0 {
		seeds = number.Seeds(p.finished).In(p.out.Words)
	}
	if p.firstFailure != "" {
		failures := p.out.Say("%s (Ctrl-C to see): %s", number.Failures(p.failed), p.firstFailure)
		return progress.Join(p.label, seeds, failures, p.describeSlowSeed())
	}
	return progress.Join(
		p.label,
		seeds,
		number.Failures(p.failed).In(p.out.Words),
		p.describeSlowSeed(),
		p.out.Say("%s seeds/s", number.Rate(float64(p.finished)/p.elapsed().Seconds())),
		p.out.Say("%s virtual s", number.Count(int64(p.virtualTime.Seconds()))),
		p.out.Say("%s messages lost", number.Count(p.lostMessages)),
	)
}

// describeSlowSeed names the seed that has been running longest, or returns "" if no seed is slow.
func (p *seedProgress) describeSlowSeed() string {
	job, seed, elapsed := p.clock.Longest()
	if elapsed < slowSeedThreshold {
		return ""
	}
	return p.out.Say("%s/%s seed=%d has run for %s",
		job.Scenario.Suite, job.Scenario.Name, seed, number.Clock(elapsed))
}
