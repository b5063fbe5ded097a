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

// checks has all checks that this package can report. A check that only one file makes is declared
// in that file.
var checks = sim.NewCheckSet(jobcheck.Checks.List...)

var (
	outputFilesAppearComplete = checks.Add(sim.Check{
		Name:  "output files appear complete",
		Kind:  contract.Safety,
		Paper: "MapReduce §3.3",
	})
	outputsAreRight = checks.Add(sim.Check{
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
	onlyAssignedIsAccepted = checks.Add(sim.Check{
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
		c.Fail(outputFilesAppearComplete,
			"%s had %d bytes when it appeared, and then it changed. Write to a temporary file "+
				"and rename that.", name, len(before))
	}
	last := ""
	for i, line := range lines {
		if _, ok := slices.BinarySearch(c.lines, line); !ok {
			c.Fail(outputsAreRight,
				"%s has the line %q, which a sequential run does not have", name, line)
		}
		key, _, _ := strings.Cut(line, " ")
		if i > 0 && key <= last && c.suite.Has(Sorting) {
			c.Fail(keysAreSorted, "%s has the key %q after %q", name, key, last)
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
		var flaw contract.Message
		lines, flaw = mixed(lines)
		if !flaw.IsZero() {
			return flaw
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
		c.Fail(jobSucceeds, "the coordinator says that it failed: %v", f.Err())
		return true
	}
	if flaw := c.difference(); !flaw.IsZero() {
		c.Fail(jobcheck.OutputIsSequential,
			"the coordinator says that the job is over, but %v", flaw)
	}
	if k, ok := co.(Counter); ok {
		c.checkCounters(contract.Say("the coordinator"), k.Counters())
	}
	c.mu.Lock()
	c.over, c.final = true, c.output()
	c.mu.Unlock()
	c.Count(countJobsDone)
	return true
}

// keptOutput requires that the output has not changed since the job was over.
func (c *cluster) keptOutput(check sim.Check) {
	if now := c.output(); now != c.final {
		c.Fail(check, "the output has changed since the job was over (-was +is):\n%s",
			cmp.Diff(c.final, now))
	}
}

func (c *cluster) checkCounters(who contract.Message, counters map[string]int64) {
	if n := counters[countWords]; n != c.words {
		c.Fail(countersCountEachTaskOnce,
			`%s says that the counter "words" is %d; in a sequential run it is %d`, who, n,
			c.words)
	}
}

// checkResult checks the result of the job that a worker has received.
func (c *cluster) checkResult(p *sim.Process, outputs []string, counters map[string]int64) {
	now := c.share.outputs()
	if c.setup.LocalDisks && !c.main.Up() { // a late reply may outlive the coordinator
		now = slices.DeleteFunc(c.share.allNames(""), func(s string) bool { return !isOutput(s) })
	}
	if !slices.Equal(slices.Sorted(slices.Values(outputs)), now) {
		c.Fail(workersLearnResult, "%s was told that the outputs are %q; they are %q",
			p.Name(), outputs, now)
	}
	c.checkCounters(contract.Verbatim(p.Name()), counters)
}

// checkReports checks what a coordinator reports about itself, if it reports values of mr.Change.
// One attempt per task is accepted, unless its output is lost, and it was handed out before.
// Reduce tasks wait for the map tasks.
func (c *cluster) checkReports() {
	type holder struct {
		attempt tasks.Attempt
		redo    bool
	}
	given := map[tasks.Attempt]tasks.ID{}
	accepted := map[tasks.ID]holder{}
	mapping := map[tasks.ID]bool{} // handed out, and never finished
	c.OnEvent(func(e sim.Event) {
		if e.Kind == trace.KindRestart && e.Node == coordinator { // a report may have been cut off
			clear(mapping)
		}
		ch, ok := e.State.(mr.Change)
		if !ok {
			return
		}
		switch ch.What {
		case "handed out":
			if _, done := accepted[ch.ID]; !done && ch.ID.Phase == tasks.Map {
				mapping[ch.ID] = true
			} else if ch.ID.Phase == tasks.Reduce && len(mapping) > 0 {
				c.Fail(jobcheck.ReduceBeginsWhenMapIsDone,
					"%v was handed out before %d of the map tasks had finished",
					ch.ID, len(mapping))
			}
			given[ch.Attempt] = ch.ID
			if h, ok := accepted[ch.ID]; ok { // its output must be lost
				h.redo = true
				accepted[ch.ID] = h
			}
		case "finished":
			c.Count(countFinished)
			delete(mapping, ch.ID)
			if id, ok := given[ch.Attempt]; !ok || id != ch.ID {
				c.Fail(onlyAssignedIsAccepted,
					"attempt %v at %v was accepted, but never handed out", ch.Attempt, ch.ID)
			}
			if h, ok := accepted[ch.ID]; ok && h.attempt != ch.Attempt && !h.redo {
				c.Fail(oneAttemptPerTaskIsAccepted,
					"attempts %v and %v at %v were both accepted", h.attempt, ch.Attempt, ch.ID)
			}
			accepted[ch.ID] = holder{attempt: ch.Attempt}
		}
	})
}
