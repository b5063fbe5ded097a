package lab1

import (
	"math/rand/v2"
	"strings"
	"sync"
	"time"

	"6.824/labrpc/labtest/disk"
	"6.824/labrpc/labtest/sim"
	"6.824/mr/mrtest/internal/system"
)

// countFaults names the counter of the workers that were killed or frozen.
const countFaults = "faults"

// A faultMix selects the faults that an [injector] causes.
type faultMix struct {
	killWeight, freezeWeight int  // relative frequencies
	wakesNearTimeout         bool // frozen workers wake up within a second after taskTimeout
}

// An injector kills and freezes workers at randomly chosen steps (see [system.Step]).
type injector struct {
	faultMix
	job *job

	mu            sync.Mutex // never held while virtual time passes
	rand          *rand.Rand
	rarity        int // the probability of a fault is inversely proportional to this
	faultsLeft    int // the remaining budget, which follow-up faults do not use
	mapsReturned  int
	inReducePhase bool
	visits        map[faultSite]int
	freezes       []*freeze

	// stepsToFollowUp counts down to a follow-up fault, which hits a worker soon after a freeze.
	stepsToFollowUp map[*system.Process]int
	// isHit marks dead and frozen processes. Their other goroutines may still begin steps in the
	// instant before the fault takes effect.
	isHit map[*system.Process]bool
}

// A faultSite identifies an operation in the code under test. It includes the phase, because map
// and reduce tasks often share the function that renames a file or calls the coordinator.
type faultSite struct {
	op, method    string
	place         system.Place
	inReducePhase bool
}

// A freeze is the plan for waking up a frozen worker. Once the worker's task has timed out, the
// worker waits for a number of steps of the other workers. It therefore tends to wake up while they
// are busy, however briefly that is.
type freeze struct {
	countFrom time.Duration // only steps after this time count
	file      string        // if set, only steps on this file count
	stepsLeft int
	wake      chan struct{} // closed when stepsLeft reaches 0

	maxDuration     time.Duration
	delayAfterDone  time.Duration // how much longer the freeze lasts if the job ends first
	stepsToFollowUp int           // 0 for no follow-up fault
}

// injectFaults makes random faults hit the job's workers.
func (j *job) injectFaults(mix faultMix) {
	// The budget cycles from 2 to 6 faults, and changes every ten seeds. Low seeds have the fewest
	// faults, so the first failure that a user sees is likely to be simple.
	budget := 2 + int(j.Seed()/10%5)
	const baseRarity = 50
	in := &injector{
		faultMix:        mix,
		job:             j,
		rand:            j.Rand("faults"),
		rarity:          baseRarity / budget,
		faultsLeft:      budget,
		visits:          map[faultSite]int{},
		stepsToFollowUp: map[*system.Process]int{},
		isHit:           map[*system.Process]bool{},
	}
	j.AtLeastInTen(countFaults, 5) // require five faults per ten seeds
	j.injectFault = in.onStep
}

// onStep may kill or freeze a worker that begins a step.
func (in *injector) onStep(p *system.Process, step system.Step) {
	if !in.job.isWorker(p) {
		return
	}
	in.mu.Lock()
	isChosen := in.drawHit(p, step)
	if !isChosen {
		in.mu.Unlock()
		return
	}
	in.isHit[p] = true
	kills := in.rand.IntN(in.killWeight+in.freezeWeight) < in.killWeight
	in.mu.Unlock()

	if kills {
		in.job.kill(p)
	} else {
		in.freeze(p, step)
	}
}

