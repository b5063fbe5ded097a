package play

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"6.824/labrpc"
	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
	"6.824/main/lab/internal/play/catalog"
)

const (
	// tick is the least time that passes: after an action, and in a step.
	tick = time.Microsecond
	// mostEvents bounds a run, and so the time that it takes to repeat it.
	mostEvents = 1_000_000
	// patience is the real time that one step of the world, or one check, may take.
	patience = 10 * time.Second
)

// A script has everything that determines a history.
type script struct {
	lab     *catalog.Lab
	setup   *catalog.Setup
	seed    int64
	delay   time.Duration // of a message; 0 means the lab's
	actions []Action      // in order of time
}

// A run is a simulated world in a synctest bubble, and the state with which the engine controls
// the world from outside. The two take turns: while the world is held (paused), it executes the
// functions that the engine sends on orders.
type run struct {
	script
	controls []catalog.Control
	world    *Playground
	recorder *recorder
	narrate  func(sim.Event) []trace.Told

	orders chan func()   // for the world during a hold; nil ends the hold
	held   chan struct{} // the world says that it waits for an order
	gone   chan struct{} // closed when the bubble has ended or is frozen

	holds    int  // holds so far; of several scheduled holds, only the earliest takes effect
	stepping bool // the next event ends the advance
	over     bool // the world has ended, and is held for the last time
	reached  bool // the setup's goal has been reached
	frozen   string
	cues     []Cue // of the current command
	met      *int  // the first event that has met one of them

	now     time.Duration
	done    int // how many of the actions have happened
	verdict Verdict
	judged  int           // how many answers there were at the last check of the histories
	ordered []trace.Order // nil if the last frame had them
	scene   *Scene        // the latest
	listed  *[2]int       // how many actions the last frame had, and how many were done
}

// Verdict is what the checks say so far.
type Verdict struct {
	// State is "ok" while the run can go on. Otherwise it is "broken" if a check has failed,
	// "won", or "full" if the run has reached a limit.
	State string        `json:"state"`
	Check string        `json:"check,omitempty"`
	Paper string        `json:"paper,omitempty"`
	Text  string        `json:"text,omitempty"`
	Code  string        `json:"code,omitempty"` // the lines of the user's code that led there
	At    time.Duration `json:"at,omitempty"`
	Seq   int           `json:"seq,omitempty"` // of the event that has decided it
}

// startRun starts a run, and returns when the user can take over. With whole, its recorder forgets
// nothing.
func (e *Engine) startRun(s script, whole bool) *run {
	r := &run{script: s, controls: s.lab.Offers(s.setup), verdict: Verdict{State: "ok"},
		scene:  &Scene{},
		orders: make(chan func()), held: make(chan struct{}), gone: make(chan struct{})}
	r.recorder = &recorder{whole: whole, flying: map[call][]departure{}, saw: r.saw}
	c := sim.Config{Label: "play/" + s.lab.ID, Scenario: s.setup.ID, Seed: s.seed,
		Limit: s.lab.End() + time.Second, Patience: patience, MayLeak: true,
		Learners: e.Learners, Inspect: e.Learners, Recording: r.recorder,
		Last: func() {
			if !r.over {
				r.over = true
				r.hold()
			}
		}}
	if e.Learners {
		// No goroutine stalls, since the lab asks for none. But only in this mode does the
		// simulator report deadlocks, and survive a panic on any goroutine.
		c.Stalls = sim.LongStalls
	}
	if d := cmp.Or(s.delay, s.lab.Delay); d > 0 {
		c.Delay = labrpc.Uniform(d-d/4, d+d/4)
	}
	go r.live(e.T, c, e.Playgrounds[s.lab.ID])
	r.wait()
	r.narrate = labtest.Narrator(r.world.lab.Tell)
	r.judge()
	return r
}

func (r *run) live(t *testing.T, c sim.Config, start Start) {
	defer close(r.gone)
	r.frozen = sim.Run(t, c, func(w *sim.World) {
		r.world = &Playground{World: w, Setup: r.setup, Delay: r.delay, recorder: r.recorder,
			live: sim.Steer(w)}
		r.world.live.Overlook(r.setup.Overlooks...)
		r.world.lab = start(r.world)
		r.holdAt(max(r.setup.Begin, after(w.Now())))
		w.Sleep(c.Limit)
	}).Frozen
}

// after returns the next multiple of a tick.
func after(t time.Duration) time.Duration { return t.Truncate(tick) + tick }

// holdAt makes the world stop at a time, unless it stops before.
func (r *run) holdAt(at time.Duration) {
	holds := r.holds
	r.world.live.Hold(at, func() {
		if r.holds == holds && !r.world.Failed() {
			r.hold()
		}
	})
}

// hold pauses the world, and executes the engine's orders until it gets nil. It runs in the bubble.
func (r *run) hold() {
	r.holds++
	r.now = r.world.Now()
	r.stepping = false
	for {
		r.held <- struct{}{}
		order := <-r.orders
		if order == nil {
			return
		}
		r.obey(order)
	}
}

