package mutants

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"6.824/main/lab/internal/mutants/mutate"
	"6.824/main/lab/internal/run/runner"
)

// Fate is what became of a generated mutant.
type Fate int

// The fates.
const (
	Untried   Fate = iota // the campaign ended first
	Killed                // lab run or another test would be red
	Survived              // they would be green
	CutShort              // no seed failed, but its processor time or a checker's time was over
	Unreached             // no run gets to its statement
)

// Trial is the result for a generated mutant.
type Trial struct {
	*mutate.Mutant
	Fate   Fate
	Killer *runner.Tally // the scenario that failed, if one did
	Test   *Test         // the other test that failed, if one did
	Output string        // of that test
	Tests  int           // other tests that passed
	Seeds  int           // that it ran, without those of a top-up
	Of     int           // seeds of the scenarios that reach it
	CPU    time.Duration
}

// Campaign runs the seeds of a lab run against generated mutants.
type Campaign struct {
	Program *mutate.Program
	Plan    []runner.Job // with the program's binary
	Others  []*Test      // for the mutants that survive the plan
	Jobs    int          // concurrent processes
	TopUp   bool         // a vacuous scenario gets more seeds, as with lab run -seeds
	// Each and Total are the processor time for a mutant, and for all runs. If Each is 0,
	// [Campaign.Check] sets it.
	Each, Total time.Duration
	Traces      string // the directory for the mutants' traces; "" means none
	// Done is called for each mutant that was tried, also concurrently. It may add to the CPU.
	Done func(*Trial)

	unmutated []*runner.Tally // by job
	reached   [][]bool        // by job and mutant

	mu    sync.Mutex
	spent time.Duration
	kills map[kill]int
}

// kill is a job that has killed a mutant of an operator.
type kill struct {
	job      int
	operator string
}

// patience is the processor time without progress after which a mutant counts as frozen. Many
// mechanical mutants spin.
const patience = 3 * time.Second

// ErrTooSlow means that the unmutated code alone uses up a campaign's time.
var ErrTooSlow = errors.New("the unmutated code alone needs more processor time")

// Check runs the unmutated code up to its first failure, and learns which scenarios reach which
// mutants. [Campaign.Run] makes sense only if all tallies are OK.
func (c *Campaign) Check(ctx context.Context) ([]*runner.Tally, error) {
	jobs := slices.Clone(c.Plan)
	notes := func(job int) string {
		return filepath.Join(jobs[job].Binary.Scratch, fmt.Sprint("reached-", job))
	}
	for i := range jobs {
		jobs[i] = configured(jobs[i], c.Program.Unmutated(notes(i)))
	}
	tallies, err := runner.Run(ctx, jobs, runner.Options{Workers: c.Jobs, FailFast: true,
		Limit: c.Total, Record: func(_ int, p runner.Part) error {
			if c.spend(p.CPU) <= 0 || p.Late {
				return ErrTooSlow
			}
			return nil
		}})
	if err != nil || runner.AnyFailed(tallies) {
		return tallies, err
	}
	for _, t := range tallies {
		if _, err := c.topUp(ctx, t); err != nil {
			return tallies, err
		}
	}
	c.unmutated = tallies
	c.kills = map[kill]int{}
	c.Each = cmp.Or(c.Each, 2*c.spent+4*patience)
	for i := range jobs {
		reached, err := c.Program.Reached(notes(i))
		if err != nil {
			return nil, err
		}
		c.reached = append(c.reached, reached)
	}
	return tallies, nil
}

// spend adds to the processor time that was used, and returns what is left.
func (c *Campaign) spend(cpu time.Duration) time.Duration {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.spent += cpu
	return c.Total - c.spent
}

// Spent returns the processor time that was used.
func (c *Campaign) Spent() time.Duration { return c.Total - c.spend(0) }

// Run tries the program's mutants in order. It returns a trial for each, also with an error.
func (c *Campaign) Run(ctx context.Context) ([]*Trial, error) {
	workers, ctx := errgroup.WithContext(ctx)
	workers.SetLimit(max(1, c.Jobs))
	var trials []*Trial
	for i, m := range c.Program.Mutants {
		t := &Trial{Mutant: m}
		trials = append(trials, t)
		workers.Go(func() (err error) {
			if c.spend(0) <= 0 || ctx.Err() != nil {
				return nil
			}
			if t.Fate, err = c.try(ctx, i, t); err == nil && t.Fate != Killed {
				t.Fate, err = c.meetOthers(ctx, i, t, t.Fate)
			}
			if err == nil {
				before := t.CPU
				c.Done(t)
				c.spend(t.CPU - before)
			}
			return err
		})
	}
	return trials, workers.Wait()
}

