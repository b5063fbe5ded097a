package cli

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"6.824/main/internal/number"
	"6.824/main/internal/progress"
	"6.824/main/lab/internal/runner"
)

// watch follows a run, for the progress line.
type watch struct {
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

func newWatch(plan []runner.Job) *watch {
	w := &watch{start: time.Now()}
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
	return fmt.Sprintf("%s/%s seed=%d has run for %s", job.Scenario.Suite, job.Scenario.Name, seed,
		number.Clock(took))
}

// line returns the progress line. A width of 0 means that the output is no terminal.
func (w *watch) line(width int) string {
	text := number.Clock(w.elapsed()) + " · " + w.facts()
	w.mu.Lock()
	defer w.mu.Unlock()
	if room := width - len([]rune(text)) - 3; room >= 8 {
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
	seeds := fmt.Sprintf("%s/%s seeds", number.Count(w.done), number.Count(w.done+w.left))
	if w.limit > 0 {
		seeds = number.Plural(w.done, "seed")
	}
	facts := []string{ // the most important first: a narrow terminal cuts the rest
		w.parts,
		seeds,
		number.Plural(w.failed, "failure"),
		w.longest(),
		number.Rate(float64(w.done)/w.elapsed().Seconds()) + " seeds/s",
		number.Count(int64(w.virtual.Seconds())) + " virtual s",
		number.Count(w.lost) + " messages lost",
		number.Count(w.faults) + " hit by faults",
	}
	facts = slices.DeleteFunc(facts, func(s string) bool { return s == "" })
	return strings.Join(facts, " · ")
}
