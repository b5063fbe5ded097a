package lab1

import (
	"fmt"
	"path"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/sim"
	"6.824/mr/mrtest/internal/jobcheck"
	"6.824/mr/mrtest/internal/memfs"
	"6.824/mr/mrtest/internal/system"
)

// Parameters that the course's lab prescribes.
const (
	numReduceTasks = 10
	// taskTimeout is the time after which a coordinator may assume that a worker is dead.
	taskTimeout = 10 * time.Second
)

// A setup is the configuration of a scenario's job.
type setup struct {
	app        app
	numWorkers int

	replacesWorkers  bool // a worker that ends is restarted after a second
	hasRandomSpeeds  bool // the speeds of the disk, Map and Reduce depend on the seed
	hasLateWorkers   bool // workers start at random times, instead of after one second
	checksPhaseOrder bool // the job ends with [job.checkPhaseOrder]

	// The remaining fields are only set for the course's tests.
	courseCheck        func(*job)    // the test's final check
	timeLimit          time.Duration // when the test kills all processes; 0 for no short limit
	waitsForLastWorker bool          // the test waits for its last worker, not the coordinator
	isRealistic        bool          // inputs and timing are realistic; see [newConfirmation]
}

func (s *setup) isCourseTest() bool { return s.courseCheck != nil }

// A job is one simulated run of the coordinator and its workers.
type job struct {
	*sim.Actor
	// These fields shadow the actor's methods, so that calling one does not compile. Checks must
	// fail through [job.reportFailure], which explains the failure.
	FailCheck, FailBeyond, FailAndExit, Ensure struct{}
	Violate, Require                           struct{}

	setup
	suite       *labtest.Suite
	code        program
	system      *system.System
	coordinator *sim.Machine
	workers     []*sim.Machine
	maxMapTime  time.Duration // the longest that a call of Map normally takes

	workDir     *memfs.Node // the workers' working directory
	workDirPath string
	inputPaths  []string // relative to workDir
	inputTexts  []string

	// These are the results of a sequential run. They are nil for a nondeterministic app.
	wantLines   []string       // the sorted lines of the output
	valueCounts map[string]int // the number of values that Map emits for each key

	// injectFault, if set, is called when a step begins, and may kill or freeze the process.
	injectFault func(*system.Process, system.Step)
	// pendingTimeout is set when the job has run out of time. It is reported later.
	pendingTimeout *timeoutFailure

	jobIsOver   func()                 // see [jobcheck.TimeJob]
	done        chan struct{}          // closed when the coordinator declares the job done
	doneAt      time.Duration          // when done was closed
	filesAtDone map[string]*memfs.Node // the output files when done was closed

	lastFaultAt    atomicTime
	lastWorkAt     atomicTime // when a worker last called Map or Reduce, or used a file
	lastProgressAt atomicTime // when Map or Reduce last returned for a new file or key
	doneCalledAt   atomicTime // when the current call of Done began, or notInDone

	firstExit atomic.Pointer[exitSnapshot] // nil until a process has exited
	hasFailed atomic.Bool                  // a check has failed
	// courseSawCorrectOutput is true if the output was correct at the moment at which the course's
	// test would have read it.
	courseSawCorrectOutput atomic.Bool

	// mu guards the fields below. It is never held while virtual time passes, or during a call
	// into package system.
	mu               sync.Mutex
	processes        map[string]*system.Process // each machine's latest process
	measuringWorkers map[*system.Process]bool   // see [appEnv.measureParallelism]
	finisher         Finisher                   // the result of MakeCoordinator, or nil
	log              jobLog
}

// An atomicTime is a point in virtual time that is safe for concurrent use.
type atomicTime struct{ nanos atomic.Int64 }

func (t *atomicTime) Load() time.Duration    { return time.Duration(t.nanos.Load()) }
func (t *atomicTime) Store(at time.Duration) { t.nanos.Store(int64(at)) }

