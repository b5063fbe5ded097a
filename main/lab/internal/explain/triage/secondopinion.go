package triage

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/main/internal/number"
	"6.824/main/internal/progress"
	"6.824/main/internal/screen"
	"6.824/main/lab/internal/build/course"
	"6.824/main/lab/internal/build/gotool"
	"6.824/main/lab/internal/grade"
	"6.824/main/lab/internal/run/runner"
	"6.824/main/lab/internal/run/testbin"
	"6.824/main/lab/internal/workspace"
)

// Our scenarios only follow the course's tests. So before lab run says that code fails what the
// course asks, it runs the repository's own test of the same name.

// Bounds on the repository's own tests, in processor time: see [runner.Options.Limit]. Builds
// don't count.
const (
	ownSeeds   = 10
	ownPerTest = 20 * time.Second
	ownInAll   = time.Minute
)

// AskOwnTests runs the repository's own versions of the course's tests that have failed, the most
// telling first, until one of them fails too.
func AskOwnTests(ctx context.Context, s *workspace.Subject, tallies []*runner.Tally, jobs int,
	out screen.Screen) map[*runner.Tally]grade.Opinion {
	if s.Repo == nil || s.Own || !s.Added.IsZero() {
		return nil
	}
	own := ownTester{code: s.Code, jobs: jobs, out: out,
		left: ownInAll, built: map[string]ownPackage{}}
	defer own.close()
	all := map[*runner.Tally]grade.Opinion{}
	confirmed := false
	for _, f := range runner.MostTelling(tallies) {
		t := f.Tally
		if f.Failure != t.First {
			continue
		}
		pkg := s.Repo.Meant(t.Job.Binary.Dir, "", true)
		// The own tests of mr start programs, which no simulation can.
		if t.Beyond() || t.MayBeOurs() || t.First.OverBudget() || pkg == "" ||
			t.Job.Scenario.Suite == "mr" {
			continue
		}
		switch test := namesake(t.Job.Scenario.Name, s.Repo.OwnTests(pkg)); {
		case test == "":
		case confirmed:
			all[t] = own.unconfirmed("lab stops at the first test that confirms a failure")
		case ctx.Err() != nil || own.left <= 0:
			all[t] = own.unconfirmed("no time was left for the repository's own test")
		default:
			meter := progress.Doing(out, out.Say("running the repository's own %s", test))
			all[t] = own.ask(ctx, t, pkg, test)
			meter.Stop()
			confirmed = all[t].Kind == grade.Confirmed
		}
	}
	return all
}

// mayBeALimit reports whether a failure may not happen in real time, or with a process per server.
func mayBeALimit(f *runner.Failure) bool {
	return f.Frozen() || f.Undecided() || f.Class == runner.Memory || f.Check == contract.Modelled
}

// namesake returns the test that has the name of a scenario, "" if there is none. Years renumber
// the labs, but the letter of a part still tells TestSpeed4A from TestSpeed4B.
func namesake(scenario string, tests []string) string {
	if slices.Contains(tests, scenario) {
		return scenario
	}
	part := course.PartLetter(scenario)
	alike := slices.DeleteFunc(slices.Clone(tests), func(test string) bool {
		return !course.SameTest(test, scenario) || (part != "" &&
			cmp.Or(course.PartLetter(test), part) != part)
	})
	if len(alike) > 1 { // a name without a part fits only if there is no other
		alike = slices.DeleteFunc(alike,
			func(test string) bool { return course.PartLetter(test) != part })
	}
	if len(alike) != 1 {
		return ""
	}
	return alike[0]
}

func (o *ownTester) unconfirmed(format string, args ...any) grade.Opinion {
	return grade.Opinion{Kind: grade.Unconfirmed, Text: o.out.Say(format, args...)}
}

// An ownTester builds and runs the tests of a repository.
type ownTester struct {
	code  string
	jobs  int
	out   screen.Screen
	left  time.Duration // of ownInAll
	built map[string]ownPackage
}

// An ownPackage is a package whose tests have been built, or the reason why that failed.
type ownPackage struct {
	ws  *workspace.Workspace
	all []*workspace.Built
	err error
}

func (o *ownTester) close() {
	for _, p := range o.built {
		if p.err == nil {
			p.ws.Close()
		}
	}
}

// ask runs a test of a package, beginning with the seed at which the scenario of ours has failed.
func (o *ownTester) ask(ctx context.Context, ours *runner.Tally, pkg, test string) grade.Opinion {
	p, known := o.built[pkg]
	if !known {
		p.ws, p.all, p.err = workspace.OpenOwn(ctx, o.code, []string{pkg},
			gotool.BuildOptions{Race: ours.Job.Binary.Race}, screen.Plain(io.Discard))
		o.built[pkg] = p
	}
	if broken, ok := errors.AsType[*gotool.BuildError](p.err); ok {
		return o.unconfirmed("lab can't build the repository's own tests: %s", broken.First())
	} else if p.err != nil {
		return o.unconfirmed("lab can't run the repository's own tests: %s", p.err)
	}
	scenarios := p.all[0].Scenarios
	i := slices.IndexFunc(scenarios, func(sc testbin.Scenario) bool { return sc.Name == test })
	if i < 0 {
		return o.unconfirmed("the repository's own test is not part of its package")
	}
	if why := scenarios[i].Skip; why != "" {
		return o.unconfirmed("the repository's own test can't run: %s", why)
	}
	job := runner.Job{Binary: p.all[0].Binary, Scenario: scenarios[i], First: ours.First.Seed,
		Seeds: ownSeeds}
	job.Binary.Traces = os.DevNull
	if ours.First.Frozen() { // the default patience would outlast the test's time
		job.Binary.Flags = append(slices.Clip(job.Binary.Flags),
			fmt.Sprint("-lab.patience=", ownPerTest/2))
	}

	limit := min(ownPerTest, o.left)
	theirs, err := runner.Run(ctx, []runner.Job{job},
		runner.Options{Workers: o.jobs, FailFast: true, Limit: limit})
	t := theirs[0]
	if t.Late {
		o.left -= limit
	} else {
		o.left -= t.CPU
	}
	failures := t.Failures()
	failed := slices.IndexFunc(failures,
		func(f *runner.Failure) bool { return f.Class != runner.Late })
	switch passed := t.Done - t.Failed; {
	case failed >= 0 && (t.MayBeOurs() || mayBeALimit(failures[failed])):
		return o.unconfirmed("the repository's own test fails too, but a limit of lab's " +
			"simulator can cause that: run it with go test")
	case failed >= 0:
		return grade.Opinion{Kind: grade.Confirmed,
			Text: o.out.Say("the repository's own test fails too: %s", failures[failed].Command)}
	case err != nil && ctx.Err() == nil:
		return o.unconfirmed("the repository's own test can't run: %s", err)
	case passed == 0:
		return o.unconfirmed("no seed of the repository's own test ended in time")
	case passed < ownSeeds && ours.First.Frozen(): // a seed that was cut off may have frozen too
		return o.unconfirmed("no time was left for the repository's own test")
	default:
		return grade.Opinion{Kind: grade.Contradicted,
			Text: o.out.Say("ours fails %s of %s; the repository's own passed %s",
				number.Count(ours.Counted()), number.Seeds(ours.Done),
				number.Seeds(passed))}
	}
}
