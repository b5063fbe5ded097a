package grade

import (
	"fmt"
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
	if r.Year != 0 {
		fmt.Fprintln(out, out.Paint(screen.Faint, fmt.Sprint("graded as the labs of ", r.Year)))
	}
	if r.Problem != "" {
		fmt.Fprintf(out, "%s %s\n", out.Paint(screen.Bad, "FAIL"), strings.TrimSpace(r.Problem))
	}
	t := table.New(table.Column{Head: "part"}, table.Column{Head: "points", Right: true},
		table.Column{Head: "of", Right: true}, table.Column{Head: "tests", Right: true},
		table.Column{Head: "seeds", Right: true}, table.Column{Head: "", Gives: 20})
	for _, p := range r.Parts {
		passed, tests, seeds := 0, 0, 0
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
		t.Row(p.Part, table.Cell{Text: number(p.Points), Style: style}, number(p.Of),
			fmt.Sprintf("%d/%d", passed, tests), seeds, p.What)
	}
	t.Row(table.Cell{Text: "all", Style: screen.Bold}, number(r.Points), number(r.Of))
	t.Print(out)
	for _, p := range r.Parts {
		p.printLost(out)
	}
	if r.Fails() && (r.CourseTests > 0 || r.Year != 0) {
		r.Standing.Print(out)
	}
	if r.Note != "" {
		fmt.Fprintln(out, "note:", r.Note)
	}
}

// printLost prints the tests that earned nothing, and one failure.
func (p *PartReport) printLost(out screen.Screen) {
	var how []string
	names := map[string][]string{}
	for _, t := range p.Tests {
		if why := t.lost(); why != "" {
			if names[why] == nil {
				how = append(how, why)
			}
			names[why] = append(names[why], t.Name)
		}
	}
	flaky := slices.DeleteFunc(slices.Clone(p.Tests),
		func(t Test) bool { return t.Result != Flaky })
	if len(how)+len(flaky) == 0 {
		return
	}
	fmt.Fprintf(out, "\n%s %s\n", out.Paint(screen.Bad, "part"), p.Part)
	for _, t := range flaky {
		fmt.Fprintf(out, "  flaky: %s fails %d of %d seeds (%s): %s\n", t.Name, t.Failed, t.Seeds,
			t.Class, t.Again)
	}
	for _, why := range how {
		fmt.Fprintf(out, "  %s: %s\n", why, strings.Join(names[why], ", "))
	}
	if f := p.Failure; f != nil {
		fmt.Fprintln(out, strings.TrimSpace(f.Text))
		if !strings.Contains(f.Text, "\n  again ") {
			fmt.Fprintf(out, "  again   %s\n", f.Again)
		}
		if f.Page != "" && !strings.Contains(f.Text, "\n  page ") {
			fmt.Fprintf(out, "  page    %s\n", f.Page)
		}
	}
}

// lost says why a test that is not flaky earned nothing, or what it found all the same; "" if
// there is nothing to say.
func (t *Test) lost() string {
	switch t.Result {
	case Passed:
		if t.Beyond {
			return "fails only a check that the course does not have, and keeps its points"
		}
	case Failed:
		if t.Seeds == 1 {
			return fmt.Sprintf("fails (%s)", t.Class)
		}
		return fmt.Sprintf("fails with every seed (%s)", t.Class)
	case Unfinished, Unwritten, Blocked:
		return t.Why
	}
	return ""
}

// PrintClass prints a line per submission, the points of each part in columns.
func PrintClass(out screen.Screen, all []*Report) {
	var labs []string
	for _, r := range all {
		if !slices.Contains(labs, r.Lab) {
			labs = append(labs, r.Lab)
		}
	}
	for i, lab := range labs {
		if i > 0 {
			fmt.Fprintln(out)
		}
		printLab(out, lab, slices.DeleteFunc(slices.Clone(all),
			func(r *Report) bool { return r.Lab != lab }))
	}
}

func printLab(out screen.Screen, lab string, all []*Report) {
	columns := []table.Column{{Head: lab, Gives: 20}, {Head: "points", Right: true}}
	for _, p := range all[0].Parts {
		columns = append(columns, table.Column{Head: p.Part, Right: true})
	}
	t := table.New(append(columns, table.Column{Head: "", Gives: 30})...)
	var points, of float64
	for _, r := range all {
		cells := []any{r.Submission, number(r.Points)}
		for _, p := range r.Parts {
			cells = append(cells, number(p.Points))
		}
		remark := r.remark()
		later := func(o *Report) bool { return o.Year > r.Year }
		if r.Year != 0 && slices.ContainsFunc(all, later) {
			remark = strings.TrimSuffix(fmt.Sprintf("labs of %d; %s", r.Year, remark), "; ")
		}
		t.Row(append(cells, table.Cell{Text: remark, Style: screen.Faint})...)
		points, of = points+r.Points, of+r.Of
	}
	t.Print(out)
	if n := float64(len(all)); n > 1 {
		fmt.Fprintf(out, "%v submissions, %s of %s points on average\n", n, number(points/n),
			number(of/n))
	}
}

// remark says in a line what is worth knowing beside the points.
func (r *Report) remark() string {
	if r.Problem != "" {
		line, _, _ := strings.Cut(strings.TrimSpace(r.Problem), "\n")
		return line
	}
	var flaky, how []string
	for _, p := range r.Parts {
		for _, t := range p.Tests {
			switch class := string(t.Class); {
			case t.Result == Flaky:
				flaky = append(flaky, t.Name)
			case t.Class != contract.Violation && class != "" && !slices.Contains(how, class):
				how = append(how, class)
			}
		}
	}
	if len(flaky) > 0 {
		how = append(how, "flaky: "+strings.Join(flaky, ", "))
	}
	return strings.Join(how, "; ")
}

// number formats points without needless zeros, rounded to two digits.
func number(points float64) string {
	text := strconv.FormatFloat(points, 'f', 2, 64)
	return strings.TrimSuffix(strings.TrimRight(text, "0"), ".")
}
