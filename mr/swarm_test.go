package mr_test

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"net/http/httptest"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/disk"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
	"6.824/mr"
)

func init() {
	suite.Scenarios = append(suite.Scenarios, labtest.Scenario{
		Name: "TestWholeSwarm", Seeds: 200, Limit: 3 * time.Hour, Run: runSwarm,
		Doc: "the seed draws the jobs, all settings, the operator's changes and the faults",
	})
}

func TestWholeSwarm(t *testing.T) { suite.Test(t) }

const coordinatorName = "mr/coordinator"

// The swarm's own events, at which it aims faults.
const (
	eventChange  = "change"  // the operator has changed something
	eventReplace = "replace" // an earlier job's output is set aside
	eventCommit  = "commit"  // an output gets its final name
)

// swarm is an operator who runs jobs, one after the other, in one folder.
type swarm struct {
	*sim.World
	main     *sim.Machine // the coordinator's
	workers  []*sim.Machine
	folder   map[string]*sharedFile
	latency  time.Duration // of an operation on the folder
	readTime time.Duration // how much longer the coordinator takes to open a file

	job    *swarmJob
	splits []mr.Split
	ended  bool              // the job has succeeded, or has failed as it should
	output map[string]string // the files with which it has succeeded

	coordinators map[*sim.Process]*mr.Coordinator
	stopped      map[*sim.Process]bool // those that have ended by themselves
	hung         map[*sim.Process]bool // those whose function waits for closing
	closing      chan struct{}         // closed, and replaced, when the operator closes a job
}

func runSwarm(w *sim.World) {
	r := w.Rand("swarm")
	s := &swarm{World: w, folder: map[string]*sharedFile{}, stopped: map[*sim.Process]bool{},
		hung: map[*sim.Process]bool{}, closing: make(chan struct{}),
		coordinators: map[*sim.Process]*mr.Coordinator{},
		latency:      oneOf(r, 50*time.Microsecond, 2*time.Millisecond),
		readTime:     oneOf(r, 0, 0, 70*time.Millisecond, 900*time.Millisecond)}
	_, err := mr.NewCoordinator(oneOf(r, mr.Config{ID: "j", Reduces: 1},
		mr.Config{ID: "j", Files: []string{"in"}}))
	require.Error(w, err, "a job without map tasks or reduce tasks")
	w.Permit(func(fault.Fault, string) bool { return false }) // TestMishaps has the wrong disks
	s.main = s.add("coordinator", coordinatorName, s.bootCoordinator)
	for i := range w.Size("workers", oneOf(r, 1, 2, 3, 6, 12, 12)) {
		s.workers = append(s.workers, s.add("worker", fmt.Sprint("mr/worker", i), s.bootWorker))
	}
	jobs := w.Size("jobs", oneOf(r, 1, 2, 3))
	for n := range jobs {
		earlier := s.outputs()
		stopAims := s.aimFaults()
		s.submit(drawJob(w, fmt.Sprint("job", n)))
		s.disturb()
		abandoned := n < jobs-1 && r.IntN(3) == 0
		if abandoned {
			stopAims()
			continue
		}
		s.awaitEnd()
		stopAims()
		s.awaitEnd() // a fault may have hit the coordinator since
		s.close(earlier)
	}
	w.AtLeast("jobs ended", 1)
}

func (s *swarm) add(role, name string, boot func(*sim.Process) func()) *sim.Machine {
	s.AddRole(role, func(*sim.Actor) []string { return []string{name} })
	return s.AddMachine(name, boot)
}

func (s *swarm) machines() []*sim.Machine { return append(slices.Clone(s.workers), s.main) }

// submit replaces the job. The workers of the previous one have to notice that by themselves.
func (s *swarm) submit(j *swarmJob) {
	s.Annotate(coordinatorName, "gets the job %+v", j.jobSettings)
	if !j.doomed() {
		j.runModel(s.World)
	}
	s.main.Crash(disk.Keep)
	s.job, s.splits, s.ended = j, j.drawSplits(s.Rand(j.Name)), false
	for _, m := range s.machines() {
		m.Start()
	}
	s.Signal(eventChange, coordinatorName)
}

