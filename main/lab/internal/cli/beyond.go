package cli

import (
	"context"
	"fmt"
	"slices"

	"6.824/labrpc/labtest/contract"
	"6.824/main/internal/number"
	"6.824/main/internal/screen"
	"6.824/main/lab/internal/course"
	"6.824/main/lab/internal/grade"
	"6.824/main/lab/internal/runner"
	"6.824/main/lab/internal/testbin"
	"6.824/main/lab/internal/workspace"
)

// printCourse says which failed scenarios are the course's own and which go beyond the course,
// with what the repository's own tests say, followed by notes on the code. It prints nothing if
// all is well, or if the run is not about the course.
func printCourse(out screen.Screen, tallies []*runner.Tally, own opinions, notes []string) {
	var s grade.Standing
	var said []grade.Opinion
	relevant := false
	for _, t := range tallies {
		sc := t.Job.Scenario
		relevant = relevant || sc.Course || t.Job.Binary.Code != ""
		o, asked := opinionOnMapReduce(t)
		if !asked {
			o, asked = own[t]
		}
		switch {
		case t.Beyond() && o.Kind != grade.Contradicted:
			s.FailsBeyond = append(s.FailsBeyond, sc.Name)
		case t.Failed > 0 && t.First.OverBudget():
			s.CutOff = append(s.CutOff, sc.Name)
		case t.Failed > 0:
			s.FailsCourse = append(s.FailsCourse, sc.Name)
		}
		if asked {
			o.Test = sc.Name
			said = append(said, o)
		}
		if sc.Course && t.Done > t.Untried && !t.Cut {
			s.CourseTests++
		}
	}
	if relevant && s.Fails() {
		s.Print(out, said...)
		for _, note := range notes {
			fmt.Fprintln(out, "note:", note)
		}
	}
}

// checkEdited returns a note if the repository in code has edited labrpc or labgob. In such a
// repository, if a lab's first scenario fails, its other scenarios are skipped: they would fail in
// the same way.
func checkEdited(ctx context.Context, repo *course.Repo, all []*workspace.Built) ([]string, error) {
	all = slices.DeleteFunc(slices.Clone(all), func(o *workspace.Built) bool {
		return o.Name == "mr" // which uses neither
	})
	if repo == nil || len(all) == 0 {
		return nil, nil
	}
	note := repo.Edited()
	if note == "" {
		return nil, nil
	}
	for _, o := range all {
		first := slices.IndexFunc(o.Scenarios, func(sc testbin.Scenario) bool {
			return sc.Skip == "" && sc.Course
		})
		if first < 0 || first == len(o.Scenarios)-1 {
			continue
		}
		probe := runner.Job{Binary: o.Binary, Scenario: o.Scenarios[first], First: 1, Seeds: 3}
		tallies, err := runner.Run(ctx, []runner.Job{probe}, runner.Options{Workers: 1})
		if err != nil {
			return nil, err
		}
		if t := tallies[0]; t.Counted() < t.Done {
			continue
		}
		for i := range o.Scenarios {
			if sc := &o.Scenarios[i]; i != first && sc.Skip == "" {
				sc.Skip = "even " + probe.Scenario.Name + " fails; see the note below"
			}
		}
	}
	return []string{note}, nil
}

// opinionOnMapReduce returns what must be said beside a failure of one of the course's tests of
// lab 1, if anything. The repository's own tests start programs, so they can't be asked.
func opinionOnMapReduce(t *runner.Tally) (o grade.Opinion, ok bool) {
	switch ours := t.Happened[contract.OurVersion]; {
	case t.Job.Scenario.Suite != "mr" || !t.Job.Scenario.Course || t.Job.Binary.Code == "":
	case t.Counted() == 0 && ours > 0:
		return grade.Opinion{Kind: grade.Contradicted, Text: fmt.Sprintf("ours fails %s of %s, "+
			"but none with inputs and speeds like the course's", number.Count(ours),
			number.Plural(t.Done, "seed"))}, true
	case t.Counted() > 0 && t.Counted() < t.Done:
		return unconfirmed("only some seeds fail, so the course's own test may pass"), true
	}
	return o, false
}
