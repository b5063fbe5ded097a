package grader

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"6.824/main/lab/internal/run/runner"
)

// checkFairness returns an error if the machine, not the code, may have failed a test. The first
// failure decides, since one fair failure costs the points.
func (a *attempt) checkFairness(t *runner.Tally) error {
	f := t.First
	if f == nil || !f.KilledEachTime || (f.Class == runner.Memory && !a.Race) {
		return a.unfair(t.Job.Scenario.Name, t.Sums)
	}
	if a.canSignal() {
		return nil
	}
	how, _, _ := strings.Cut(f.Report().What.String(), "\n")
	return fmt.Errorf("the machine failed in %s: %s", t.Job.Scenario.Name, how)
}

// sendsSignal matches the calls by which code can end its process as a signal from outside would.
var sendsSignal = regexp.MustCompile(
	`\b(syscall|unix)\.(Kill|Tgkill)\(|\bos\.FindProcess\(|\bos\.Exit\(1[234]\d\)`)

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
