package mrtest

import (
	"fmt"
	"slices"
	"strings"

	"github.com/google/go-cmp/cmp"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
	"6.824/mr"
	"6.824/mr/mrtest/internal/jobcheck"
	"6.824/mr/tasks"
)

// checks is the set of all checks that this package can report. A check that is used in only one
// file is declared in that file.
var checks = sim.NewCheckSet(jobcheck.Checks.List...)

var (
	outputFilesAppearComplete = checks.Add(sim.Check{
		Name:  "output files appear complete",
		Kind:  contract.Safety,
		Paper: "MapReduce §3.3",
	})
	outputLinesAreCorrect = checks.Add(sim.Check{
		Name:  "outputs are right",
		Kind:  contract.Safety,
		Paper: "MapReduce §3.3",
	})
	keysAreSorted = checks.Add(sim.Check{
		Name:  "keys are sorted",
		Kind:  contract.Safety,
		Paper: "MapReduce §4.2",
	})
	jobSucceeds = checks.Add(sim.Check{
		Name:  "the job succeeds",
		Kind:  contract.Safety,
		Paper: "MapReduce §3.3",
	})
	countersCountEachTaskOnce = checks.Add(sim.Check{
		Name:  "counters count each task once",
		Kind:  contract.Safety,
		Paper: "MapReduce §4.9",
	})
	workersLearnResult = checks.Add(sim.Check{
		Name: "workers learn the result",
		Kind: contract.Safety,
	})
	acceptedAttemptsWereAssigned = checks.Add(sim.Check{
		Name:  "only attempts that were handed out are accepted",
		Kind:  contract.Safety,
		Paper: "MapReduce §3.3",
	})
	oneAttemptPerTaskIsAccepted = checks.Add(sim.Check{
		Name:  "one attempt per task is accepted",
		Kind:  contract.Safety,
		Paper: "MapReduce §3.3",
	})
)

// isOutput reports whether a file is an output file by its name.
func isOutput(name string) bool {
	rest, ok := strings.CutPrefix(name, "mr-out-")
	return ok && rest != "" && strings.Trim(rest, "0123456789") == ""
}

// checkFile checks an output file that has just appeared or changed. It must be complete when it
// appears: the course's functions are deterministic, so it can't change after that.
func (c *cluster) checkFile(name string, contents []byte) {
	if !isOutput(name) {
		return
	}
	c.Count(countOutputs)
	var lines []string
	for line := range strings.Lines(string(contents)) {
		if !isNonce(line) {
			lines = append(lines, strings.TrimSuffix(line, "\n"))
		}
	}
	now := strings.Join(lines, "\n")
	c.mu.Lock()
	before, seen := c.seen[name]
	c.seen[name] = now
	c.mu.Unlock()
	if seen && now != before {
		c.FailCheck(outputFilesAppearComplete,
			"%s had %d bytes when it appeared, and then it changed. Write to a temporary file "+
				"and rename that.", name, len(before))
	}
	last := ""
	for i, line := range lines {
		if _, ok := slices.BinarySearch(c.lines, line); !ok {
			c.FailCheck(outputLinesAreCorrect,
				"%s has the line %q, which a sequential run does not have", name, line)
		}
		key, _, _ := strings.Cut(line, " ")
		if i > 0 && key <= last && c.suite.Has(Sorting) {
			c.FailCheck(keysAreSorted, "%s has the key %q after %q", name, key, last)
		}
		last = key
	}
}

// output returns all output files with their names.
func (c *cluster) output() string {
	var all strings.Builder
	for _, name := range c.share.outputs() {
		b, _ := c.share.read(name)
		fmt.Fprintf(&all, "== %s\n%s", name, b)
	}
	return all.String()
}

// difference says how the output differs from that of a sequential run, if it does.
func (c *cluster) difference() contract.Message {
	var lines []string
	for _, name := range c.share.outputs() {
		b, _ := c.share.read(name)
		for line := range strings.Lines(string(b)) {
			lines = append(lines, strings.TrimSuffix(line, "\n"))
		}
	}
	if c.setup.Nonces {
		var mismatch contract.Message
		lines, mismatch = checkNonces(lines)
		if !mismatch.IsZero() {
			return mismatch
		}
	}
	return c.job.difference(lines)
}

// Done reports whether the coordinator has said that the job is over. The first time it does, the
// output must be complete.
func (c *cluster) Done() bool {
	c.mu.Lock()
	co, over := c.coord, c.over
	c.mu.Unlock()
	if over || co == nil || !co.Done() {
		return over
	}
	if f, ok := co.(interface{ Err() error }); ok && f.Err() != nil {
		c.FailCheck(jobSucceeds, "the coordinator says that it failed: %v", f.Err())
		return true
	}
	if mismatch := c.difference(); !mismatch.IsZero() {
		c.FailCheck(jobcheck.OutputIsSequential,
			"the coordinator says that the job is over, but %v", mismatch)
	}
	if k, ok := co.(Counter); ok {
		c.checkCounters(contract.Say("the coordinator"), k.Counters())
	}
	c.mu.Lock()
	c.over, c.final = true, c.output()
	c.mu.Unlock()
	c.Count(countJobsDone)
	c.jobIsOver()
	return true
}