// try runs the i-th mutant in three rounds: the first seed of each scenario, an eighth of its
// seeds, and the rest.
func (c *Campaign) try(ctx context.Context, i int, t *Trial) (Fate, error) {
	order := c.order(i)
	tallies := map[int]*runner.Tally{}
	if len(order) == 0 {
		return Unreached, nil
	}
	for _, j := range order {
		tallies[j] = runner.NewTally(c.job(j, i))
		t.Of += c.Plan[j].Seeds
	}
	for _, share := range []float64{0, 1.0 / 8, 1} {
		for _, j := range order {
			sum := tallies[j]
			if err := c.advance(ctx, t, sum, c.unmutated[j], share); err != nil {
				return Untried, err
			}
			cpu, err := c.topUp(ctx, sum)
			t.CPU += cpu
			if err != nil {
				return Untried, err
			}
			if sum.Red() {
				c.mu.Lock()
				defer c.mu.Unlock()
				c.kills[kill{j, t.Operator}]++
				t.Killer = sum
				return Killed, nil
			}
		}
	}
	if t.Seeds < t.Of {
		return CutShort, nil
	}
	return Survived, nil
}

// advance runs a scenario with a mutant until a share of its seeds are done, one fails, or the
// time is over. It adds the results to sum. usual is the scenario's tally with the unmutated code.
func (c *Campaign) advance(ctx context.Context, t *Trial, sum, usual *runner.Tally,
	share float64) error {
	var repeated int64 // the seed that runs for the second time; seeds begin with 1
	for {
		step := sum.Job
		step.First += int64(sum.Done)
		step.Seeds = max(1, int(share*float64(step.Seeds))) - sum.Done
		limit := min(c.Each-t.CPU, c.spend(0))
		if step.Seeds <= 0 || limit <= 0 {
			return nil
		}
		if share < 1 { // a scenario that has become slow waits: another may fail at once
			expected := usual.CPU * time.Duration(step.Seeds) / time.Duration(usual.Done)
			limit = min(limit, 4*expected+2*patience, c.Each/2)
		}
		ran, err := runner.Run(ctx, []runner.Job{step},
			runner.Options{MaxFailures: 1, OneProcess: true, Limit: limit})
		more := ran[0].Sums
		t.CPU += more.CPU
		c.spend(more.CPU)
		if err != nil {
			return err
		}
		// A process may be killed from outside, or lack the memory that its earlier seeds have
		// taken. Such a death counts only if it comes again in a new process.
		f := more.First
		repeat := f != nil && f.Died() && f.Seed != repeated &&
			(f.Class == runner.Exit || f.Class == runner.Memory)
		if repeat || more.Late || (f != nil && f.Undecided()) { // neither passed nor failed
			more.Done = int(f.Seed - step.First)
			more.Failed = 0
			more.First, more.Others = nil, nil
		}
		sum.Add(more)
		t.Seeds += more.Done
		if !repeat {
			return nil
		}
		repeated = f.Seed
	}
}

// topUp adds seeds to a vacuous scenario if lab run would, and returns their processor time.
func (c *Campaign) topUp(ctx context.Context, sum *runner.Tally) (time.Duration, error) {
	if !c.TopUp {
		return 0, nil
	}
	before := sum.CPU
	err := runner.TopUp(ctx, []*runner.Tally{sum}, runner.Options{FailFast: true})
	c.spend(sum.CPU - before)
	return sum.CPU - before, err
}

// job returns the j-th job of the plan for the i-th mutant.
func (c *Campaign) job(j, i int) runner.Job {
	job := configured(c.Plan[j], c.Program.Env(i))
	job.Binary.Traces = os.DevNull
	if c.Traces != "" {
		job.Binary.Traces = filepath.Join(c.Traces, fmt.Sprint(i+1))
	}
	return job
}

// configured returns a job with the environment that chooses a mutant, or the unmutated code. Both
// have the same patience, so that a slow step of the unmutated code does not kill every mutant.
func configured(job runner.Job, env []string) runner.Job {
	b := &job.Binary
	b.Env = env
	b.Flags = append(slices.Clone(b.Flags), fmt.Sprint("-lab.patience=", patience))
	return job
}

// order returns the jobs that reach the i-th mutant. A job comes early if its seeds are cheap
// and it has killed other mutants, above all those of the same operator.
func (c *Campaign) order(i int) (jobs []int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	promise := map[int]float64{}
	for j, usual := range c.unmutated {
		if !c.reached[j][i] {
			continue
		}
		kills := 1 + 8*c.kills[kill{j, c.Program.Mutants[i].Operator}]
		for _, operator := range mutate.Operators {
			kills += 2 * c.kills[kill{j, operator}]
		}
		const start = 500 // the cost of a process, in messages: unlike times, their counts repeat
		promise[j] = float64(kills) / float64(start+usual.Messages/int64(usual.Done))
		jobs = append(jobs, j)
	}
	slices.SortStableFunc(jobs, func(a, b int) int { return cmp.Compare(promise[b], promise[a]) })
	return jobs
}
