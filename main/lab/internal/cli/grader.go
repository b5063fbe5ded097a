package cli

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"os"
	"path/filepath"
	"runtime/debug"
	"strings"
	"sync/atomic"
	"time"

	"6.824/main/internal/progress"
	"6.824/main/internal/screen"
	"6.824/main/lab/internal/gotool"
	"6.824/main/lab/internal/grade"
	"6.824/main/lab/internal/runner"
	"6.824/main/lab/internal/testbin"
)

// A grader runs the tests of submissions. Whatever a submission does, its report says so, and the
// next one is graded.
type grader struct {
	h      *house
	meter  *progress.Meter
	watch  atomic.Pointer[watch] // of the tests that run
	scheme grade.Scheme
	lab    string // "" means all that a submission has
	seeds  int    // per test; 0 means what the part says
	jobs   int
	limit  time.Duration // per test
	memory int64         // per process, in MB
	budget time.Duration // for shrinking a failure
	pages  string        // -o
	race   bool
	hints  hinter
	cut    []*grade.Report // of the submission that was interrupted

	contained bool // see [testbin.Binary]
}

// buildLimit is the time that a submission may take to build.
const buildLimit = 10 * time.Minute

// conditions says how the tests ran.
func (g *grader) conditions() string {
	text := fmt.Sprintf("A test earns points if all its seeds pass. Its processes may run for %v "+
		"in all", g.limit)
	if !g.race {
		text += fmt.Sprintf(" and allocate %d MB each", g.memory)
	}
	return text + "."
}

// terms identifies what all shares of a class have in common.
func (g *grader) terms() string {
	return fmt.Sprintf("lab=%s parts=%08x seeds=%d limit=%v memory=%d race=%v", g.lab,
		crc32.ChecksumIEEE([]byte(fmt.Sprint(g.scheme))), g.seeds, g.limit, g.memory, g.race)
}

// submission grades the labs of one submission that are not done yet.
func (g *grader) submission(ctx context.Context, dir string, done *grade.Class) (
	all []*grade.Report) {
	s, err := openSubmission(dir)
	labs := []string{g.lab}
	if err == nil && g.lab == "" {
		labs = s.labs()
	}
	for _, lab := range labs {
		if !g.scheme.Wants(lab) && lab != "" || done.Has(dir, lab) {
			continue
		}
		start := time.Now()
		report := func(tests []grade.Test, failures map[string]*grade.Failure, problem error) {
			r := g.scheme.Score(dir, lab, tests, failures)
			if s != nil && s.repo != nil {
				r.Year = s.repo.Year()
				if r.Fails() {
					r.Note = s.repo.Edited()
				}
			}
			if s != nil && s.note != "" {
				r.Note, s.note = strings.TrimSpace(r.Note+"\n"+s.note), ""
			}
			r.Seconds = time.Since(start).Round(time.Second / 100).Seconds()
			if ctx.Err() == nil || len(tests) > 0 {
				all = append(all, r)
			}
			if ctx.Err() != nil {
				return // an interrupt is no problem of the submission
			}
			if problem != nil {
				r.Problem = explain(problem)
			}
			g.write(r)
		}
		if err != nil {
			report(nil, nil, err)
			continue
		}
		tests, failures, err := g.run(ctx, s, lab)
		report(tests, failures, err)
	}
	return all
}

// explain returns why a submission can't be tested: of a package that does not build, what the
// compiler says.
func explain(problem error) string {
	var build *gotool.BuildError
	if errors.As(problem, &build) {
		return "it does not build\n" + beginning(build.Output, 10)
	}
	if errors.Is(problem, context.DeadlineExceeded) {
		return fmt.Sprintf("it took longer than %v to build, or to list its tests", buildLimit)
	}
	return problem.Error()
}

// beginning returns the first n lines of a text.
func beginning(text string, n int) string {
	lines := strings.Split(strings.TrimSpace(text), "\n")
	if len(lines) > n {
		lines = append(lines[:n], fmt.Sprintf("… and %d more lines", len(lines)-n))
	}
	return strings.Join(lines, "\n")
}

