package lab1

import (
	"math/rand/v2"
	"strings"
	"sync"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/disk"
	"6.824/labrpc/labtest/sim"
	"6.824/mr/mrtest/internal/system"
)

// faultTolerance cites the section of the paper that these scenarios test.
const faultTolerance = "MapReduce §3.3"

// faultTests returns our own scenarios. Their faults are those that the lab's rules allow: any
// worker may die or be slow at any time, and the coordinator may not.
func faultTests() []scenario {
	faulty := setup{app: wordCount, workers: 3, replaced: true, varied: true}
	late := faulty
	late.late = true
	twoAttempts := []contract.Part{"two attempts at a task at once"} // which part 1 does not add
	return []scenario{{
		Name: "TestSlowMap", Paper: "MapReduce §3.1", Seeds: 5, Run: noFaults,
		Setup: setup{app: slowLastMap, workers: 3, ordered: true},
		Doc:   "the last map task takes 5 s: no worker fails for lack of its files",
	}, {
		Name: "TestKills", Paper: faultTolerance, Seeds: 30, Setup: faulty,
		Doc: "workers are killed at any file operation or call, also within a write",
		Run: func(j *job) { j.strike(1, 0) },
	}, {
		Name: "TestFreezes", Paper: faultTolerance, Seeds: 60, Setup: faulty, Parts: twoAttempts,
		Doc: "workers freeze anywhere for more than 10 s, and go on as if nothing had happened",
		Run: func(j *job) { j.strike(0, 1) },
	}, {
		Name: "TestKillsAndFreezes", Paper: faultTolerance, Seeds: 50, Setup: faulty,
		Doc: "both, and a worker that wakes up may die a few steps later",
		Run: func(j *job) { j.strike(1, 2) }, Parts: twoAttempts,
	}, {
		Name: "TestLateWorkers", Seeds: 10, Setup: late, Run: noFaults,
		Doc: "workers start up to half a minute after the coordinator",
	}, {
		Name: "TestStalls", Paper: faultTolerance, Seeds: 30, Setup: faulty,
		Stalls: sim.LongStalls, Parts: twoAttempts,
		Doc: "the coordinator's goroutines stall while workers ask, report and time out",
		Run: func(j *job) {
			j.Stall(time.Minute, j.coordinator.Name())
			if j.Seed()%2 == 0 {
				j.strike(0, 1).nearTimeout = true
			}
		},
	}, {
		Name: "TestDataRaces", Seeds: 10, Stalls: sim.FreeRun, Setup: faulty,
		Doc: "goroutines run freely while workers ask, report and time out",
		Run: func(j *job) { j.strike(1, 0) },
	}}
}

// timeout is the time after which the lab lets a coordinator take a worker for dead.
const timeout = 10 * time.Second

// A striker kills and freezes workers as they take their steps.
type striker struct {
	*job
	kills, freezes int  // the odds of each
	nearTimeout    bool // frozen workers wake up at about the time when they are given up

	mu       sync.Mutex // never held while time passes
	rand     *rand.Rand
	rarity   int  // the higher, the fewer faults
	left     int  // how many there may still be
	maps     int  // how many calls of Map have returned
	reducing bool // Reduce has been called
	visits   map[site]int
	followUp map[*system.Process]int // steps until a process that has woken up is hit again
	sleepers []*sleeper
	// struck has the processes that are dead or frozen. Their other goroutines may begin steps in
	// the instant before the fault takes effect.
	struck map[*system.Process]bool
}

// A site is a step of the code in one phase, whatever file it is about. Both phases often share
// the function that renames a file or calls the coordinator.
type site struct {
	op, method string
	place      system.Place
	reducing   bool
}

// A sleeper is a frozen worker that waits for some steps of the others. So it wakes up while they
// are at work, however short that is.
type sleeper struct {
	from  time.Duration
	steps int
	file  string // if not "", only the steps about this file count
	wake  chan struct{}
}