// obey executes an order. A panic in one of the lab's functions becomes a verdict, since the world
// must stay held.
func (r *run) obey(order func()) {
	defer func() {
		if p := recover(); p != nil {
			r.conclude(Verdict{Check: sim.NoPanic,
				Text: fmt.Sprint("the playground panicked: ", p)})
		}
	}()
	order()
}

// saw stops the world after an event that ends a step, meets a cue or must be judged, once the
// user has taken over.
func (r *run) saw(e *recorded) {
	if r.holds > 0 && r.setup.Goal && !r.reached {
		r.reached = r.world.lab.Won()
	}
	if r.met == nil && e.meets(r.cues) {
		r.met = new(e.Seq)
		r.stepping = true
	}
	if r.stepping || r.reached || e.Kind == trace.KindReturn && r.holds > 0 || e.Seq == mostEvents {
		r.stepping = false
		r.holdAt(after(e.At))
	}
}

// wait waits until the world is held.
func (r *run) wait() {
	select {
	case <-r.held:
	case <-r.gone:
	}
}

// inside calls f in the world, unless the world has ended.
func (r *run) inside(f func()) {
	select {
	case r.orders <- f:
		r.wait()
	case <-r.gone:
	}
}

// close ends the world.
func (r *run) close() {
	r.inside(func() {
		r.over = true
		r.world.live.Stop()
	})
	r.inside(nil)
	<-r.gone
}

// advance runs the world and the actions until a time, or with step until something has happened.
// It stops at an impossible action, and discards that action and all later ones.
func (r *run) advance(to time.Duration, step bool) (refused *Text) {
	defer r.judge()
	to = min(to, r.lab.End())
	for r.now < to && r.verdict.State == "ok" && !r.over && !r.full() && r.met == nil {
		stop := to
		r.inside(func() {
			for ; r.done < len(r.actions); r.done++ {
				a := r.actions[r.done]
				if a.At > r.now {
					stop = min(stop, a.At)
					return
				}
				refused = r.refuse(&a)
				if refused != nil {
					r.actions = r.actions[:r.done]
					refused = inAction(a, refused)
					return
				}
				r.world.perform(r.done, a)
			}
		})
		if refused != nil {
			return refused
		}
		r.inside(func() {
			r.stepping = step
			r.holdAt(stop)
		})
		r.inside(nil)
		if r.isGone() || (step && r.now < stop) {
			break
		}
		if r.reached || r.judged < r.recorder.answers {
			r.judge()
		}
	}
	return nil
}

func (r *run) isGone() bool {
	select {
	case <-r.gone:
		return true
	default:
		return false
	}
}

// refuse says why an action is impossible now, or returns nil. It is called in the world.
func (r *run) refuse(a *Action) *Text {
	c, wrong := a.check(r.controls)
	if wrong != nil {
		return wrong
	}
	v, _ := r.world.look()
	return v.refuse(c, *a)
}

// digest returns the hash of the history, "" if the world is gone.
func (r *run) digest() (digest string) {
	r.inside(func() { digest = r.world.live.Digest() })
	return digest
}

func (r *run) full() bool { return r.now >= r.lab.End() || r.recorder.seen > mostEvents }

// judge updates the verdict.
func (r *run) judge() {
	if r.isGone() {
		r.conclude(Verdict{Check: sim.TimeGoesOn, Text: r.frozen})
		return
	}
	if r.judged < r.recorder.answers {
		r.judged = r.recorder.answers
		var failure string
		failure, r.ordered = r.world.live.Linearize(patience)
		if strings.HasPrefix(failure, "undecided") { // too many open operations are no bug
			r.conclude(Verdict{State: "full", Text: failure})
		} else if failure != "" && !r.over {
			r.conclude(Verdict{Check: "linearizability", Text: failure})
		}
	}
	r.inside(func() {
		if v := r.world.live.Violation(); v != nil {
			text := strings.Join(append([]string{v.Text, v.Locks}, v.Mistakes...), "\n")
			r.conclude(Verdict{Check: v.Check, Paper: v.Paper, Text: strings.TrimSpace(text),
				Code: v.Code, Seq: decisive(v)})
		} else if r.reached {
			r.conclude(Verdict{State: "won"})
		}
	})
	if r.full() {
		r.conclude(Verdict{State: "full"})
	}
}

// decisive returns the event that has caused a violation, or 0 for the latest. A client that gets
// a wrong answer fails its check before the answer's arrival is recorded.
func decisive(v *sim.Violation) int {
	if n := len(v.Last); n > 0 && v.Last[n-1].At < v.At {
		return 0
	}
	return v.Seq
}

// conclude sets the verdict, unless there is one. If the setup's goal is to break the failed
// check, the user has won.
func (r *run) conclude(v Verdict) {
	if r.verdict.State != "ok" {
		return
	}
	if slices.Contains(r.setup.Wins, v.Check) {
		v.State = "won"
	}
	v.State = cmp.Or(v.State, "broken")
	v.At = r.now
	v.Seq = cmp.Or(v.Seq, r.recorder.seen-1)
	r.verdict = v
}
