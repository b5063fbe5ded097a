package cli

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"6.824/labrpc/labtest/contract"
	"6.824/main/internal/number"
	"6.824/main/internal/outfile"
	"6.824/main/internal/screen"
	"6.824/main/lab/internal/explain/report"
	"6.824/main/lab/internal/grade"
	"6.824/main/lab/internal/run/runner"
	"6.824/main/lab/internal/run/sweep"
)

// mergeCmd prints the verdict of several result files.
func mergeCmd(f *flag.FlagSet) action {
	var e exports
	e.register(f)
	return e.merge
}

func (e *exports) merge(_ context.Context, args []string, out screen.Screen) error {
	if len(args) == 0 {
		return needs("result files or their directory")
	}
	paths, err := sweep.Files(args)
	if err != nil {
		return fmt.Errorf("merge: %w", err)
	}
	outdated := sweep.CheckCurrent(paths)
	if grade.IsClass(paths[0]) {
		if err := errors.Join(mergeGrades(paths, e, out), outdated); err != nil {
			return fmt.Errorf("merge: %w", err)
		}
		return nil
	}
	if e.csv+e.junit+e.html+e.rosterFile+e.upload+e.column != "" {
		return errors.New("merge: -csv, -junit and -html need result files of lab grade, " +
			"as does a roster")
	}
	var all []*sweep.Results
	for _, path := range paths {
		r, err := sweep.Read(path)
		if err != nil {
			return fmt.Errorf("merge: %w", err)
		}
		all = append(all, r)
	}
	m, err := sweep.Merge(all)
	if err != nil {
		return fmt.Errorf("merge: %w", err)
	}
	lack := missing(m)
	v := report.Verdict{Tallies: m.Tallies, Skipped: m.Header.Skipped, Partial: lack != "",
		Race: m.Header.Race, Broken: m.Header.Broken}
	for _, gap := range m.Header.Gaps {
		v.Gaps = append(v.Gaps, contract.Verbatim(gap))
	}
	if outdated != nil {
		v.Gaps = append(v.Gaps, contract.Verbatim("these results may be of earlier code"))
	}
	if e.json {
		if err := printTallies(out, m, outdated != nil); err != nil {
			return err
		}
		out = screen.Plain(io.Discard)
	}
	source := describeSource(all)
	if v.Incomplete() != nil { // which the last line must say
		fmt.Fprintln(out, source)
		v.Print(out)
	} else {
		v.Print(out)
		fmt.Fprintln(out, source)
	}
	switch {
	case outdated != nil:
		return fmt.Errorf("merge: %w", outdated)
	case v.Failed():
		if lack != "" {
			fmt.Fprintln(out, lack)
		}
		return errFailed
	case lack != "":
		return errors.New("merge: " + lack)
	}
	return v.Err()
}

// describeSource says which code the result files of one run are about, and where the traces of
// its failures are.
func describeSource(all []*sweep.Results) string {
	oldest := slices.MinFunc(all, func(a, b *sweep.Results) int {
		return a.Header.Began.Compare(b.Header.Began)
	}).Header
	var text strings.Builder
	for _, s := range oldest.Suites {
		fmt.Fprintf(&text, "code %s: %s", s.Code, s.Package)
		if !oldest.Began.IsZero() { // earlier releases stored neither this nor the folder
			fmt.Fprintf(&text, " in %s, as of %s", s.Dir,
				oldest.Began.Local().Format("2006-01-02 15:04 MST"))
		}
		text.WriteByte('\n')
	}
	var traces []string
	for _, r := range all {
		failed := slices.ContainsFunc(slices.Concat(r.Parts...),
			func(p runner.Part) bool { return p.Failed > 0 })
		if _, err := os.Stat(sweep.TracesDir(r.Path)); err == nil && failed {
			traces = append(traces, sweep.TracesDir(r.Path))
		}
	}
	if traces != nil {
		fmt.Fprintln(&text, "traces, cases and pages:", strings.Join(traces, " "))
	}
	fmt.Fprintf(&text, "merged from %s of %d", number.Plural(len(all), "share"), oldest.N)
	return text.String()
}

// missing describes what has not run yet; "" if nothing.
func missing(m *sweep.Merged) string {
	var facts []string
	if n := len(m.Missing); n > 0 {
		verb := "is"
		if n > 1 {
			verb = "are"
		}
		facts = append(facts, fmt.Sprintf("%s of %d %s missing: %s", number.Plural(n, "share"),
			m.Header.N, verb, ranges(m.Missing)))
	}
	for _, r := range m.Partial {
		facts = append(facts, fmt.Sprintf("share %s is incomplete: %s", r.Header.Share, r.Path))
	}
	return strings.Join(facts, "; ")
}

// ranges formats ascending numbers as job arrays expect them: 1-3,7.
func ranges(numbers []int) string {
	var parts []string
	for i := 0; i < len(numbers); {
		end := i
		for end+1 < len(numbers) && numbers[end+1] == numbers[end]+1 {
			end++
		}
		text := fmt.Sprint(numbers[i])
		if end > i {
			text += fmt.Sprintf("-%d", numbers[end])
		}
		parts = append(parts, text)
		i = end + 1
	}
	return strings.Join(parts, ",")
}

// printTallies prints a line of JSON per scenario.
func printTallies(w io.Writer, m *sweep.Merged, outdated bool) error {
	code := map[string]string{} // by package
	for _, s := range m.Header.Suites {
		code[s.Package] = s.Code
	}
	lines := json.NewEncoder(w)
	for _, t := range m.Tallies {
		verdict := strings.ToLower(report.VerdictOn(screen.Plain(w), t).Text)
		if outdated {
			verdict = "incomplete"
		}
		line := struct {
			Suite    string `json:"suite"`
			Scenario string `json:"scenario"`
			Verdict  string `json:"verdict"`
			Seeds    int    `json:"seeds"`
			Code     string `json:"code"`
			runner.Sums
		}{t.Job.Scenario.Suite, t.Job.Scenario.Name, verdict, t.Job.Seeds,
			code[t.Job.Binary.Package], t.Sums}
		if err := lines.Encode(line); err != nil {
			return err
		}
	}
	return nil
}

// mergeGrades prints and exports the points of a class, from the files of its shares.
func mergeGrades(paths []string, e *exports, out screen.Screen) error {
	var inputs []outfile.Input
	for _, path := range paths {
		inputs = append(inputs, outfile.Input{Path: path, What: "a result file"})
	}
	if err := e.check(inputs); err != nil {
		return err
	}
	var all []*grade.Class
	for _, path := range paths {
		c, err := grade.Read(path)
		if err != nil {
			return err
		}
		all = append(all, c)
	}
	book, err := grade.Merge(all)
	if err != nil {
		return err
	}
	e.assign(&book)
	if err := errors.Join(e.printClass(book, out), e.write(book, out)); err != nil ||
		book.Missing == nil {
		return err
	}
	var names []string
	for _, m := range book.Missing {
		names = append(names, m.Name)
	}
	return errors.New("not graded yet: " + strings.Join(names, ", "))
}
