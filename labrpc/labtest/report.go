package labtest

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"

	"6.824/labrpc/labtest/shell"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
)

// evidence says where to look at a failed run. What is "" is left out.
type evidence struct {
	again  string // the command that runs exactly this again
	whole  string // the one that runs all of what was shrunk
	trace  string // a file
	page   string // the file that shows the trace
	faults string // a file with the schedule, for -lab.faults
}

// report says everything about a failed run: the check and its section of the paper, the event and
// time, the events that led there, and the evidence.
func report(run string, v *sim.Violation, ev evidence) string {
	var b strings.Builder
	fmt.Fprintf(&b, "%s failed\n", run)
	field := func(name, text string) {
		if text != "" {
			fmt.Fprintf(&b, "  %-7s %s\n", name, indent(strings.TrimRight(text, "\n")))
		}
	}
	field("check", v.Check)
	field("what", v.Text)
	field("code", v.Code)
	field("locks", v.Locks)
	field("stall", v.Stalls)
	field("error", strings.Join(v.Mistakes, "\n"))
	field("paper", v.Paper)
	if v.At > 0 {
		field("when", fmt.Sprintf("%s of virtual time, after event %d", trace.Stamp(v.At), v.Seq))
	}
	for i, f := range v.Under {
		field(map[bool]string{true: "under"}[i == 0], f.String())
	}
	for i, e := range v.Last {
		field(map[bool]string{true: "events"}[i == 0], e.String())
	}
	field("again", ev.again)
	field("whole", ev.whole)
	if ev.trace != "" && ev.page == "" {
		ev.trace += "  (lab view shows it)"
	}
	field("trace", ev.trace)
	field("page", ev.page)
	if ev.faults != "" {
		field("faults", ev.faults+"  (edit it, and give it back with -lab.faults=FILE)")
	}
	return b.String()
}

// reproCommand is the command that repeats exactly this run, from the module's root.
func reproCommand(r *runner) string {
	if r.again != "" {
		return r.again
	}
	if *flags.again != "" {
		return strings.NewReplacer("{scenario}", shell.Quote(r.sc.Name),
			"{seed}", fmt.Sprint(r.seed)).Replace(*flags.again)
	}
	race := ""
	if raceEnabled {
		race = " -race"
	}
	cmd := fmt.Sprintf("go test %s%s -run %s -lab.seed=%d",
		shell.Quote(packageDir()), race, shell.Quote(runPattern(r.t.Name())), r.seed)
	if *flags.faults != "" {
		cmd += " -lab.faults=" + shell.Path(*flags.faults)
	}
	return cmd
}

// runPattern is the argument of -run that selects exactly this test.
func runPattern(test string) string { return "^" + strings.ReplaceAll(test, "/", "$/^") + "$" }

// packageDir is the pattern of the package under test, relative to the module's root. `go test`
// runs test binaries in the package's directory.
var packageDir = sync.OnceValue(func() string {
	dir, err := os.Getwd()
	if err != nil {
		return "."
	}
	return patternOf(dir)
})

// patternOf returns the pattern of the package in a directory, relative to its module's root.
func patternOf(dir string) string {
	for root := dir; ; root = filepath.Dir(root) {
		if _, err := os.Stat(filepath.Join(root, "go.mod")); err == nil {
			rel, err := filepath.Rel(root, dir)
			if err != nil || rel == "." {
				return "."
			}
			return "./" + filepath.ToSlash(rel)
		}
		if root == filepath.Dir(root) {
			return "."
		}
	}
}