// aimFaults aims faults at the operator's changes, and one at each other event of the swarm.
func (s *swarm) aimFaults() (stop func()) {
	r := s.Rand("aims")
	var stops []func()
	for _, event := range []string{eventChange, eventReplace, eventCommit} {
		strike := oneOf(r, fault.Fault{Kind: fault.KindCrash, Mode: disk.Torn},
			fault.Fault{Kind: fault.KindCrashAtWrite, Mode: disk.Lose, N: 1 + r.IntN(6)},
			fault.Fault{Kind: fault.KindFailWrites, N: oneOf(r, 1, 2, -1)},
			fault.Fault{Kind: fault.KindHangDisk}, fault.Fault{Kind: fault.KindPause})
		strike.For = sim.LogUniform(r, 50*time.Millisecond, 2*time.Second)
		aim := fault.Aim{Fault: strike, Whom: fault.RoleAny, On: event, Name: event}
		if event == eventChange {
			aim.Every = strike.For
		}
		stops = append(stops, s.Self().Aim(aim))
	}
	return func() {
		for _, stop := range stops {
			stop()
		}
	}
}

// disturb lets the job run under random faults and the operator's changes.
func (s *swarm) disturb() {
	r := s.Rand("faults of " + s.job.Name)
	span := oneOf(r, time.Second, 3*time.Second, 6*time.Second)
	var names []string
	for _, m := range s.machines() {
		names = append(names, m.Name())
	}
	if r.IntN(3) > 0 {
		s.Inject(fault.Swarm(r, names, span,
			append(fault.GeneratorNames(), "stragglers", "zeroed-tails", "hung-disks")...))
	}
	end := s.Now() + span
	changes := s.Size("periods of "+s.job.Name, oneOf(r, 1, 2, 4, 6)) - 1
	for range changes {
		s.superviseFor(span / time.Duration(changes+1))
		if !s.ended {
			s.change(r)
		}
	}
	s.superviseFor(end - s.Now())
	s.Sleep(max(0, end-s.Now())) // until all random faults have begun
}

// change makes one of the changes that the operator or the folder may make.
func (s *swarm) change(r *rand.Rand) {
	m := oneOf(r, s.main, s.main, oneOf(r, s.workers...))
	switch r.IntN(6) {
	case 0:
		s.Annotate("", "the power fails")
		s.cutPower()
		for _, m := range s.machines() {
			m.Start()
		}
	case 1:
		s.Annotate("", "all workers are stopped")
		for _, m := range s.workers {
			s.hasStopped(m.Process())
			m.Crash(disk.Keep)
		}
	case 2:
		s.damage(r)
	default:
		m.Reboot()
	}
	s.Signal(eventChange, m.Name())
}

// cutPower stops all machines. Files that were not synced lose their second halves.
func (s *swarm) cutPower() {
	for _, m := range s.machines() {
		m.Crash(disk.Lose)
	}
	for _, f := range s.folder {
		if !f.synced {
			f.contents = slices.Clone(f.contents[:len(f.contents)/2])
		}
	}
}

// damage removes some of the job's work files, and flips a bit in others.
func (s *swarm) damage(r *rand.Rand) {
	s.job.diskErrors.Add(1)
	for _, name := range s.names("mr-" + s.job.Name) {
		f := s.folder[name]
		if len(f.contents) == 0 || strings.Contains(name, ".earlier-") || r.IntN(2) == 0 {
			continue
		}
		s.Annotate("", "the file %s is damaged or lost", name)
		f.contents = slices.Clone(f.contents)
		f.contents[r.IntN(len(f.contents))] ^= 1
		if r.IntN(2) == 0 {
			delete(s.folder, name)
		}
	}
}

// diskFailure matches the errors with which a job may end if disks fail.
var diskFailure = regexp.MustCompile(
	"no worker could write|can't be moved into place|can't write the journal")

