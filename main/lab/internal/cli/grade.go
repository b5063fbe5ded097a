package cli

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"6.824/labrpc/labtest/textfile"
	"6.824/main/internal/progress"
	"6.824/main/internal/screen"
	"6.824/main/lab/internal/course"
	"6.824/main/lab/internal/grade"
	"6.824/main/lab/internal/suites"
	"6.824/main/lab/internal/testbin"
)

// gradeOptions are the flags of lab grade that the [grader] does not need.
type gradeOptions struct {
	class, shard, result string
	dirs                 []string // of the submissions
	json                 bool
	hints                int
}

// gradeCommand says what submissions are worth.
func gradeCommand(ctx context.Context, args []string, out screen.Screen) error {
	f := flag.NewFlagSet("grade", flag.ContinueOnError)
	defaults := f.Bool("print-parts", false, "print the default of -parts")
	var g grader
	o, err := g.parse(f, args, out)
	if *defaults {
		_, err := out.Write(grade.Default)
		return err
	}
	if err != nil {
		return err
	}
	share, err := shareOf(o.shard)
	if err != nil {
		return fmt.Errorf("grade: %w", err)
	}
	done := &grade.Class{}
	if o.result != "" {
		h := grade.Header{Share: share, Submissions: o.dirs, Terms: g.terms()}
		if done, err = grade.Open(o.result, h); err != nil {
			return fmt.Errorf("grade: -result: %w", err)
		}
	}
	progress := out
	if o.json { // nothing else may be printed
		progress = screen.Plain(io.Discard)
	}
	if g.h, err = newHouse(ctx, sourceTree(), progress); err != nil {
		return err
	}
	defer g.h.close()
	g.hints = newHinter(ctx, o.hints, g.h.catalog)
	first, n := share.Of(0, len(o.dirs), 0)
	if err := g.all(ctx, o.dirs[first:first+int64(n)], done); err != nil {
		return err
	}
	if err := g.print(o, done.Reports, out); err != nil {
		return err
	}
	return verdictOnAll(ctx, done.Reports)
}

// parse parses the flags and checks them.
func (g *grader) parse(f *flag.FlagSet, args []string, out screen.Screen) (o gradeOptions,
	err error) {
	code := f.String("code", "", codeUsage)
	f.StringVar(&o.class, "class", "", "grade each directory in `DIR`")
	f.StringVar(&o.shard, "shard", "",
		"with -class, grade only share `I/N` of the submissions; env: see lab run")
	f.StringVar(&o.result, "result", "",
		"with -class, write the reports to `FILE`, for lab merge; a second start continues there")
	part := f.String("part", "", "grade only this `PART`: 2B, say")
	parts := f.String("parts", "", "read parts, points and tests from `FILE`")
	f.BoolVar(&o.json, "json", false, "print a JSON object per submission and lab, a line each")
	f.IntVar(&g.seeds, "seeds", 0, "run `N` seeds per test (default: as the parts say)")
	f.IntVar(&g.jobs, "jobs", cores(), "run `N` processes at a time, on one core each")
	f.DurationVar(&g.limit, "limit", 5*time.Minute,
		"stop a test whose processes have run for `TIME`")
	f.Int64Var(&g.memory, "memory", 2048, "let a process allocate at most `N` MB; not with -race")
	f.DurationVar(&g.budget, "budget", 30*time.Second,
		"spend at most this wall time on shrinking a failure, one per part; 0 shrinks none")
	f.StringVar(&g.pages, "o", "", "write reports, shrunk failures and their pages to `DIR`")
	f.BoolVar(&g.race, "race", false, "enable the race detector")
	f.BoolVar(&g.contained, "contain", false,
		"run submissions without network and without your files, by bubblewrap")
	steps := hintFlag(f)
	const use = "grade [lab] DIR | grade [lab] -code DIR | grade [lab] -class DIR [flags]"
	if args, err = parse(f, use, args, 2, out); err != nil {
		return o, err
	}
	o.hints = *steps
	if err := positive(f, "seeds", "jobs", "memory"); err != nil {
		return o, err
	}
	if err := checkHints(f, o.hints); err != nil {
		return o, err
	}
	if g.limit <= 0 || g.budget < 0 {
		return o, errors.New("grade: -limit must be positive, and -budget not negative")
	}
	if g.scheme, err = schemeOf(*parts, *part); err != nil {
		return o, fmt.Errorf("grade: %w", err)
	}
	if g.lab, o.dirs, err = whatToGrade(args, *code, o.class); err != nil {
		return o, fmt.Errorf("grade: %w", err)
	}
	if o.class == "" && (o.shard != "" || o.result != "") {
		return o, errors.New("grade: -shard and -result need -class")
	}
	if g.contained {
		if err := testbin.CanContain(); err != nil {
			return o, fmt.Errorf("grade: -contain: %w", err)
		}
	}
	return o, nil
}

