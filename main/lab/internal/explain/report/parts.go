package report

import (
	"slices"

	"6.824/labrpc/labtest/contract"
	"6.824/main/internal/number"
	"6.824/main/internal/screen"
	"6.824/main/internal/table"
	"6.824/main/lab/internal/grade"
	"6.824/main/lab/internal/run/runner"
	"6.824/main/lab/internal/run/testbin"
)

// A Lab is a suite that gets a row for each part, instead of one for each scenario.
type Lab struct {
	Binary    testbin.Binary
	Scenarios []testbin.Scenario // with the skipped ones
	Part      string             // the only part that they test; "" if they are the whole lab
}

// Has reports whether a tally is of one of the lab's scenarios.
func (l Lab) Has(t *runner.Tally) bool { return t.Job.Binary.Path == l.Binary.Path }

// A standing says how the scenarios of a part have done.
type standing struct {
	all, passed          int // scenarios
	course, coursePassed int // those of them that the course has in this part
	courseOpen           int // those of the course that were stopped before a verdict
	seeds                int // that have tested something
	failed               bool
	unfinished           bool
	unwritten            bool // a scenario is skipped, since the code lacks a piece
	lacking              bool // a scenario that the part can't do without has not run in full
}

// standingOf returns the standing of a part. Its scenarios are those that earn its points, and
// those that it is the first to be enough for. They may do without what later parts add.
func (v *Verdict) standingOf(l Lab, part string) (s standing) {
	later := grade.Later(part, l.Scenarios)
	for _, sc := range l.Scenarios {
		own := grade.OwnPart(sc) == part
		if l.Part == "" && !own && grade.FirstPart(sc) != part {
			continue
		}
		t := v.tallyOf(l, sc)
		reduced := slices.ContainsFunc(t.Missed(),
			func(piece contract.Part) bool { return !slices.Contains(later, piece) })
		s.all = s.all + 1
		s.seeds = s.seeds + t.Done - t.Untried
		s.failed = s.failed || t.Red()
		s.unfinished = s.unfinished || !t.OK()
		s.unwritten = s.unwritten || sc.Cause == contract.Unwritten
		if sc.Course && own {
			s.course++
			if undecided(t) {
				s.courseOpen++
			} else if t.Beyond() && !reduced {
				s.coursePassed++
			}
		}
		if !t.OK() || t.Done == t.Untried || reduced {
			s.lacking = s.lacking || reduced || sc.Course || testbin.Lacking(sc)
		} else if s.passed++; sc.Course && own {
			s.coursePassed++
		}
	}
	return s
}

// undecided reports whether a scenario was stopped early, and no seed has failed the course.
func undecided(t *runner.Tally) bool {
	return t.Counted() == 0 && (t.Cut || t.Done < t.Job.Seeds)
}

// verdict returns the verdict on a part.
func (s standing) verdict(out screen.Screen) table.Cell {
	switch {
	case s.failed:
		return table.Cell{Text: out.Say("FAIL"), Style: screen.Bad}
	case s.seeds == 0 && s.unwritten:
		return table.Cell{Text: out.Say("not written"), Style: screen.Faint}
	case s.seeds == 0:
		return table.Cell{Text: out.Say("not tested"), Style: screen.Faint}
	case s.unfinished:
		return table.Cell{Text: out.Say("ok so far")}
	case s.lacking || s.unwritten:
		return table.Cell{Text: out.Say("in part")}
	}
	return table.Cell{Text: out.Say("ok"), Style: screen.Good}
}

// printParts prints a row for each part of [Verdict.Labs].
func (v *Verdict) printParts(out screen.Screen) {
	columns := []table.Column{{Head: out.Say("part"), Gives: 20}, {Head: out.Say("verdict")},
		{Head: out.Say("seeds"), Right: true, Spare: true},
		{Head: out.Say("scenarios passed"), Right: true}}
	if !v.NoCourse {
		columns = append(columns, table.Column{Head: out.Say("the course's tests"), Right: true})
	}
	t := table.New(columns...)
	for _, l := range v.Labs {
		t.Row(table.Cell{Text: l.Scenarios[0].Suite, Style: screen.Bold})
		for _, part := range grade.PartsOf(l.Scenarios[0]) {
			s := v.standingOf(l, part.Name)
			course := ""
			if s.course > 0 {
				course = out.Say("%d of %d passed", s.coursePassed, s.course)
			}
			if s.courseOpen > 0 {
				course = out.Say("%s, %d undecided", course, s.courseOpen)
			}
			if s.all > 0 && (l.Part == "" || l.Part == part.Name) {
				t.Row("  "+l.Binary.InYear(part.Name)+": "+out.Words.Of(part.What), s.verdict(out),
					number.Count(s.seeds), out.Say("%d of %d", s.passed, s.all), course)
			}
		}
	}
	if v.Labs != nil {
		t.Print(out)
	}
}

// tallyOf returns the tally of a lab's scenario, or an empty one if that is skipped.
func (v *Verdict) tallyOf(l Lab, sc testbin.Scenario) *runner.Tally {
	for _, t := range v.Tallies {
		if l.Has(t) && t.Job.Scenario.Test == sc.Test {
			return t
		}
	}
	return new(runner.Tally)
}
