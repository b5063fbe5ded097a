package grader

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"6.824/labrpc/labtest/contract"
	"6.824/main/internal/killed"
	"6.824/main/lab/internal/grade"
	"6.824/main/lab/internal/grade/handin"
	"6.824/main/lab/internal/run/testbin"
)

var (
	// Workers print much, and the tests say what went wrong.
	noise   = regexp.MustCompile(`^(\d{4}/\d\d/\d\d \d\d:|=== )`)
	subtest = regexp.MustCompile(`^--- (PASS|FAIL): \w+/(.*) \(.*s\)$`)

	outOfMemory = regexp.MustCompile(`^fatal error: .*(of|allocate) memory`)
)

// processes runs the tests of a MapReduce as processes in real time, which have no seeds.
func (a *attempt) processes(ctx context.Context, built *Built) error {
	if name := a.Scheme.NeedsSimulator(); name != "" {
		return handin.Refuse(
			"-parts has %q, but only the course's tests run as real processes: %s",
			name, built.Processes)
	}
	b, parent := built.Binary, built.Scenarios[0].Test
	// They mostly wait, and if they all wait for ever, their time must be over before the limit.
	b.Flags = []string{"-test.parallel=8"}
	limited, cancel := context.WithTimeout(ctx, a.Limit)
	defer cancel()
	var last []string
	var tests, failed []grade.Test
	var trouble string
	starved := false
	temporary := regexp.MustCompile(regexp.QuoteMeta(filepath.Clean(os.TempDir())) + `\b`)
	paths := a.portable()
	err := b.Verbose(limited, parent, func(line string) {
		line = strings.TrimSpace(line)
		if !strings.Contains(line, "signal: ") { // tests kill
			trouble = cmp.Or(trouble, machineTrouble.FindString(line))
		}
		starved = starved || outOfMemory.MatchString(line)
		if !noise.MatchString(line) {
			text := temporary.ReplaceAllString(paths.Replace(line), "TMPDIR")
			last = append(last[max(0, len(last)-MostLines+1):],
				fmt.Sprintf("%.200s", strings.Replace(text, parent+"/", "", 1)))
		}
		if m := subtest.FindStringSubmatch(line); m != nil {
			t := grade.Test{Name: strings.ReplaceAll(m[2], "_", " "), Result: grade.Passed,
				Seeds: 1}
			if m[1] == "FAIL" {
				t.Result = grade.Failed
				t.Failed = 1
				t.Class = contract.Violation
				failed = append(failed, t)
			}
			tests = append(tests, t)
		}
	})
	text := strings.Join(last, "\n")
	switch {
	case ctx.Err() != nil:
		return ctx.Err()
	case err == nil:
	case errors.Is(err, testbin.ErrDisturbed) && !a.wasDisturbed:
		a.wasDisturbed = true
		_ = killed.Pause(ctx, killed.Attempts-1) // the next run returns the error of ctx
		return a.processes(ctx, built)
	case errors.Is(err, testbin.ErrDisturbed) && !a.canSignal() && !(starved && a.limitsMemory()):
		return fmt.Errorf("the machine failed: %w", err)
	case trouble != "":
		return errors.New("the machine failed: " + trouble)
	case overloaded():
		return errors.New("the machine is too busy for processes that run in real time")
	case limited.Err() != nil:
		return problemf("its tests took longer than %v", a.Limit)
	case machineTrouble.MatchString(err.Error()), startTrouble.MatchString(err.Error()):
		return fmt.Errorf("the machine failed: %w", err)
	case failed == nil:
		return problemf("%v\n%s", err, text)
	}
	a.tests = a.allSeven(tests)
	for _, t := range failed {
		if !slices.Contains(a.tests, t) {
			continue // it is of another year
		}
		if part, _ := a.Scheme.Of(a.lab, t.Name); a.failures[part.Name] == nil {
			a.failures[part.Name] = &grade.Failure{Test: t.Name, Class: t.Class, Text: text,
				Again: b.Again}
		}
	}
	return nil
}

// allSeven completes the results of the course's tests. Code can end the process before some have
// a result, and not every year has all.
func (a *attempt) allSeven(tests []grade.Test) []grade.Test {
	for _, simulated := range grade.ProcessTests() {
		name := grade.GradedName("mr", simulated)
		i := slices.IndexFunc(tests, func(t grade.Test) bool { return t.Name == name })
		if i < 0 {
			i = len(tests)
			tests = append(tests, grade.Test{Name: name})
			tests[i].SetResult(grade.Blocked, grade.NotRun+"the process of the tests ended early")
		}
		if !a.asks(simulated) {
			tests[i] = ofOtherYear(name)
		}
	}
	return tests
}
