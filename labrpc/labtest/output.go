package labtest

import (
	"cmp"
	"fmt"
	"io"
	"maps"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
)

// This file has what go test prints: each broken rule once in full, and a line for each test.

// isPlain reports whether a person reads the output. A program asks for results instead.
func isPlain() bool { return *flags.results == "" }

// Bounds on a printed report.
const (
	storyLines  = 10  // of a run that was not shrunk
	mostLines   = 40  // of a field, such as a traceback
	mostColumns = 400 // of a line
	mostSeeds   = 5   // that a test's line names
)

// printedIn has the test that has printed the report, for each suite and rule.
var printedIn sync.Map

// rule returns the first rule that a failed run broke.
func (res *result) rule() string { return cmp.Or(res.Report.Check, res.Check) }

// printOnce prints the report of a failed run, unless one of its rule has been printed. It returns
// the test that has printed that.
func (res *result) printOnce(t *testing.T) (test string) {
	key := [...]string{res.Suite, res.rule(), res.Check}
	first, printed := printedIn.LoadOrStore(key, t.Name())
	printed = printed || !claim(fmt.Sprint("the report of ", key))
	if !printed && res.rule() == sim.NotVacuous { // often the sequel of a broken rule
		thisRun.printLast(res.plainReport())
	} else if !printed || (res.Shrunk != nil && !res.printed) { // the user wants each shrunk one
		printNow(t, res.plainReport())
		res.printed = true
	}
	return first.(string)
}

// printNow prints a text at once. Without -v, a test's own output waits for its slowest seed.
func printNow(t *testing.T, text string) {
	if testing.Verbose() {
		fmt.Fprintln(t.Output(), text)
	} else {
		fmt.Fprintln(cmp.Or(reportsTo, io.Writer(os.Stdout)), text)
	}
}

// plainReport returns the report of a failed run for a reader who has only the go command.
func (res *result) plainReport() string {
	text := res.Report.Title.String() + "\n"
	r := *res.Report
	r.More = slices.DeleteFunc(slices.Clone(r.More), func(f contract.Field) bool {
		return res.saved && f.Label == contract.DigestField // it fails, whatever its history
	})
	isAgain := func(f contract.Field) bool { return f.Label == contract.AgainField }
	if i := slices.IndexFunc(r.More, isAgain); i > 0 { // it belongs on the first screen
		r.More = slices.Concat(r.More[i:i+1], r.More[:i], r.More[i+1:])
	}
	for _, f := range r.Fields(nil) {
		if f.Label == contract.TraceField && res.Page == "" {
			text += contract.NewField(f.Label, contract.Verbatim(res.Report.Trace)).In(nil)
			f = contract.NewField(contract.PageField, contract.Verbatim(show(res.Report.Trace)))
		}
		if f.Label == contract.AgainField || f.Label == contract.WholeField {
			text += f.In(nil)
		} else {
			text += bounded(f.In(nil))
		}
	}
	return text
}

// bounded leaves out the middle of long lines, and the end of a long text.
func bounded(text string) string {
	lines := slices.Collect(strings.Lines(text))
	if more := len(lines) - mostLines; more > 1 {
		lines = append(lines[:mostLines],
			fmt.Sprintf("%*s(%d more lines)\n", contract.Margin, "", more))
	}
	for i, line := range lines {
		if r := []rune(line); len(r) > mostColumns {
			lines[i] = string(r[:mostColumns/2]) + "…" + string(r[len(r)-mostColumns/2:])
		}
	}
	return strings.Join(lines, "")
}

// reportFailures fails a test, with a line for each rule that its runs have broken.
func reportFailures(t *testing.T, results []*result) {
	t.Helper()
	var rules []string
	runs := map[string][]string{}
	in := map[string]string{}
	for _, res := range results {
		if res.OK {
			continue
		}
		t.Fail()
		thisRun.fail(res)
		if !isPlain() { // the results have the report
			continue
		}
		rule := res.rule()
		in[rule] = res.printOnce(t)
		if runs[rule] == nil {
			rules = append(rules, rule)
		}
		runs[rule] = append(runs[rule], fmt.Sprint(res.Seed))
	}
	for _, rule := range rules {
		seeds := runs[rule]
		which := "seed " + seeds[0]
		if results[0].saved {
			which = counted(int64(len(seeds)), "saved case")
		} else if n := len(seeds); n > 1 {
			if n > mostSeeds {
				seeds = append(seeds[:mostSeeds], "…")
			}
			which = fmt.Sprintf("%d of %d seeds (%s)", n, len(results), strings.Join(seeds, " "))
		}
		where := "above"
		if rule == sim.NotVacuous {
			where = "at the end"
		} else if testing.Verbose() { // tools show the output of each test apart
			where = "in " + in[rule]
		}
		fmt.Fprintf(t.Output(), "%s broke %q (reported %s)\n", which, rule, where)
	}
}

// summary returns a line about what has happened in the runs of a scenario, summed over the runs.
func summary(sc Scenario, results []*result) string {
	var virtual time.Duration
	var servers []int
	var bytes int64
	sums := sumsOf(results)
	hits := map[string]int64{}
	for _, res := range results {
		virtual = virtual + res.Virtual()
		bytes = bytes + res.bytes
		servers = append(servers, res.servers)
		for kind, n := range res.Faults {
			hits[kind] += n
		}
		for _, f := range res.own {
			if res.Faults[f.Kind] == 0 && f.Kind != "restart" { // which counts as a crash
				hits[f.Kind]++
			}
		}
	}
	size := counted(int64(slices.Max(servers)), "server")
	if least := slices.Min(servers); least < slices.Max(servers) {
		size = fmt.Sprint(least, " to ", size)
	}
	facts := []string{counted(int64(len(results)), "seed"), size,
		counted(sums[trace.KindSent], "RPC"), counted(bytes, "byte")}
	for _, work := range []string{"agreement", "operation", "block", "map call"} {
		if n, ok := sums[work+"s"]; ok {
			facts = append(facts, counted(n, work))
		}
	}
	var faults []string
	for _, kind := range slices.Sorted(maps.Keys(hits)) {
		faults = append(faults, fmt.Sprint(kind, " ", hits[kind]))
	}
	if lost := sums[trace.KindDropped] + sums[trace.KindReplyDropped]; lost > 0 {
		faults = append(faults, counted(lost, "message")+" lost")
	} else if faults == nil {
		faults = []string{"none"}
	}
	line := fmt.Sprintf("%s, %v of virtual time; faults that hit: %s", strings.Join(facts, ", "),
		virtual.Round(time.Millisecond), strings.Join(faults, ", "))
	return contract.Join(" -- ", contract.Verbatim(sc.Doc), contract.Verbatim(line)).String()
}

// sumsOf returns the sums of the counters of some runs.
func sumsOf(results []*result) map[string]int64 {
	sums := map[string]int64{}
	for _, res := range results {
		for name, n := range res.Counters {
			sums[name] += n
		}
	}
	return sums
}

// counted returns a number with its noun.
func counted(n int64, noun string) string {
	if n != 1 {
		noun += "s"
	}
	return fmt.Sprint(n, " ", noun)
}
