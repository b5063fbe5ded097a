package site

import (
	"sync/atomic"

	"6.824/labrpc/labtest/words"
	"6.824/main/lab/internal/build/gotool"
	"6.824/main/lab/internal/play/catalog"
)

// An Activity is the phase that a [Job] is in. Its value is the key of a localized text, which may
// have the placeholders {done} and {total}.
type Activity string

// The phases of a job.
const (
	Preparing Activity = "play.progress.preparing"
	Waiting   Activity = "play.progress.waiting" // queued behind another job
	Compiling Activity = "play.progress.compiling"
	Linking   Activity = "play.progress.linking"
	Recording Activity = "play.progress.recording" // running the simulations of a tour
	Measuring Activity = "play.progress.measuring" // running the comparison of protocols
)

// A Step is a snapshot of a job's progress. Done and Total count units of work, such as packages.
// Total is 0 if the activity has nothing to count.
type Step struct {
	Activity Activity `json:"doing"`
	Done     int      `json:"done"`
	Total    int      `json:"total"`
}

// Describe describes the step as a sentence in lang.
func (s Step) Describe(lang words.Language) string {
	return catalog.Texts().Say(lang, string(s.Activity), "done", s.Done, "total", s.Total)
}

// Progress tracks the progress of one job. It is safe for concurrent use, and the zero value is
// ready to use.
type Progress struct {
	// Compiler counts the packages of a running build. During a build, it takes precedence over
	// the step that was passed to Set.
	Compiler gotool.Progress

	step  atomic.Pointer[Step]  // the latest argument of Set
	queue atomic.Pointer[Queue] // the queue in which the job is waiting, or nil
}

// Set records the job's current step.
func (p *Progress) Set(s Step) { p.step.Store(&s) }

// Step returns the job's current step. While the job waits in a [Queue], the step has the counts
// of the job that is running.
func (p *Progress) Step() Step {
	if queue := p.queue.Load(); queue != nil {
		if active := queue.activeJob.Load(); active != nil && active != p {
			step := active.Step()
			step.Activity = Waiting
			return step
		}
	}

	if started, total := p.Compiler.Packages(); started > 0 {
		if started < total {
			return Step{Activity: Compiling, Done: started, Total: total}
		}
		return Step{Activity: Linking}
	}

	if step := p.step.Load(); step != nil {
		return *step
	}
	return Step{Activity: Preparing}
}
