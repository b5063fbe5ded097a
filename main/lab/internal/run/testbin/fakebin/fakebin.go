// Package fakebin provides fake test binaries for the tests of what runs them. They follow the
// same contract as those built on labrpc/labtest. A test binary becomes a fake if its TestMain
// calls [Main].
package fakebin

import (
	"cmp"
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"regexp"
	"runtime"
	"slices"
	"syscall"
	"testing"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/tier"
	"6.824/main/lab/internal/run/testbin"
)

// Plan is what the fake does.
type Plan struct {
	Scenarios []testbin.Scenario
	Fail      map[string][]int64 // per test: the seeds that fail
	Check     string             // the check that fails then; election safety if empty
	Class     contract.Class     // … and its class
	Crash     map[string][]int64 // the seeds in which the process dies before it says anything
	Hang      map[string][]int64 // the seeds that do not end
	Void      map[string][]int64 // the seeds that do what the simulator does not model
	Long      map[string]int64   // the seed of a test's long tier; the quick tier has seed 1
	Bulky     []string           // the tests that have no quick tier
	Spin      bool               // it never gets as far as reading its flags
	Mute      bool               // no results at all
	Exit      int                // the process ends with this status instead of 0
	// per test: how often "election" has to happen overall; it happens once per seed
	Vacuous map[string]int64
	Took    time.Duration // each seed takes this long
	// a file that gets a line per process: its -test.run, first seed, seeds
	Starts string
	Deaths []Death
}

// A Death is a signal that ends the first few processes that reach a seed.
type Death struct {
	Seed   int64 // or one of the constants below
	Signal syscall.Signal
	Times  int
}

// The other moments of a [Death].
const (
	WhileListing = -1 // after the first scenario
	AtExit       = -2 // after the last result
)

// mayDie ends the process if the plan says so. Folders in the binary's directory count the deaths.
func (p Plan) mayDie(seed int64) {
	for _, d := range p.Deaths {
		for n := range d.Times {
			if d.Seed == seed && os.Mkdir(fmt.Sprint("death ", seed, n), 0o755) == nil {
				self, _ := os.FindProcess(os.Getpid()) // finding our own process can't fail
				_ = self.Signal(d.Signal)
				time.Sleep(time.Minute)
			}
		}
	}
}

const env = "LAB_FAKE_PLAN"

// Binary is the running test binary as a fake that follows the plan.
func Binary(t *testing.T, p Plan) testbin.Binary {
	t.Helper()
	text, err := json.Marshal(p)
	if err != nil {
		t.Fatal(err)
	}
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	t.Setenv(env, string(text))
	return testbin.Binary{Path: self, Dir: t.TempDir(), Scratch: t.TempDir(),
		Package: "example.com/fake"}
}

// Link makes the file out a fake that follows a plan of its own.
func Link(b testbin.Binary, out string, p Plan) error {
	text, err := json.Marshal(p)
	if err != nil {
		return err
	}
	if err := os.WriteFile(out+".plan", text, 0o644); err != nil {
		return err
	}
	return os.Symlink(b.Path, out)
}

// Main is for TestMain: it runs the tests. In a process started by [Binary], it plays the plan.
func Main(m *testing.M) {
	text := os.Getenv(env)
	if text == "" {
		os.Exit(m.Run())
	}
	if own, err := os.ReadFile(os.Args[0] + ".plan"); err == nil {
		text = string(own)
	}
	var p Plan
	if err := json.Unmarshal([]byte(text), &p); err != nil {
		panic(err)
	}
	os.Exit(p.act())
}

// A process that spins stays on the main thread, as an init that spins does. A signal goes to that
// thread, and its traceback lacks the stack of a goroutine that runs on another.
func init() {
	if os.Getenv(env) != "" {
		runtime.LockOSThread()
	}
}

func (p Plan) act() int {
	// The loop must not yield: a signal that interrupts the scheduler's reading of the clock gives
	// a traceback without this function.
	for turns := 0; p.Spin; {
		turns++
	}
	flags := flag.NewFlagSet("fake", flag.ContinueOnError)
	run := flags.String("test.run", "", "")
	seed := flags.Int64("lab.seed", 1, "")
	seeds := flags.Int("lab.seeds", 1, "")
	results := flags.String("lab.results", "", "")
	flags.String("lab.again", "", "")
	flags.String("lab.unwritten", "", "")
	list := flags.Bool("lab.list", false, "")
	if err := flags.Parse(os.Args[1:]); err != nil {
		return 2
	}
	chosen := regexp.MustCompile(*run)
	if *list {
		for _, sc := range p.Scenarios {
			if chosen.MatchString(sc.Test) {
				line, _ := json.Marshal(sc)
				fmt.Println(string(line))
				p.mayDie(WhileListing)
			}
		}
		return 0
	}
	note(p.Starts, fmt.Sprintln(*run, *seed, *seeds))
	status := p.Exit
	for _, sc := range p.Scenarios {
		if !chosen.MatchString(sc.Test) {
			continue
		}
		if os.Getenv(tier.Variable) == "quick" && slices.Contains(p.Bulky, sc.Test) {
			continue
		}
		first := *seed
		if os.Getenv(tier.Variable) == "long" {
			first = cmp.Or(p.Long[sc.Test], first)
		}
		for s := first; s < first+int64(*seeds); s++ {
			if !p.one(sc, s, *results) {
				status = 1
			}
		}
	}
	p.mayDie(AtExit)
	return status
}

func (p Plan) one(sc testbin.Scenario, seed int64, results string) bool {
	time.Sleep(p.Took)
	p.mayDie(seed)
	if slices.Contains(p.Crash[sc.Test], seed) {
		fmt.Println("panic: the fake was told to crash")
		os.Exit(2)
	}
	if slices.Contains(p.Hang[sc.Test], seed) {
		time.Sleep(time.Minute)
	}
	if p.Mute {
		return true
	}
	r := testbin.Result{
		Suite: sc.Suite, Scenario: sc.Name, Seed: seed,
		OK:        !slices.Contains(p.Fail[sc.Test], seed),
		VirtualNS: int64(10 * time.Second), WallNS: int64(time.Millisecond),
		Faults: map[string]int64{"cut": 2},
		Counters: map[string]int64{"sent": 5, "dropped": 1, "reply-dropped": 2, "replied": 3,
			"election": 1},
	}
	if slices.Contains(p.Void[sc.Test], seed) {
		r.OK, r.Unmodelled = false, "this is not simulated"
	}
	if n, ok := p.Vacuous[sc.Test]; ok {
		r.Overall = map[string]int64{"election": n}
	}
	if !r.OK {
		r.Check = cmp.Or(p.Check, "election safety")
		r.Class = cmp.Or(p.Class, contract.Violation)
		r.Failure = fmt.Sprintf("%s seed=%d failed\n  check   %s", sc.Name, seed, r.Check)
	}
	line, _ := json.Marshal(r)
	note(results, string(line)+"\n")
	return r.OK
}

// note appends text to the file, if there is one.
func note(file, text string) {
	if file == "" {
		return
	}
	f, err := os.OpenFile(file, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o644)
	if err != nil {
		panic(err)
	}
	defer f.Close()
	if _, err := f.WriteString(text); err != nil {
		panic(err)
	}
}
