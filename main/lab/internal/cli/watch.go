package cli

import (
	"sync"
	"time"

	"6.824/main/internal/number"
	"6.824/main/internal/progress"
	"6.824/main/internal/screen"
	"6.824/main/lab/internal/run/runner"
)

// watch follows a run, for the progress line.
type watch struct {
	out   screen.Screen // has the language
	start time.Time
	clock runner.Clock

	parts string        // the parts of a grading scheme that are running; "" in lab run
	limit time.Duration // -for; 0 if the seeds are counted

	mu           sync.Mutex
	done, failed int
	left         int // seeds still to run
	virtual      time.Duration
	lost, faults int64
}

func newWatch(plan []runner.Job, out screen.Screen) *watch {
	w := &watch{out: out, start: time.Now()}
	for _, job := range plan {
		w.left += job.Left()
	}
	return w
}

// update adds the change of a tally after a seed.
func (w *watch) update(before, after runner.Snapshot) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.done += after.Done - before.Done
	w.failed += after.Failed - before.Failed
	w.left += after.Left - before.Left
	w.virtual += after.Virtual - before.Virtual
	w.lost += after.Lost - before.Lost
	w.faults += after.Faults - before.Faults
}

func (w *watch) elapsed() time.Duration { return time.Since(w.start) }

// patience is the time after which a seed is worth mentioning.
const patience = 3 * time.Second

// longest names the seed that has been running for the longest time, if that is long.
func (w *watch) longest() string {
	job, seed, took := w.clock.Longest()
	if took < patience {
		return ""
	}
	return w.out.Say("%s/%s seed=%d has run for %s", job.Scenario.Suite, job.Scenario.Name, seed,
		number.Clock(took))
}

// line returns the progress line. A width of 0 means that the output is no terminal.
func (w *watch) line(width int) string {
	text := number.Clock(w.elapsed()) + " · " + w.facts()
	w.mu.Lock()
	defer w.mu.Unlock()
	if room := width - screen.Columns(text) - 3; room >= 8 {
		share := float64(w.done) / float64(max(w.done+w.left, 1))
		if w.limit > 0 {
			share = min(1, w.elapsed().Seconds()/w.limit.Seconds())
		}
		text = "[" + progress.Bar(min(room, 24), share) + "] " + text
	}
	return text
}

// facts returns how far the run is, without its time.
func (w *watch) facts() string {
	w.mu.Lock()
	defer w.mu.Unlock()
	seeds := w.out.Say("%s/%s seeds", number.Count(w.done), number.Count(w.done+w.left))
	if w.limit > 0 {
		seeds = number.Seeds(w.done).In(w.out.Words)
	}
	return progress.Join( // the most important first: a narrow terminal cuts the rest
		w.parts,
		seeds,
		number.Failures(w.failed).In(w.out.Words),
		w.longest(),
		w.out.Say("%s seeds/s", number.Rate(float64(w.done)/w.elapsed().Seconds())),
		w.out.Say("%s virtual s", number.Count(int64(w.virtual.Seconds()))),
		w.out.Say("%s messages lost", number.Count(w.lost)),
		w.out.Say("%s hit by faults", number.Count(w.faults)))
}
