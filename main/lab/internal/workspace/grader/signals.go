package grader

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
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
	overLimit := f.Starved && f.Class == runner.Memory && a.limitsMemory()
	if overLimit || (!f.Starved && a.canSignal()) {
		return nil
	}
	return fmt.Errorf("the machine failed in %s: %s", t.Job.Scenario.Name,
		firstLines(f.Report().What.String(), 2))
}

// limitsMemory reports whether the terms' limit is in force, so that code which runs out of memory
// each time has exceeded it.
func (t Terms) limitsMemory() bool {
	return t.Memory > 0 && !t.Race && testbin.LimitsMemory(t.Memory<<20)
}

var (
	// killingCall matches the calls by which code can end its process as a signal would.
	killingCall = regexp.MustCompile(
		`^((syscall|unix)\.(Kill|Tgkill)\(|os\.FindProcess\(|os\.Exit\(1[234]\d\))`)
	// Signal 0 only asks whether a process exists.
	signalZero = regexp.MustCompile(`, (0|\w+\.Signal\(0\))\)$`)
)

// sendsSignal reports whether a Go file has a call that can kill its process.
func sendsSignal(source []byte) bool {
	file, err := parser.ParseFile(token.NewFileSet(), "", source, parser.SkipObjectResolution)
	if err != nil {
		return false
	}
	for node := range ast.Preorder(file) {
		if call, ok := node.(*ast.CallExpr); ok {
			text := types.ExprString(call)
			if killingCall.MatchString(text) && !signalZero.MatchString(text) {
				return true
			}
		}
	}
	return false
}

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
		return err == nil && sendsSignal(source)
	})
}
