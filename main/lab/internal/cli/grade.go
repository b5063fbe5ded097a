package cli

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"6.824/labrpc/labtest/words"
	"6.824/main/internal/atomicfile"
	"6.824/main/internal/goenv"
	"6.824/main/internal/outfile"
	"6.824/main/internal/screen"
	"6.824/main/internal/suggest"
	"6.824/main/lab/internal/build/course"
	"6.824/main/lab/internal/explain/report"
	"6.824/main/lab/internal/grade"
	"6.824/main/lab/internal/grade/gradescope"
	"6.824/main/lab/internal/grade/handin"
	"6.824/main/lab/internal/lang/zh"
	"6.824/main/lab/internal/run/sweep"
	"6.824/main/lab/internal/run/testbin"
	"6.824/main/lab/internal/workspace"
	"6.824/main/lab/internal/workspace/grader"
)

// gradeOptions are the flags of lab grade.
type gradeOptions struct {
	grader                                 grader.Grader
	terms                                  termFlags
	exports                                exports
	code, class, shard, result, gradescope string
	budget, deadline                       time.Duration

	task *sweep.Task
}

// gradeCmd grades one submission, or those of a class.
func gradeCmd(f *flag.FlagSet) action {
	defaults := f.Bool("print-parts", false, "print the default of -parts")
	var o gradeOptions
	o.register(f)
	return func(ctx context.Context, args []string, out screen.Screen) (err error) {
		if *defaults {
			_, err := out.Write(grade.Default)
			return err
		}
		if o.task, err = sweep.Begin(o.result); err != nil {
			return fmt.Errorf("grade: -result: %w", err)
		}
		defer func() { o.task.End(ctx, err) }()
		if err := o.choose(args); err != nil {
			return fmt.Errorf("grade: %w", err)
		}
		if o.code != "" && o.gradescope == "" && inOwnProtocol(o.code) {
			return errors.New("grade: a protocol of your own has no points; lab run tests it")
		}
		if err := o.terms.check(f); err != nil {
			return err
		}
		if err := o.run(ctx, out); err != nil {
			return fmt.Errorf("grade: %w", err)
		}
		return nil
	}
}

func (o *gradeOptions) register(f *flag.FlagSet) {
	g := &o.grader
	o.terms.register(f, 2048)
	o.exports.register(f)
	f.StringVar(&o.code, "code", "", "grade the folder or archive `DIR`; nothing in it is changed")
	f.StringVar(&o.class, "class", "",
		"grade each submission in `DIR`, which may be an export of Canvas or Moodle, or a .zip")
	f.StringVar(&o.shard, "shard", "",
		"with -class, grade only share `I/N` of the submissions; env: see lab run")
	f.StringVar(&o.result, "result", "",
		"with -class, keep the reports in `FILE`; a second start grades only what has changed")
	f.IntVar(&g.Jobs, "jobs", cores(), "run `N` processes at a time, on one core each")
	f.DurationVar(&o.budget, "budget", 30*time.Second,
		"spend at most this wall time on shrinking a failure, one per part; 0 shrinks none")
	f.StringVar(&g.Feedback, "o", "", "write reports, shrunk failures and their pages to `DIR`")
	f.BoolVar(&o.terms.Race, "race", goenv.Read().Race(), "enable the race detector")
	f.BoolVar(&g.Contained, "contain", false,
		"run submissions without network and without your files, by bubblewrap")
	f.StringVar(&o.gradescope, "gradescope", "",
		"write Gradescope's results.json to `FILE`; see lab gradescope")
	f.DurationVar(&o.deadline, "deadline", 0,
		"with -gradescope, stop after `TIME`; tests that have not ended earn nothing")
}

// choose sets the lab and the code that the arguments name.
func (o *gradeOptions) choose(args []string) error {
	known := grade.Labs()
	if len(args) > 0 && slices.Contains(known, course.Today(args[0])) {
		o.terms.Lab = course.Today(args[0])
		args = args[1:]
	}
	dirs := slices.DeleteFunc(slices.Concat(args, []string{o.code, o.class}),
		func(dir string) bool { return dir == "" })
	switch {
	case len(dirs) == 0:
		return o.chooseHere()
	case len(dirs) > 1:
		return fmt.Errorf("%s: there is already a directory to grade; known labs: %v", dirs[0],
			known)
	case o.class != "":
		return nil
	}
	o.code = dirs[0]
	if info, err := os.Stat(o.code); err == nil && (info.IsDir() || handin.IsArchive(o.code)) {
		return nil
	}
	if len(args) > 0 {
		return suggest.Unknown("lab or directory", o.code, known)
	}
	return fmt.Errorf("no directory %s", o.code)
}

