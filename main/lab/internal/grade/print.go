package grade

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"6.824/labrpc/labtest/contract"
	"6.824/main/internal/screen"
	"6.824/main/internal/table"
)

// Print prints the points of each part, and how each lost some.
func (r *Report) Print(out screen.Screen) {
	fmt.Fprintf(out, "%s %s\n", out.Paint(screen.Bold, r.Lab), r.Submission)
	if r.Year != 0 && !r.NoCourse {
		fmt.Fprintln(out, out.Paint(screen.Faint, out.Say("graded as the labs of %d", r.Year)))
	}
	if r.Refused {
		fmt.Fprintln(out, out.Paint(screen.Bad, out.Say("refused, no grade:")), r.ShownProblem())
		return
	}
	if r.Problem != "" {
		fmt.Fprintln(out, out.Paint(screen.Bad, out.Say("FAIL")),
			strings.TrimSpace(r.ShownProblem()))
	}
	t := table.New(table.Column{Head: out.Say("part")},
		table.Column{Head: out.Say("points"), Right: true},
		table.Column{Head: out.Say("of"), Right: true},
		table.Column{Head: out.Say("tests"), Right: true},
		table.Column{Head: out.Say("seeds"), Right: true}, table.Column{Head: "", Gives: 20})
	for _, p := range r.Parts {
		passed := 0
		tests := 0
		seeds := 0
		for _, test := range p.Tests {
			seeds += test.Seeds
			if test.Result == Passed {
				passed++
			}
			if test.Result != Skipped {
				tests++
			}
		}
		style := screen.Good
		if p.Points < p.Of {
			style = screen.Bad
		}
		t.Row(p.Title(), table.Cell{Text: Number(p.Points), Style: style}, Number(p.Of),
			fmt.Sprintf("%d/%d", passed, tests), seeds, p.About(out))
	}
	t.Row(table.Cell{Text: out.Say("all"), Style: screen.Bold}, Number(r.Points), Number(r.Of))
	t.Print(out)
	for _, p := range r.Parts {
		p.PrintLost(out)
	}
	if r.Fails() && !r.NoCourse && (r.CourseTests > 0 || r.Year != 0) {
		r.standingInYear().Print(out, r.unasked(out)...)
	}
	uncounted := r.uncountedForAuthor(out.Words)
	for _, note := range slices.Concat(r.Remarks, r.Caveats, []string{uncounted, r.Note}) {
		if note != "" {
			fmt.Fprintln(out, out.Say("note: %s", note))
		}
	}
	if r.Undecided > 0 {
		fmt.Fprintln(out, out.Paint(screen.Bad, r.Range(out.Words)))
	}
}

// About describes the part. A teacher's own description stays as it is.
func (p *PartReport) About(out screen.Screen) string {
	if what, ok := strings.CutSuffix(p.What, notThisYear); ok {
		return out.Say("%s"+notThisYear, out.Words.Of(what))
	}
	return out.Words.Of(p.What)
}

// unasked says of each failed test of the course that the repository's own test was not asked: a
// student can edit it, so it must not decide a grade. lab run does not ask those of mr either.
func (r *Report) unasked(out screen.Screen) (all []Opinion) {
	for _, p := range r.Parts {
		for _, t := range p.Tests {
			if r.Year != 0 && r.Lab != "mr" && t.Course && t.Failed > 0 && !t.Beyond {
				all = append(all, Opinion{p.inYear(t.Name), Unconfirmed,
					out.Say("lab grade never runs a repository's own tests; lab run does")})
			}
		}
	}
	return all
}

