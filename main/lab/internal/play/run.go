package play

import (
	"cmp"
	"testing"
	"time"

	"6.824/labrpc"
	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
	"6.824/main/lab/internal/play/catalog"
)

const (
	// tick is the smallest amount by which virtual time advances, such as after an action.
	tick = time.Microsecond

	// maxEvents limits the length of a run, and thereby the real time that a replay takes.
	maxEvents = 1_000_000

	// realTimeLimit is the real time that one simulation step or one check may take.
	realTimeLimit = 10 * time.Second
)

// A run is one execution of a script (a lab's setup and the user's actions) in a simulated world.
//
// The world runs on its own goroutines, inside a synctest bubble. The engine runs only while the
// world is paused, so the fields need no lock. See pause.go.
type run struct {
	script
	controls      []catalog.Control // the controls that the setup offers
	world         *Playground
	recorder      *recorder
	describeEvent func(sim.Event) []trace.Told // returns the timeline entries for an event

	// The handshake between the engine and the world.
	requests chan func()   // functions for the paused world to call; nil resumes the world
	paused   chan struct{} // the world sends on it whenever it is ready for a request
	exited   chan struct{} // closed when the simulation has ended or has hung

	// Pausing.
	now              time.Duration // virtual time of the latest pause
	numPauses        int           // number of pauses so far
	pauseAtNextEvent bool
	isFinalPause     bool  // the world has ended, but can still be inspected
	cues             []Cue // the breakpoints of the current command
	cueSeq           *int  // sequence number of the first event that matched a cue

	// Progress and outcome.
	numPerformed      int    // number of the script's actions that have been performed
	numReturnsChecked int    // number of client operations that were checked for linearizability
	goalReached       bool   // whether Lab.GoalReached has returned true
	hangReport        string // the simulator's explanation, if the world has hung
	verdict           Verdict

	// State for building frames, the updates sent to the web page.
	scene             *Scene        // the most recently captured scene
	newLinearizations []trace.Order // linearizations that the next frame must contain
	reportedActions   *actionCounts // as of the latest frame; nil forces resending the actions
}

// startRun starts a run of the script. It returns at the first pause, when the user takes over.
func (e *Engine) startRun(s script, policy retention) *run {
	r := &run{
		script:   s,
		controls: s.lab.ControlsFor(s.setup),
		requests: make(chan func()),
		paused:   make(chan struct{}),
		exited:   make(chan struct{}),
		verdict:  Verdict{State: VerdictOK},
		scene:    &Scene{},
	}
	r.recorder = newRecorder(policy, r.pauseIfNeeded)

	go r.simulate(e.T, r.simConfig(e.IsStudentCode), e.Playgrounds[s.lab.ID])
	r.waitForPause()
	r.describeEvent = labtest.Narrator(r.world.lab.DescribeEvent)
	r.updateVerdict()
	return r
}

// simConfig returns the configuration of the simulator for this run.
func (r *run) simConfig(isStudentCode bool) sim.Config {
	config := sim.Config{
		Label:     "play/" + r.lab.ID,
		Scenario:  r.setup.ID,
		Seed:      r.seed,
		Limit:     r.lab.EndTime() + time.Second,
		Patience:  realTimeLimit,
		MayLeak:   true,
		Learners:  isStudentCode, // the code is written against the course's API
		Inspect:   isStudentCode, // checks may read the servers' fields
		Recording: r.recorder,
		Last:      r.pauseBeforeExit, // called when the simulation ends
	}
	if isStudentCode {
		// The simulator reports deadlocks and recovers from panics on any goroutine only if stalls
		// (injected goroutine delays) are enabled. The playground never requests a stall.
		config.Stalls = sim.LongStalls
	}
	if delay := cmp.Or(r.delay, r.lab.Delay); delay > 0 {
		jitter := delay / 4
		config.Delay = labrpc.Uniform(delay-jitter, delay+jitter)
	}
	return config
}

// simulate runs the world until it ends or hangs.
func (r *run) simulate(t *testing.T, config sim.Config, start StartFunc) {
	defer close(r.exited)
	result := sim.Run(t, config, func(w *sim.World) {
		r.world = &Playground{
			World:      w,
			Setup:      r.setup,
			Delay:      r.delay,
			simControl: sim.Steer(w),
			recorder:   r.recorder,
		}
		r.world.simControl.Overlook(r.setup.IgnoredChecks...)
		r.world.lab = start(r.world)
		r.schedulePause(max(r.setup.StartTime, nextTick(w.Now())))
		w.Sleep(config.Limit)
	})
	r.hangReport = result.Frozen
}

// close stops the world and waits for it to exit.
func (r *run) close() {
	r.callInWorld(func() {
		r.isFinalPause = true
		r.world.simControl.Stop()
	})
	r.resume()
	<-r.exited
}

// An advanceMode tells [run.advance] whether to stop at the next event or only at the deadline.
type advanceMode int

const (
	untilDeadline advanceMode = iota
	untilNextEvent
)

// advance runs the world up to the deadline, and performs the script's actions on the way. It
// stops early if the run ends or an event matches a cue. If an action is impossible, advance
// discards that action and all later ones, and returns the reason.
func (r *run) advance(deadline time.Duration, mode advanceMode) *Text {
	defer r.updateVerdict()
	deadline = min(deadline, r.lab.EndTime())
	isSingleStep := mode == untilNextEvent
	for r.now < deadline && r.canContinue() {
		var err *Text
		r.callInWorld(func() { err = r.performDueActions() })
		if err != nil {
			return err
		}

		pauseTime := deadline
		if next := r.nextAction(); next != nil && next.At > r.now {
			pauseTime = min(deadline, next.At)
		}
		r.callInWorld(func() {
			r.pauseAtNextEvent = isSingleStep
			r.schedulePause(pauseTime)
		})
		r.resume()

		if r.hasExited() || (isSingleStep && r.now < pauseTime) {
			break
		}
		if r.goalReached || r.hasUncheckedReturns() {
			r.updateVerdict()
		}
	}
	return nil
}

// canContinue reports whether the current command may advance the world any further.
func (r *run) canContinue() bool {
	hasEnded := r.verdict.State != VerdictOK || r.isFinalPause || r.isAtLimit()
	return !hasEnded && r.cueSeq == nil
}

// isAtLimit reports whether the run has used up its virtual time or its number of events.
func (r *run) isAtLimit() bool {
	return r.now >= r.lab.EndTime() || r.recorder.historyLen > maxEvents
}

// nextAction returns the first action that has not been performed yet, or nil.
func (r *run) nextAction() *Action {
	if r.numPerformed == len(r.actions) {
		return nil
	}
	return &r.actions[r.numPerformed]
}

// performDueActions performs the pending actions scheduled at or before r.now. It must be called
// through [run.callInWorld].
func (r *run) performDueActions() *Text {
	for _, action := range r.actions[r.numPerformed:] {
		if action.At > r.now {
			break
		}
		if err := r.validate(&action); err != nil {
			r.actions = r.actions[:r.numPerformed]
			return wrapActionError(action, err)
		}
		r.world.startAction(r.numPerformed, action)
		r.numPerformed++
	}
	return nil
}

// validate normalizes the action, and returns the reason why it is impossible right now, or nil.
// It must be called through [run.callInWorld].
func (r *run) validate(action *Action) *Text {
	control, err := action.normalize(r.controls)
	if err != nil {
		return err
	}
	return r.world.newValidator().validate(control, *action)
}

// digest returns a hash of the history so far, or "" if the world has exited.
func (r *run) digest() string {
	var digest string
	r.callInWorld(func() { digest = r.world.simControl.Digest() })
	return digest
}