// chooseHere sets the code, and perhaps the lab, from the current directory.
func (o *gradeOptions) chooseHere() error {
	const which = "which code? lab grade ./mine, or lab grade raft -code ~/6.824/src"
	var what workspace.Subject
	switch err := what.Find(); {
	case err != nil:
		return fmt.Errorf("%w; %s", cmp.Or(errors.Unwrap(err), err), which)
	case !what.IsUsers():
		return errors.New(which)
	}
	o.code = what.Place.Root
	if o.terms.Lab == "" && o.terms.part == "" {
		o.terms.Lab = grade.LabOf(what.Arg)
	}
	return nil
}

// prepare completes the grader, and fails now if the grades could not be saved later.
func (o *gradeOptions) prepare() error {
	g := &o.grader
	switch {
	case o.budget < 0 || o.deadline < 0:
		return errors.New("-budget and -deadline must not be negative")
	case o.class == "" && (o.shard != "" || o.result != ""):
		return errors.New("-shard and -result need -class")
	case o.exports.rosterFile != "" && o.class == "":
		return errors.New("-roster needs -class")
	case o.exports.rosterFile != "" && o.shard != "":
		return errors.New("-roster does not go with -shard: give it to lab merge")
	case o.terms.visibility != "" && o.gradescope == "":
		return errors.New("-visibility needs -gradescope")
	case o.gradescope != "" && (o.class != "" || o.terms.Lab == ""):
		return errors.New("-gradescope needs one lab and one submission")
	case o.deadline > 0 && o.gradescope == "":
		return errors.New("-deadline needs -gradescope")
	case o.deadline > 0:
		g.Deadline = time.Now().Add(o.deadline)
	}
	g.Terms = o.terms.Terms
	g.Portable = o.gradescope != ""
	g.Uniform = o.class != "" || o.gradescope != ""
	g.Latest = o.gradescope != ""
	g.Hints = o.terms.hints.steps
	if o.terms.hints.lang == words.Chinese {
		g.Lang = string(words.Chinese)
	}
	g.Outputs = append(o.exports.files(), g.Feedback, o.result, o.gradescope,
		o.exports.rosterFile, o.terms.parts)
	if o.result != "" {
		g.Outputs = append(g.Outputs, sweep.PendingFile(o.result), sweep.TracesDir(o.result))
	}
	if g.Contained {
		if err := testbin.CanContain(); err != nil {
			return fmt.Errorf("-contain: %w", err)
		}
	}
	if g.Feedback != "" && o.class != "" {
		if err := handin.CheckFeedback(o.class, g.Feedback); err != nil {
			return fmt.Errorf("-o: %w", err)
		}
	}
	if g.Feedback != "" {
		probe := filepath.Join(g.Feedback, fmt.Sprint(".lab-", os.Getpid()))
		if err := cmp.Or(os.MkdirAll(g.Feedback, 0o755), outfile.Check(probe)); err != nil {
			return fmt.Errorf("-o: %w", err)
		}
	}
	return o.checkFiles()
}

// checkFiles returns an error if a file can't be written, or would overwrite another or an input.
func (o *gradeOptions) checkFiles() error {
	inputs := []outfile.Input{{Path: o.class, What: "the class"},
		{Path: o.terms.parts, What: "the file of -parts"},
		{Path: o.result, What: "the file of -result"}} // which is continued, never overwritten
	outputs := []outfile.Output{{Path: o.gradescope, Mark: `{"score":`}}
	if o.class == "" {
		inputs = append(inputs, outfile.Input{Path: handin.Enclosing(o.code), What: "the code"})
		outputs = append(outputs, o.grader.ReportFiles(handin.Single(o.code))...)
	}
	return o.exports.check(inputs, outputs...)
}

// entries returns the submissions of this process, and the reports of earlier runs.
func (o *gradeOptions) entries(ctx context.Context) ([]handin.Entry, *grade.Class, error) {
	if o.class == "" {
		e := handin.Single(o.code)
		e.Path = handin.Enclosing(o.code)
		return []handin.Entry{e}, &grade.Class{}, nil
	}
	share, err := shareOf(o.shard)
	if err != nil {
		return nil, nil, err
	}
	if o.exports.roster != nil {
		o.grader.Roster = o.exports.roster.Knows
	}
	return o.grader.OpenClass(ctx, o.class, share, o.result)
}

