package report

import (
	"fmt"

	"6.824/labrpc/labtest/contract"
	"6.824/main/internal/number"
	"6.824/main/internal/screen"
	"6.824/main/lab/internal/grade"
	"6.824/main/lab/internal/run/runner"
)

// printCourse says which failed scenarios are the course's own and which go beyond the course,
// with what the repository's own tests say, followed by notes on the code. It prints only the
// caveats if all is well, or if the run is not about the course.
func (v *Verdict) printCourse(out screen.Screen) {
	var s grade.Standing
	var said []grade.Opinion
	relevant := false
	for _, t := range v.Tallies {
		sc := t.Job.Scenario
		if t.Job.Binary.Added != "" { // which the course's tests don't have
			relevant = false
			break
		}
		relevant = relevant || sc.Course || t.Job.Binary.Code != ""
		o, asked := opinionOnMapReduce(out, t)
		if !asked {
			o, asked = v.Own[t]
		}
		if t.MayBeOurs() { // the caveat below says why
			s.Unsure = true
			continue
		}
		s.Raced = s.Raced || t.Raced()
		switch {
		case t.Raced() && !sc.Course:
		case t.Beyond() && o.Kind != grade.Contradicted:
			s.AddBeyond(sc.Name, sc.Course)
		case t.Failed > 0 && t.First.OverBudget():
			s.CutOff = append(s.CutOff, sc.Name)
		case t.Failed > 0:
			s.FailsCourse = append(s.FailsCourse, sc.Name)
		}
		if asked {
			o.Test = sc.Name
			said = append(said, o)
		}
		if sc.Course && undecided(t) {
			s.Undecided = append(s.Undecided, sc.Name)
		} else if sc.Course && t.Done > t.Untried && !t.Cut && !t.Overtime {
			s.CourseTests++
		}
	}
	if relevant && !v.NoCourse && s.Fails() {
		s.Print(out, said...)
		for _, note := range v.Notes {
			fmt.Fprintln(out, out.Say("note: %s", note))
		}
	}
	for _, caveat := range runner.Caveats(v.Tallies, out.Words) {
		fmt.Fprintln(out, screen.Wrap(caveat, Width, "\n  "))
	}
}

// opinionOnMapReduce returns what must be said beside a failure of one of the course's tests of
// lab 1, if anything. The repository's own tests start programs, so they can't be asked.
func opinionOnMapReduce(out screen.Screen, t *runner.Tally) (o grade.Opinion, ok bool) {
	switch ours := t.Happened[contract.OurVersion]; {
	case t.Job.Scenario.Suite != "mr" || !t.Job.Scenario.Course || t.Job.Binary.Code == "":
	case t.Counted() == 0 && ours > 0:
		return grade.Opinion{Kind: grade.Contradicted, Text: out.Say("ours fails %s of %s, "+
			"but none with inputs and speeds like the course's", number.Count(ours),
			number.Seeds(t.Done))}, true
	case t.Counted() > 0 && t.Counted() < t.Done:
		return grade.Opinion{Kind: grade.Unconfirmed,
			Text: out.Say("only some seeds fail, so the course's own test may pass")}, true
	}
	return o, false
}