// run runs the tests of one lab. An error says why there are none.
func (g *grader) run(ctx context.Context, s *submission, lab string) (tests []grade.Test,
	failures map[string]*grade.Failure, err error) {
	defer func() {
		if p := recover(); p != nil {
			err = fmt.Errorf("lab failed with it: %v\n%s", p, debug.Stack())
		}
	}()
	h := *g.h // with a directory of its own
	h.out, h.note = screen.Plain(io.Discard), &s.note
	if h.scratch, err = os.MkdirTemp(g.h.scratch, "submission-"); err != nil {
		return nil, nil, err
	}
	defer os.RemoveAll(h.scratch)
	h.traces = filepath.Join(g.h.traces, filepath.Base(s.dir))
	if g.pages != "" {
		if h.traces, err = filepath.Abs(g.folder(s.name)); err != nil {
			return nil, nil, err
		}
	}
	building, cancel := context.WithTimeout(ctx, buildLimit)
	defer cancel()
	if lab == "mr" {
		return g.processes(ctx, building, &h, s)
	}
	h.memory, h.contained = g.memory<<20, g.contained
	o, err := h.openSubmitted(building, s, lab, g.race)
	if err != nil {
		return nil, nil, err
	}
	if s.own != "" {
		o.binary.Again = "cd " + quoted(s.dir) +
			" && go tool lab run ./{scenario} -seed {seed}"
		if o.binary.Race {
			o.binary.Again += " -race"
		}
	}
	for i, sc := range o.scenarios {
		if s.repo != nil && !s.repo.Asks(lab, sc.Name) {
			o.scenarios[i].Skip = otherYear
		}
	}
	o.binary.Flags = append(o.binary.Flags, mutantPatience)
	return g.play(ctx, o, lab)
}

// failure returns the most telling failure of a part's tests, shrunk; nil if all passed.
func (g *grader) failure(ctx context.Context, all []*runner.Tally) *grade.Failure {
	telling := runner.MostTelling(all)
	if len(telling) == 0 {
		return nil
	}
	t := telling[0]
	f := t.First
	if f.Class != runner.Late { // it would be again
		limited, cancel := context.WithTimeout(ctx, g.limit+g.budget)
		defer cancel()
		if g.budget > 0 {
			shrink(limited, t, testbin.ShrinkOptions{Budget: g.budget}, screen.Plain(io.Discard))
		}
		addFields(limited, t)
		if f.Shrunk == nil { // a story has its own bound, and its end matters most
			f.Text = beginning(f.Text, mostLines)
		}
		traceDeath(limited, t)
		if confirm(limited, t); f.Doubt != "" {
			f.Text = strings.TrimSpace(f.Text) + "\n  note    " + f.Doubt
		}
	}
	g.hints.explain(t)
	return &grade.Failure{Test: t.Job.Scenario.Name, Seed: f.Seed, Class: f.Class, Check: f.Check,
		Text: f.Text, Again: f.Command, Page: f.Page}
}

// mostLines is the length of a report. The output of a process that died may be very long.
const mostLines = 60

// folder returns where the files of a submission go.
func (g *grader) folder(name string) string {
	return filepath.Join(g.pages, filepath.Base(filepath.Clean(name)))
}

// write writes a report with -o, as text and as JSON.
func (g *grader) write(r *grade.Report) {
	if g.pages == "" {
		return
	}
	var text strings.Builder
	r.Print(screen.Plain(&text))
	data, err := json.MarshalIndent(r, "", "\t")
	dir := g.folder(r.Submission)
	for name, content := range map[string][]byte{
		r.Lab + ".txt": []byte(text.String()), r.Lab + ".json": append(data, '\n')} {
		err = errors.Join(err, os.MkdirAll(dir, 0o755),
			os.WriteFile(filepath.Join(dir, name), content, 0o644))
	}
	if err != nil {
		g.meter.Say("-o: %v", err)
	}
}