// drawHit counts a step and decides whether a fault hits it. in.mu must be held.
func (in *injector) drawHit(p *system.Process, step system.Step) bool {
	if in.isHit[p] {
		return false
	}
	in.advanceFreezes(step)
	in.stepsToFollowUp[p]--
	if in.stepsToFollowUp[p] == 0 {
		return true
	}

	site := faultSite{
		op:            step.Op,
		method:        step.Method,
		place:         step.Place,
		inReducePhase: in.inReducePhase,
	}
	in.visits[site]++
	switch step.Op {
	case system.OpMapReturn:
		in.mapsReturned++
	case system.OpReduce:
		in.inReducePhase = true
	}

	// The map phase would use up most of the budget, so every third seed has no faults in it.
	savesBudget := in.job.Seed()%3 == 0 && in.mapsReturned < len(inputNames)
	if in.faultsLeft == 0 || savesBudget || in.job.isDone() {
		return false
	}
	// The probability falls with each visit of a site. Otherwise nearly all faults would hit the
	// many writes, and none the few renames.
	oneIn := in.rarity * (in.visits[site] + 2)
	if in.rand.IntN(oneIn) != 0 {
		return false
	}
	in.faultsLeft--
	return true
}

// advanceFreezes counts a step toward the wake-up of each frozen worker. in.mu must be held.
func (in *injector) advanceFreezes(step system.Step) {
	if step.Kind == system.KindMessage {
		return
	}
	for _, f := range in.freezes {
		matchesFile := f.file == "" || f.file == step.File
		if !matchesFile || in.job.Now() <= f.countFrom {
			continue
		}
		f.stepsLeft--
		if f.stepsLeft == 0 {
			close(f.wake)
		}
	}
}

func (j *job) kill(p *system.Process) {
	j.Count(countFaults)
	j.Machine(p.Name).Crash(disk.Keep)
}

// freeze pauses a worker before step takes effect, and resumes it after more than taskTimeout.
func (in *injector) freeze(p *system.Process, step system.Step) {
	plan := in.planFreeze(step)
	in.job.Count(countFaults)
	machine := in.job.Machine(p.Name)
	machine.Pause()

	in.job.Go("the alarm of "+p.Name, func(a *sim.Actor) {
		deadline := time.After(plan.maxDuration)
		a.Sleep(taskTimeout)
		select {
		case <-plan.wake:
		case <-deadline:
		case <-in.job.done:
			a.Sleep(plan.delayAfterDone)
		}
		a.Sleep(time.Microsecond) // resume strictly after the step that caused the wake-up

		in.mu.Lock()
		in.stepsToFollowUp[p] = plan.stepsToFollowUp
		in.isHit[p] = false
		in.mu.Unlock()
		machine.Resume()
	})
}

const (
	maxWakeStepsLog2   = 10 // a frozen worker waits for at most 2^10 steps of the others
	maxStepsToFollowUp = 12
	maxChainedFreezes  = 8 // follow-up faults stop at this many freezes, so that the job can end
)

// planFreeze draws and registers the plan for a worker that freezes at step.
func (in *injector) planFreeze(step system.Step) *freeze {
	in.mu.Lock()
	defer in.mu.Unlock()
	plan := &freeze{countFrom: in.job.Now() + taskTimeout, wake: make(chan struct{})}
	maxSteps := 1 << in.rand.IntN(maxWakeStepsLog2+1)
	plan.stepsLeft = 1 + in.rand.IntN(maxSteps)
	plan.delayAfterDone = randomDuration(in.rand, 2*time.Second)
	plan.maxDuration = taskTimeout + randomDuration(in.rand, 30*time.Second)
	if in.wakesNearTimeout {
		plan.maxDuration = taskTimeout + randomDuration(in.rand, time.Second)
	}
	if in.rand.IntN(2) == 0 {
		plan.stepsToFollowUp = 1 + in.rand.IntN(maxStepsToFollowUp)
	}

	// Two attempts at a task rarely use a file at the same time by chance. So a worker that is
	// about to change a file by its path (with "os.Create", say, as opposed to "Write") may wake up
	// three or four steps into another worker's use of that file, and is then hit again at once.
	usesPath := step.Kind == system.KindFileIO && strings.Contains(step.Op, ".")
	if usesPath && in.rand.IntN(2) == 0 {
		plan.file = step.File
		plan.stepsLeft = 3 + in.rand.IntN(2)
		plan.stepsToFollowUp = 1
	}

	in.freezes = append(in.freezes, plan)
	if len(in.freezes) >= maxChainedFreezes {
		plan.stepsToFollowUp = 0
	}
	return plan
}