// print prints the reports.
func (g *grader) print(o gradeOptions, all []*grade.Report, out screen.Screen) error {
	switch {
	case o.json:
		lines := json.NewEncoder(out)
		for _, r := range all {
			if err := lines.Encode(r); err != nil {
				return err
			}
		}
	case o.class != "":
		grade.PrintClass(out, all)
	default:
		for _, r := range append(all, g.cut...) {
			r.Print(out)
		}
		fmt.Fprintf(out, "\n%s\n", g.conditions())
		if g.cut != nil {
			fmt.Fprintln(out, "Interrupted: these are the results so far.")
		}
	}
	return nil
}

// verdictOnAll returns the error that sets the exit status.
func verdictOnAll(ctx context.Context, all []*grade.Report) error {
	switch {
	case ctx.Err() != nil:
		return errInterrupted
	case slices.ContainsFunc(all, func(r *grade.Report) bool { return !r.Full() }):
		return errFailed
	}
	return nil
}

// schemeOf returns the parts of a file, or the default, and drops all but one if it has a name.
func schemeOf(file, part string) (grade.Scheme, error) {
	text := grade.Default
	if file != "" {
		var err error
		if text, err = textfile.ReadFile(file); err != nil {
			return nil, fmt.Errorf("-parts: %w", err)
		}
	}
	s, err := grade.Parse(text)
	if err != nil {
		return nil, fmt.Errorf("-parts %s: %w", file, err)
	}
	if part != "" {
		err = s.Only(part)
	}
	return s, err
}

// whatToGrade returns the lab that args name, "" for all, and the directories of the submissions.
func whatToGrade(args []string, code, class string) (lab string, dirs []string, err error) {
	if len(args) > 0 && slices.Contains(grade.Labs(), course.Today(args[0])) {
		lab, args = course.Today(args[0]), args[1:]
	}
	for _, dir := range append(args, code) {
		if dir != "" {
			dirs = append(dirs, dir)
		}
	}
	switch {
	case class == "" && len(dirs) == 0:
		return "", nil, errors.New("which code? lab grade ./mine, " +
			"or lab grade raft -code ~/6.824/src")
	case class != "" && len(dirs) > 0, len(dirs) > 1:
		return "", nil, fmt.Errorf("%s: there is already a directory to grade; known labs: %v",
			dirs[0], grade.Labs())
	case class == "":
		if info, err := os.Stat(dirs[0]); err != nil || !info.IsDir() {
			known := grade.Labs()
			if len(args) > 0 {
				return "", nil, &suites.UnknownError{What: "lab or directory", Name: dirs[0],
					Near: suites.Near(dirs[0], known), Known: known}
			}
			return "", nil, fmt.Errorf("no directory %s", dirs[0])
		}
		return lab, dirs, nil
	}
	entries, err := os.ReadDir(class)
	if err != nil {
		return "", nil, fmt.Errorf("-class: %w", err)
	}
	for _, e := range entries {
		path := filepath.Join(class, e.Name())
		if info, err := os.Stat(path); err == nil && info.IsDir() && e.Name()[0] != '.' {
			dirs = append(dirs, path)
		}
	}
	if len(dirs) == 0 {
		return "", nil, fmt.Errorf("-class: %s has no directories", class)
	}
	return lab, dirs, nil
}

// all grades submissions, unless an earlier run has.
func (g *grader) all(ctx context.Context, dirs []string, done *grade.Class) error {
	start := time.Now()
	for i, dir := range dirs {
		g.meter = progress.Start(g.h.out, func(int) string {
			facts := []string{clock(time.Since(start))}
			if len(dirs) > 1 {
				facts = append(facts, fmt.Sprintf("%d/%d submissions", i, len(dirs)), dir)
			}
			if w := g.watch.Load(); w != nil {
				return strings.Join(append(facts, w.facts()), " · ")
			}
			return strings.Join(append(facts, "building"), " · ")
		})
		reports := g.submission(ctx, dir, done)
		g.watch.Store(nil)
		g.meter.Stop()
		if ctx.Err() != nil { // another start of a class grades this one from the beginning
			g.cut = reports
			return nil
		}
		for _, r := range reports {
			if err := done.Add(r); err != nil {
				return fmt.Errorf("grade: -result: %w", err)
			}
		}
	}
	return nil
}
