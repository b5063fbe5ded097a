package site

import (
	"sync"
	"sync/atomic"

	"6.824/labrpc/labtest/words"
	"6.824/main/lab/internal/build/gotool"
	"6.824/main/lab/internal/play/catalog"
)

// An Activity is what a job is doing. It is the key of a text with {done} and {total}.
type Activity string

// The activities.
const (
	Preparing Activity = "play.progress.preparing"
	Waiting   Activity = "play.progress.waiting" // for another job, whose numbers these are
	Compiling Activity = "play.progress.compiling"
	Linking   Activity = "play.progress.linking"
	Recording Activity = "play.progress.recording"
	Measuring Activity = "play.progress.measuring"
)

// A Step says how far a job is. Total is 0 if there is nothing to count.
type Step struct {
	Doing Activity `json:"doing"`
	Done  int      `json:"done"`
	Total int      `json:"total"`
}

// Say returns the step as a sentence.
func (s Step) Say(lang words.Language) string {
	return catalog.Texts().Say(lang, string(s.Doing), "done", s.Done, "total", s.Total)
}

// Progress is where a job reports its steps. The zero value is ready for use.
type Progress struct {
	Compiler gotool.Progress // while it compiles, that is the step

	step  atomic.Pointer[Step]
	queue atomic.Pointer[Queue] // in which the job waits
}

// Set reports a step.
func (p *Progress) Set(s Step) { p.step.Store(&s) }

// Step returns the current step.
func (p *Progress) Step() Step {
	if q := p.queue.Load(); q != nil {
		if first := q.first.Load(); first != nil && first != p {
			ahead := first.Step()
			return Step{Waiting, ahead.Done, ahead.Total}
		}
	}
	if begun, total := p.Compiler.Packages(); begun > 0 && begun < total {
		return Step{Compiling, begun, total}
	} else if begun > 0 {
		return Step{Doing: Linking}
	}
	if s := p.step.Load(); s != nil {
		return *s
	}
	return Step{Doing: Preparing}
}

// A Queue runs jobs one at a time. Two at once would both compile the packages that they share.
type Queue struct {
	turn  sync.Mutex
	first atomic.Pointer[Progress]
}

// Enter waits for the turn of the job that reports to p.
func (q *Queue) Enter(p *Progress) (leave func()) {
	p.queue.Store(q)
	q.turn.Lock()
	p.queue.Store(nil)
	q.first.Store(p)
	return func() {
		q.first.Store(nil)
		q.turn.Unlock()
	}
}
