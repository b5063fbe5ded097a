package grader

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"6.824/main/lab/internal/run/runner"
	"6.824/main/lab/internal/run/testbin"
)

// checkFairness returns an error if the machine, not the code, may have failed a test. The first
// failure decides, since one fair failure costs the points.
func (a *attempt) checkFairness(t *runner.Tally) error {
	f := t.First
	if f == nil || !f.KilledEachTime {
		return a.unfair(t.Job.Scenario.Name, t.Sums)
	}
	what := f.Report().What.String()
	bySignal := strings.Contains(what, "(signal: ") || strings.Contains(what, "(exit status 1")
	if (f.Class == runner.Memory && a.limitsMemory()) || (bySignal && a.canSignal()) {
		return nil
	}
	return fmt.Errorf("the machine failed in %s: %s", t.Job.Scenario.Name, firstLines(what, 2))
}

// limitsMemory reports whether the terms' limit is in force, so that code which runs out of memory
// each time has exceeded it.
func (t Terms) limitsMemory() bool {
	return t.Memory > 0 && !t.Race && testbin.LimitsMemory(t.Memory<<20)
}

// sendsSignal matches the calls by which code can end its process as a signal from outside would,
// unless they follow the start of a comment. Signal 0 only asks whether a process exists.
var sendsSignal = regexp.MustCompile(`(?m)^[^/\n]*\b((syscall|unix)\.(Kill|Tgkill)\(.*, *[^0 ]|` +
	`os\.FindProcess\(|os\.Exit\(1[234]\d\))`)

// canSignal reports whether the lab's own source has a way to kill its process. If it has none, no
// number of deaths is the student's fault: the machine may have too little memory, say.
func (a *attempt) canSignal() bool {
	dir := filepath.Join(a.top(), a.code.Dir)
	if a.repo != nil {
		dir = a.repo.Dir(a.lab)
	}
	files, _ := os.ReadDir(dir) // in doubt, the fault is ours
	return slices.ContainsFunc(files, func(file os.DirEntry) bool {
		if filepath.Ext(file.Name()) != ".go" || strings.HasSuffix(file.Name(), "_test.go") {
			return false
		}
		source, err := os.ReadFile(filepath.Join(dir, file.Name()))
		return err == nil && sendsSignal.Match(source)
	})
}
