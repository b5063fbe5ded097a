package grader

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"go/scanner"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/main/lab/internal/build/course"
	"6.824/main/lab/internal/build/gotool"
	"6.824/main/lab/internal/grade/handin"
	"6.824/main/lab/internal/run/runner"
	"6.824/main/lab/internal/run/testbin"
)

// A problem is a student's mistake that keeps all tests from running. It earns zero points.
type problem struct{ why contract.Message }

func problemf(format string, args ...any) problem { return problem{contract.Say(format, args...)} }

func (p problem) Error() string             { return p.why.String() }
func (p problem) Message() contract.Message { return p.why }

// What processes print when the machine fails them, and the go command when a download does.
var (
	machineTrouble = regexp.MustCompile(`(?i).*(no space left on device|disk quota exceeded|` +
		`not enough space on the disk|input/output error|too many open files in system|` +
		`signal: (killed|terminated|hangup)|exit status 137|failed to create new OS thread|` +
		`resource temporarily unavailable|fork/exec |ulimit: |bwrap: |-lab\.results: ).*`)
	startTrouble = regexp.MustCompile(`out of memory|cannot allocate memory|failed to reserve|` +
		`exit status 12[67]|signal: `)
	moduleTrouble = regexp.MustCompile(`lookup disabled|GOPROXY|GOSUMDB|(https?|file)://|` +
		`@v\d|cannot find module|requires go|permission denied|read-only file system`)
)

// position matches the file at the beginning of a compiler's message.
var position = regexp.MustCompile(`(?m)^(\S.*?\.(?:go|s|c|h|mod|sum)):\d+(?::\d+)?:`)

// mistake matches the go command's complaints about code that have no position.
var mistake = regexp.MustCompile(`import cycle not allowed|found packages \w+ \(|` +
	`case-insensitive (file name|import) collision|use of internal package|` +
	`errors parsing .*go.mod`)

var hiddenEmbed = regexp.MustCompile(`: pattern (\S*[/:])?\.\w\S*: no matching files`)

// blame returns a [problem] if an error of a build in dir is clearly the student's fault. In doubt
// it is ours.
func (a *attempt) blame(err error, dir string) error {
	if broken, ok := errors.AsType[*gotool.BuildError](err); ok {
		return a.blameBuild(broken.Output, dir)
	}
	if other, ok := errors.AsType[course.APIError](err); ok {
		return problemf("it does not build\n%s", other.Error())
	}
	_, syntax := errors.AsType[*scanner.Error](err)
	_, syntaxes := errors.AsType[scanner.ErrorList](err)
	_, start := errors.AsType[testbin.StartError](err)
	switch {
	case errors.Is(err, course.ErrMissing) && a.repo != nil && a.repo.Unbegun(a.lab) == nil:
		return handin.Refuse("%v", err) // what it lacks is not this lab's work
	case syntax || syntaxes || errors.Is(err, course.ErrMissing):
		return problemf("%v", err)
	case start && !machineTrouble.MatchString(err.Error()) &&
		!startTrouble.MatchString(err.Error()):
		return problemf("it fails before the first test\n%s", firstLines(err.Error(), MostLines))
	}
	return err
}

func (a *attempt) blameBuild(output, dir string) error {
	theirs := mistake.MatchString(output)
	ours := false
	output = position.ReplaceAllStringFunc(output, func(at string) string {
		file := position.FindStringSubmatch(at)[1]
		line := at[len(file):]
		if strings.HasPrefix(file, "go: ") {
			return at
		} else if !filepath.IsAbs(file) {
			file = filepath.Join(dir, file)
		}
		theirs, ours = true, ours || !within(a.scratch, file)
		return file + line
	})
	compiled := strings.HasPrefix(output, "# ") && !strings.Contains(output, "[setup failed]")
	switch text := firstLines(output, 10); {
	case strings.Contains(output, "replacement directory"):
		return handin.Refuse("its go.mod needs a directory that was not handed in\n%s", text)
	case hiddenEmbed.MatchString(output):
		return handin.Refuse("it embeds a hidden file, and those are left out\n%s", text)
	case theirs && !ours && !machineTrouble.MatchString(output) &&
		!strings.Contains(output, "could not import") && // a damaged build cache
		(compiled || !moduleTrouble.MatchString(output)):
		return problemf("it does not build\n%s", text)
	default:
		return errors.New("the go command failed:\n" + text)
	}
}

// doubt turns the verdict on a failed build into a refusal if the cause may be that we build an
// edited copy, with our tester.
func (a *attempt) doubt(ctx context.Context, err, verdict error) error {
	broken, _ := errors.AsType[*gotool.BuildError](err)
	if _, zero := errors.AsType[problem](verdict); !zero || broken == nil || a.repo == nil {
		return verdict
	}
	if a.repo.LacksTester(a.lab) && !a.code.Module {
		return handin.Refuse("it may need its tester1: hand in the course's whole src\n%v",
			verdict)
	}
	if a.repo.Edited() != "" || strings.Contains(broken.Output, "lab_test.go:") {
		return verdict // it has left the course's API
	}
	plain := a.Tool.In(a.repo.Dir(a.lab), "GOPROXY=off", "GOTOOLCHAIN=local")
	if a.code.Module {
		if err := a.adopt(a.repo.Dir(a.lab)); err != nil {
			return err
		}
		plain = plain.InWritten(a.repo.Dir(a.lab))
	}
	if _, err := plain.Output(ctx, "build", "."); err != nil {
		return verdict
	}
	return handin.Refuse("go build accepts it, but with lab's changes %v", verdict)
}

// unfair returns an error if the machine, not the code, may have failed a test.
func (t Terms) unfair(test string, s runner.Sums) error {
	if s.First == nil {
		return nil
	}
	observed := s.First.Text           // the library of an earlier release writes nothing else
	if r := s.First.Stored; r != nil { // not its quotes: the code may handle such errors
		observed = r.What.String() + "\n" + cmp.Or(r.Then, &contract.Failure{}).What.String()
	}
	if line := machineTrouble.FindString(observed); line != "" {
		return fmt.Errorf("the machine failed in %s: %s", test, strings.TrimSpace(line))
	}
	if (s.Late && s.CPU < t.Limit*9/10) || (s.First.Undecided() && s.CPU < s.Wall/3) {
		return fmt.Errorf("the machine is too busy: %s had a core for only %v of %v", test,
			s.CPU.Round(time.Millisecond), s.Wall.Round(time.Millisecond))
	}
	return nil
}

// overloaded reports whether a process gets less than a third of a core right now.
func overloaded() bool {
	const probe = 500 * time.Millisecond
	before := testbin.CPUTime(os.Getpid())
	for start := time.Now(); testbin.MeasuresCPU && time.Since(start) < probe; {
		if testbin.CPUTime(os.Getpid())-before >= probe/3 {
			return false
		}
	}
	return testbin.MeasuresCPU
}

// within reports whether a path is dir or below it.
func within(dir, path string) bool {
	rel, err := filepath.Rel(dir, path)
	return err == nil && filepath.IsLocal(rel)
}

// MostLines is the length of a report. The output of a process that died may be very long.
const MostLines = 60

func firstLines(text string, n int) string {
	lines := strings.Split(strings.TrimSpace(text), "\n")
	if len(lines) > n {
		lines = append(lines[:n], fmt.Sprintf("… and %d more lines", len(lines)-n))
	}
	return strings.Join(lines, "\n")
}