// checkOutputUnchanged requires that the output has not changed since the job was over.
func (c *cluster) checkOutputUnchanged(check sim.Check) {
	if now := c.output(); now != c.final {
		c.FailCheck(check, "the output has changed since the job was over (-was +is):\n%s",
			cmp.Diff(c.final, now))
	}
}

func (c *cluster) checkCounters(who contract.Message, counters map[string]int64) {
	if n := counters[countWords]; n != c.words {
		c.FailCheck(countersCountEachTaskOnce,
			`%s says that the counter "words" is %d; in a sequential run it is %d`,
			who, n, c.words)
	}
}

// checkResult checks the result of the job that a worker has received.
func (c *cluster) checkResult(p *sim.Process, outputs []string, counters map[string]int64) {
	now := c.share.outputs()
	if c.setup.LocalDisks && !c.main.Up() { // a late reply may outlive the coordinator
		now = slices.DeleteFunc(c.share.allNames(""), func(s string) bool { return !isOutput(s) })
	}
	if !slices.Equal(slices.Sorted(slices.Values(outputs)), now) {
		c.FailCheck(workersLearnResult, "%s was told that the outputs are %q; they are %q",
			p.Name(), outputs, now)
	}
	c.checkCounters(contract.Verbatim(p.Name()), counters)
}

// checkReports checks the mr.Change events that a coordinator reports, if it reports any.
func (c *cluster) checkReports() {
	monitor := &taskMonitor{
		cluster:     c,
		assigned:    map[tasks.Attempt]tasks.ID{},
		accepted:    map[tasks.ID]acceptance{},
		runningMaps: map[tasks.ID]bool{},
	}
	c.OnEvent(monitor.onEvent)
}

// A taskMonitor follows the assignments and completions of tasks that a coordinator reports.
type taskMonitor struct {
	cluster     *cluster
	assigned    map[tasks.Attempt]tasks.ID
	accepted    map[tasks.ID]acceptance
	runningMaps map[tasks.ID]bool // map tasks that were assigned, and have never finished
}

// An acceptance records which attempt at a task the coordinator has accepted.
type acceptance struct {
	attempt       tasks.Attempt
	wasReassigned bool // the task was assigned again, presumably because its output was lost
}

func (m *taskMonitor) onEvent(e sim.Event) {
	if e.Kind == trace.KindRestart && e.Node == coordinator { // a report may have been cut off
		clear(m.runningMaps)
	}
	change, ok := e.State.(mr.Change)
	if !ok {
		return
	}
	switch change.What {
	case "handed out":
		m.checkAssignment(change.ID, change.Attempt)
	case "finished":
		m.checkCompletion(change.ID, change.Attempt)
	}
}

// checkAssignment checks that reduce tasks wait for the map tasks.
func (m *taskMonitor) checkAssignment(id tasks.ID, attempt tasks.Attempt) {
	if id.Phase == tasks.Reduce && len(m.runningMaps) > 0 {
		m.cluster.FailCheck(jobcheck.ReduceBeginsWhenMapIsDone,
			"%v was handed out before %d of the map tasks had finished", id, len(m.runningMaps))
	}
	m.assigned[attempt] = id
	if previous, ok := m.accepted[id]; ok {
		previous.wasReassigned = true
		m.accepted[id] = previous
	} else if id.Phase == tasks.Map {
		m.runningMaps[id] = true
	}
}

// checkCompletion checks that an accepted attempt had been assigned, and that it is the task's
// only accepted attempt unless the task was reassigned.
func (m *taskMonitor) checkCompletion(id tasks.ID, attempt tasks.Attempt) {
	m.cluster.Count(countFinishedTasks)
	delete(m.runningMaps, id)
	if assignedID, ok := m.assigned[attempt]; !ok || assignedID != id {
		m.cluster.FailCheck(acceptedAttemptsWereAssigned,
			"attempt %v at %v was accepted, but never handed out", attempt, id)
	}
	previous, ok := m.accepted[id]
	if ok && previous.attempt != attempt && !previous.wasReassigned {
		m.cluster.FailCheck(oneAttemptPerTaskIsAccepted,
			"attempts %v and %v at %v were both accepted", previous.attempt, attempt, id)
	}
	m.accepted[id] = acceptance{attempt: attempt}
}