func (o *gradeOptions) run(ctx context.Context, out screen.Screen) error {
	if err := o.prepare(); err != nil {
		return err
	}
	progress := out
	if o.exports.json { // nothing else may be printed there
		progress = screen.Of(os.Stderr)
	}
	ws, err := workspace.InSourceTree(ctx, o.terms.hints.screen(progress))
	if err != nil {
		return err
	}
	defer ws.Close()
	if o.result != "" { // a node's temporary folder may not outlive the task
		if err := ws.KeepTracesIn(sweep.TracesDir(o.result), nil); err != nil {
			return err
		}
	}
	host := newGradeHost(ws, &o.grader)
	entries, done, err := o.entries(ctx)
	if err != nil {
		return err
	}
	o.grader.Has = func(lab string) bool {
		_, _, err := ws.Catalog.Resolve(ctx, lab)
		_, unknown := errors.AsType[*suggest.UnknownError](err)
		return !unknown
	}
	host.budget, host.hints = o.budget, o.terms.hints.explainer(ws.Catalog)
	host.reader = o.terms.hints.screen(screen.Plain(nil))
	host.hints.Elsewhere = o.grader.Feedback != "" || o.grader.Portable
	book, cut, err := host.grade(ctx, entries, done)
	if err != nil {
		return err
	}
	if ctx.Err() == nil { // otherwise the remaining students would seem absent
		o.exports.assign(&book)
	}
	if err = o.print(book, cut, out); ctx.Err() != nil {
		return errInterrupted
	}
	keepsOldGrade := func(m grade.Ungraded) bool { return done.Of(m.Name) != nil }
	if !slices.ContainsFunc(book.Missing, keepsOldGrade) {
		err = errors.Join(err, o.task.Accept())
	}
	err = errors.Join(err, o.exports.write(book, out))
	for _, folder := range o.grader.Outdated {
		fmt.Fprintf(os.Stderr, "lab: warning: %s has the grade of a submission that is gone or "+
			"has another name now; don't hand it out\n", folder)
	}
	if o.gradescope != "" {
		results := gradescope.ResultsOf(book, o.terms.visibility, zh.For(o.terms.hints.lang))
		err = errors.Join(err, atomicfile.Replace(o.gradescope, results.Write))
	}
	for _, m := range book.Missing {
		err = errors.Join(err, fmt.Errorf("no grade for %s: %s", m.Name, m.Why))
	}
	lost := func(r *grade.Report) bool { return !r.Full() || book.Authors[r.Submission].Unknown }
	if err == nil && (slices.ContainsFunc(book.Reports, lost) || book.Absent != nil) {
		return errFailed
	}
	return err
}

// print prints the reports. cut has the reports of a submission whose grading was interrupted.
func (o *gradeOptions) print(book grade.Gradebook, cut []*grade.Report, out screen.Screen) error {
	for _, sheet := range book.Sheets() { // without -json, the table has the warning
		if warning := sheet.MixedYears(); warning != "" && o.exports.json {
			fmt.Fprintf(os.Stderr, "lab: %s: %s\n", sheet.Lab, warning)
		}
	}
	if o.exports.json || o.class != "" || book.Missing != nil {
		return o.exports.printClass(book, out)
	}
	return printChecked(o.terms.hints.screen(out), func(out screen.Screen) {
		for _, r := range book.Reports {
			r.Print(out)
		}
		if cut != nil { // above the table, whose zeros would look like failures
			fmt.Fprintf(out, "\n%s\n", out.Say("Interrupted: these are the results so far."))
		}
		for _, r := range cut {
			r.Print(out)
		}
		limits := out.Say("Its processes may run for %v in all.", o.terms.Limit)
		if !o.terms.Race && testbin.LimitsMemory(o.terms.Memory<<20) {
			limits = out.Say("Its processes may run for %v in all and allocate %d MB each.",
				o.terms.Limit, o.terms.Memory)
		}
		fmt.Fprintf(out, "\n%s\n",
			out.Say("A test earns points if all its seeds pass. %s", limits))
		if !o.terms.Race && slices.ContainsFunc(book.Reports, (*grade.Report).Full) {
			fmt.Fprintln(out, report.RacesUnseen(out))
		}
	})
}