// superviseFor restarts the processes that stop, until the time is up or the job has ended.
func (s *swarm) superviseFor(d time.Duration) {
	for end := s.Now() + d; s.Now() < end && !s.ended; {
		s.Sleep(100 * time.Millisecond)
		c := s.coordinators[s.main.Process()]
		if c != nil && s.main.Up() && c.Done() {
			s.judge(c)
		}
		for _, m := range s.machines() {
			if p := m.Process(); s.stopped[p] && !s.ended {
				if c != nil && p.Incarnation()%2 == 0 { // otherwise the lease has to end
					c.WorkerDied(workerName(p))
				}
				m.Reboot()
			}
		}
	}
}

// judge checks a job that its coordinator says is over.
func (s *swarm) judge(c *mr.Coordinator) {
	switch j, err := s.job, c.Err(); {
	case err != nil && diskFailure.MatchString(err.Error()) && j.diskErrors.Load() > 0:
		s.hasStopped(s.main.Process())
		return
	case j.doomed():
		require.ErrorContains(s, err, string(j.Flaw))
		require.Empty(s, c.Result().Outputs)
	default:
		require.NoError(s, err, "the job fails")
		s.output = s.outputs()
		if exact := s.checkResult(j, c.Result()); exact {
			require.Equal(s, j.output, s.output)
		} else {
			s.Count("jobs that skip good records")
			j.checkWithoutSuspects(s.World, s.output)
		}
	}
	s.ended = true
}

// checkResult compares a result with the model's. It reports false if the job has also skipped
// good records, which it may if faults have twice made one look deadly.
func (s *swarm) checkResult(j *swarmJob, r mr.Result) (exact bool) {
	assert.ElementsMatch(s, slices.Collect(maps.Keys(j.output)), r.Outputs)
	const skipped = "records skipped"
	if extra := r.Counters[skipped] - j.counters[skipped]; extra > 0 {
		assert.LessOrEqual(s, extra, j.mostGoodRecordsSkipped(), "good records that are skipped")
		assert.LessOrEqual(s, r.Counters["lines"], j.counters["lines"])
		assert.LessOrEqual(s, r.Counters["keys"], j.counters["keys"])
		return false
	}
	for _, name := range slices.Sorted(maps.Keys(j.counters)) {
		assert.Equal(s, j.counters[name], r.Counters[name], "the counter %q", name)
	}
	return true
}

// awaitEnd ends the present faults, and requires that the job ends.
func (s *swarm) awaitEnd() {
	s.Heal()
	s.ended = false
	s.superviseFor(20 * time.Minute)
	s.Ensure(s.ended, sim.CheckLiveness, "the job does not end")
}

// close requires that the workers leave and the network falls quiet. Then it closes the job.
// earlier is the output that was in the folder before the job.
func (s *swarm) close(earlier map[string]string) {
	c := s.coordinators[s.main.Process()]
	close(s.closing)
	s.closing = make(chan struct{})
	clear(s.hung)
	s.job.hangsLeft = 0
	s.Sleep(time.Minute)
	for _, m := range s.workers {
		s.Ensure(s.stopped[m.Process()], sim.CheckLiveness, "%s does not leave", m.Name())
	}
	sent := s.Counter(trace.KindSent)
	s.Sleep(5 * time.Second)
	require.Equal(s, sent, s.Counter(trace.KindSent), "requests after all workers have left")
	require.True(s, c.Idle(), "the coordinator is idle")
	page := httptest.NewRecorder()
	c.StatusPage().ServeHTTP(page, nil)
	require.NotContains(s, page.Body.String(), "running for")

	require.NoError(s, c.Close())
	s.Yield()
	if c.Err() == nil || !s.job.Journal {
		require.Empty(s, s.names("mr-"+c.ID()+"-"), "work files after Close")
	}
	s.cutPower()
	switch j := s.job; {
	case !j.doomed():
		require.Equal(s, s.output, s.outputs(), "the output after Close and a power failure")
	case len(earlier) > 0:
		require.Equal(s, earlier, s.outputs(), "the earlier output after a job has failed")
	}
	s.Count("jobs ended")
}