// PrintLost prints the tests that earned nothing, and one failure.
func (p *PartReport) PrintLost(out screen.Screen) {
	var how []string
	names := map[string][]string{}
	for _, t := range p.Tests {
		if why := t.lost(out); why != "" {
			if names[why] == nil {
				how = append(how, why)
			}
			names[why] = append(names[why], p.inYear(t.Name))
		}
	}
	flaky := slices.DeleteFunc(slices.Clone(p.Tests),
		func(t Test) bool { return t.Result != Flaky })
	if len(how)+len(flaky) == 0 {
		return
	}
	fmt.Fprintf(out, "\n%s %s\n", out.Paint(screen.Bad, out.Say("part")), p.Title())
	for _, t := range flaky {
		fmt.Fprintln(out, " ", out.Say("flaky: %s fails %d of %d seeds (%s): %s", p.inYear(t.Name),
			t.Failed, t.Seeds, contract.Term(string(t.Class)), t.Again))
	}
	for _, why := range how {
		fmt.Fprintln(out, " ", out.Say("%s: %s", why, strings.Join(names[why], ", ")))
	}
	if p.Failure != nil {
		p.Failure.print(out)
	}
}

// lost says why a test that is not flaky earned nothing, or what it found all the same; "" if
// there is nothing to say.
func (t *Test) lost(out screen.Screen) string {
	switch class := contract.Term(string(t.Class)); t.Result {
	case Passed:
		if t.Beyond {
			return out.Say("fails only a check that the course does not have, " +
				"and keeps its points")
		}
	case Failed:
		if t.Seeds == 1 {
			return out.Say("fails (%s)", class)
		}
		return out.Say("fails with every seed (%s)", class)
	case Unfinished, Unwritten, Blocked:
		return t.why(out.Words)
	case Unchecked:
		return out.Say("undecided, since %s", t.why(out.Words))
	}
	return ""
}

// Print prints a line per entry of the class, the points of each part in columns.
func (b Gradebook) Print(out screen.Screen) {
	for i, s := range b.Sheets() {
		if i > 0 {
			fmt.Fprintln(out)
		}
		s.print(out)
	}
	b.PrintRest(out)
}

// PrintRest names the entries that are no submissions, and says where the roster does not fit.
func (b Gradebook) PrintRest(out io.Writer) {
	for _, name := range b.Submissions() {
		if author := b.Authors[name]; author.Remark != "" {
			fmt.Fprintf(out, "roster: %s: %s\n", name, author.Remark)
		}
	}
	for _, s := range b.Absent {
		fmt.Fprintf(out, "roster: %s: %s\n", strings.TrimSpace(s.Name+" "+s.ID), s.Remark)
	}
	for _, e := range b.Ignored {
		fmt.Fprintf(out, "ignored %s: %s\n", e.Name, e.Why)
	}
}

func (s Sheet) print(out screen.Screen) {
	columns := []table.Column{{Head: s.Lab, Gives: 20}, {Head: "points", Right: true}}
	for _, name := range s.PartNames() {
		columns = append(columns, table.Column{Head: name, Right: true})
	}
	t := table.New(append(columns, table.Column{Head: "", Gives: 30})...)
	for _, r := range s.Reports {
		cells := []any{r.Submission, cmp.Or(r.Total(), "-")}
		for _, p := range r.Parts {
			cells = append(cells, cmp.Or(r.Shown(p), "-"))
		}
		t.Row(append(cells, table.Cell{Text: s.Remark(r), Style: screen.Faint})...)
	}
	t.Print(out)
	if n, mean := len(s.Graded()), s.Average(); n > 1 {
		fmt.Fprintf(out, "%d submissions, %s of %s points on average\n", n, Number(mean.Points),
			Number(mean.Of))
	}
	if note := s.YearNote(); note != "" {
		fmt.Fprintln(out, note)
	}
}

// Total formats the points of the report, "" if there is no grade.
func (r *Report) Total() string {
	return r.Shown(PartReport{Points: r.Points, Undecided: r.Undecided})
}

// Shown formats the points of one of the report's parts, "" if it has no grade.
func (r *Report) Shown(p PartReport) string {
	if r.Refused || p.Undecided > 0 {
		return ""
	}
	return Number(p.Points)
}

// Number formats points without needless zeros, rounded to two digits.
func Number(points float64) string {
	text := strconv.FormatFloat(points, 'f', 2, 64)
	return strings.TrimSuffix(strings.TrimRight(text, "0"), ".")
}