// strike makes faults hit the job's workers. Low seeds have few, so that the first failure is
// likely to have a short story.
func (j *job) strike(kills, freezes int) *striker {
	s := &striker{job: j, kills: kills, freezes: freezes, rand: j.Rand("faults"),
		left: 2 + int(j.Seed()/10%5), visits: map[site]int{}, followUp: map[*system.Process]int{},
		struck: map[*system.Process]bool{}}
	s.rarity = 50 / s.left
	j.AtLeastInTen(countFaults, 5)
	j.fault = s.step
	return s
}

func (s *striker) step(p *system.Process, step system.Step) {
	if p.Name == s.coordinator.Name() {
		return
	}
	s.mu.Lock()
	hits := !s.struck[p] && s.hits(p, step)
	if hits {
		s.struck[p] = true
	}
	kills := hits && s.rand.IntN(s.kills+s.freezes) < s.kills
	s.mu.Unlock()
	switch {
	case kills:
		s.kill(p)
	case hits:
		s.freeze(p, step)
	}
}

// hits draws whether a fault hits a step. The odds fall with each visit of its site, so that a
// rename gets its share beside the many writes. s.mu is held.
func (s *striker) hits(p *system.Process, step system.Step) bool {
	for _, z := range s.sleepers {
		counts := step.Kind != system.Message && (z.file == "" || z.file == step.File)
		if counts && s.Now() > z.from {
			z.steps--
			if z.steps == 0 {
				close(z.wake)
			}
		}
	}
	s.followUp[p]--
	if s.followUp[p] == 0 {
		return true
	}
	if step.Op == system.MapReturns {
		s.maps++
	}
	at := site{step.Op, step.Method, step.Place, s.reducing}
	s.reducing = s.reducing || step.Op == "Reduce"
	s.visits[at]++
	// The map phase would use up most faults, so a third of the seeds spare it.
	spared := s.Seed()%3 == 0 && s.maps < len(books)
	if s.left == 0 || spared || s.isDone() || s.rand.IntN(s.rarity*(s.visits[at]+2)) != 0 {
		return false
	}
	s.left--
	return true
}

func (j *job) kill(p *system.Process) {
	j.Count(countFaults)
	j.Machine(p.Name).Crash(disk.Keep)
}

func (s *striker) freeze(p *system.Process, before system.Step) {
	s.mu.Lock()
	r := s.rand
	z := &sleeper{from: s.Now() + timeout, steps: 1 + r.IntN(1<<r.IntN(11)),
		wake: make(chan struct{})}
	afterDone := time.Duration(r.Int64N(int64(2 * time.Second)))
	longest := timeout + time.Duration(r.Int64N(int64(30*time.Second)))
	if s.nearTimeout {
		longest = timeout + time.Duration(r.Int64N(int64(time.Second)))
	}
	s.sleepers = append(s.sleepers, z)
	followUp := 0
	if r.IntN(2) == 0 {
		followUp = 1 + r.IntN(12)
	}
	// Two attempts at one task rarely meet in one file by chance. So a worker that is about to use
	// a file's name may wake up while another is writing that file, and is then hit again.
	byName := before.Kind == system.Use && strings.Contains(before.Op, ".") // os.Create, not Write
	if byName && r.IntN(2) == 0 {
		z.file, z.steps, followUp = before.File, 3+r.IntN(2), 1
	}
	if len(s.sleepers) >= mostFreezes {
		followUp = 0
	}
	s.mu.Unlock()

	s.Count(countFaults)
	m := s.Machine(p.Name)
	m.Pause()
	s.Go("the alarm of "+p.Name, func(a *sim.Actor) {
		deadline := time.After(longest)
		a.Sleep(timeout)
		select {
		case <-z.wake:
		case <-deadline:
		case <-s.done:
			a.Sleep(afterDone)
		}
		a.Sleep(time.Microsecond) // apart from the step that has woken it
		s.mu.Lock()
		s.followUp[p], s.struck[p] = followUp, false
		s.mu.Unlock()
		m.Resume()
	})
}

// mostFreezes ends a chain of freezes of which each follows up on the one before.
const mostFreezes = 8