// The speeds among which a job with hasRandomSpeeds chooses.
var (
	diskTimes = []time.Duration{100 * time.Microsecond, 2 * time.Millisecond,
		10 * time.Millisecond}
	mapTimes = []time.Duration{5 * time.Millisecond, 300 * time.Millisecond, 2 * time.Second}
)

// newJob creates the files and machines of a job. It does not start the machines.
func newJob(w *sim.World, suite *labtest.Suite, code program, config setup) *job {
	j := &job{
		Actor:            w.Self(),
		setup:            config,
		suite:            suite,
		code:             code,
		system:           system.New(w),
		maxMapTime:       300 * time.Millisecond,
		processes:        map[string]*system.Process{},
		measuringWorkers: map[*system.Process]bool{},
		done:             make(chan struct{}),
	}
	random := w.Rand("speeds")
	if j.hasRandomSpeeds {
		j.system.DiskTime = diskTimes[random.IntN(len(diskTimes))]
		j.maxMapTime = mapTimes[random.IntN(len(mapTimes))]
	}
	coordinatorDir := j.createFiles()
	if !j.app.isNondeterministic {
		j.runSequentially()
	}

	j.system.OnStep = j.onStep
	j.system.OnChange = j.checkOutputUnchanged
	j.system.OnExit = j.checkExit
	j.startLog()
	j.jobIsOver = jobcheck.TimeJob(w,
		func() (int, bool) { return j.logSnapshot().repeatedCalls(system.OpMap), true },
		func() (int, bool) { return j.logSnapshot().repeatedCalls(system.OpReduce), true })
	w.QuoteOnlyWaits()

	j.coordinator = j.addMachine("coordinator", coordinatorDir, j.coordinatorMain)
	j.coordinator.Spare() // the lab does not require surviving a crash of the coordinator
	for i := range j.numWorkers {
		worker := j.addMachine(fmt.Sprint("worker/", i), j.workDir, j.workerMain)
		j.workers = append(j.workers, worker)
	}
	jobcheck.AddRoles(w, j.coordinator, j.workers)
	return j
}

// createFiles lays out the directories and input files as the course's test of the selected year
// does. It returns the coordinator's working directory.
func (j *job) createFiles() *memfs.Node {
	const src = system.Home + "/6.5840/src"
	j.workDirPath = src + "/main/mr-tmp"
	coordinatorPath := j.workDirPath
	pathToInputs := ".."
	if j.suite.Since(goTestYear) {
		j.workDirPath = src + "/mr/mr-tmp-job"
		coordinatorPath = src + "/mr"
		pathToInputs = "../../main"
	}
	j.workDir = j.system.Directory(j.workDirPath)
	inputDir := j.system.Directory(src + "/main")
	j.system.Directory(src + "/mr")
	j.system.Directory(src + "/mrapps")

	j.inputTexts = inputTexts
	if j.isRealistic {
		j.inputTexts = realisticTexts()
	}
	for i, name := range inputNames {
		file := inputDir.Put(name, 0o644)
		file.Data = []byte(j.inputTexts[i])
		j.inputPaths = append(j.inputPaths, path.Join(pathToInputs, name))
	}
	return j.system.Directory(coordinatorPath)
}

// runSequentially runs the app without the code under test, to set wantLines and valueCounts.
func (j *job) runSequentially() {
	env := appEnv{job: j}
	valuesByKey := map[string][]string{}
	j.valueCounts = map[string]int{}
	for i, file := range j.inputPaths {
		for _, p := range j.app.mapf(env, file, j.inputTexts[i]) {
			valuesByKey[p.Key] = append(valuesByKey[p.Key], p.Value)
			j.valueCounts[p.Key]++
		}
	}
	for key, values := range valuesByKey {
		j.wantLines = append(j.wantLines, key+" "+j.app.reducef(env, key, values))
	}
	slices.Sort(j.wantLines)
}

// isDone reports whether the coordinator has declared the job done.
func (j *job) isDone() bool {
	select {
	case <-j.done:
		return true
	default:
		return false
	}
}
