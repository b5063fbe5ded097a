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
	"strings"

	"6.824/labrpc/labtest/shell"
	"6.824/labrpc/labtest/syllabus"
	"6.824/labrpc/labtest/words"
	"6.824/main/internal/progress"
	"6.824/main/internal/screen"
	"6.824/main/internal/suggest"
	"6.824/main/lab/internal/build/course"
	"6.824/main/lab/internal/build/home"
	"6.824/main/lab/internal/explain/report"
	"6.824/main/lab/internal/learn/handout"
	"6.824/main/lab/internal/learn/skeleton"
)

// newModuleCommand implements "lab new", which creates a Go module in which a learner solves a
// lab. The module gets the assignment, starter code, and a copy of the parts of this library that
// its tests need.
type newModuleCommand struct {
	update      bool   // refresh an existing module instead of creating one
	baseModule  string // -from: module with the learner's earlier lab to build on, or ""
	resolveLang languageResolver

	// Set by run.
	lang words.Language
	out  screen.Screen
}

// defineNew defines the flags of "lab new" and returns its action.
func defineNew(flags *flag.FlagSet) action {
	c := &newModuleCommand{resolveLang: defineLanguageFlag(flags)}
	flags.BoolVar(&c.update, "update", false,
		"give a module that lab new has begun the library of this lab, and leave its code alone")
	flags.StringVar(&c.baseModule, "from", "",
		"build on your earlier lab in the module `DIR` instead of our solution; "+
			"with -update, copy it again")
	return c.run
}

// run creates or updates a module. Without arguments, it lists the labs.
func (c *newModuleCommand) run(ctx context.Context, args []string, out screen.Screen) error {
	lang, err := c.resolveLang()
	if err != nil {
		return err
	}
	if lang == "" && c.baseModule != "" {
		lang, _ = skeleton.LanguageOf(c.baseModule) // Without a valid setting, use English.
	}
	c.lang = lang
	c.out = localize(out, lang)

	switch {
	case c.update:
		return c.updateModule(ctx, args)
	case len(args) == 0:
		c.printCurriculum()
		return nil
	case len(args) == 2:
		return c.createModule(ctx, args[0], args[1])
	default:
		return missingArgError("a new directory, as in: lab new raft1 ../myraft")
	}
}

// createModule creates the module for lab in dir.
func (c *newModuleCommand) createModule(ctx context.Context, lab, dir string) error {
	if known := skeleton.Choices(); !slices.Contains(known, lab) {
		return suggest.Unknown("lab", lab, known)
	}
	if err := c.writeModule(ctx, lab, dir); err != nil {
		return err
	}

	if _, err := os.Stat(filepath.Join(dir, skeleton.OldReadme)); err == nil {
		fmt.Fprintln(c.out, c.out.Say("Your README.md is now %s.", skeleton.OldReadme))
	}
	c.printModuleContents(lab, dir)
	c.printFirstCommands(dir)
	if lab == skeleton.Service {
		fmt.Fprint(c.out, serviceCommands)
	}
	return nil
}

// updateModule implements -update. It replaces the copy of the library in the module that contains
// the directory args[0], or the working directory if args is empty.
func (c *newModuleCommand) updateModule(ctx context.Context, args []string) error {
	if len(args) > 1 {
		return errors.New("new: -update takes only the directory of the module")
	}
	dir := cmp.Or(optionalOperand(args), ".")
	module := course.FindModuleRoot(dir)
	lab := ""
	if module != "" && home.IsDir(dir) {
		lab = skeleton.Detect(module)
	}
	if lab == "" {
		return fmt.Errorf("new: %s is not in a module that lab new has begun", dir)
	}

	if err := c.writeModule(ctx, lab, module); err != nil {
		return fmt.Errorf("new: %w", err)
	}
	fmt.Fprint(c.out, skeleton.LibraryNote(c.lang, syllabus.Of(lab).Handout.Solved))
	return nil
}

// writeModule creates or updates the files of the module in dir. With -from, it also copies the
// learner's earlier labs into the module.
func (c *newModuleCommand) writeModule(ctx context.Context, lab, dir string) error {
	if c.baseModule == "" {
		return c.copyLibrary(ctx, lab, dir)
	}
	out := c.out
	translate := func(err error) error { return errors.New(out.Say("%v", err)) }

	// Read the earlier labs first, so that nothing is written if they cannot serve as the base of
	// this lab.
	earlier, err := handout.ReadEarlier(c.baseModule, lab, dir)
	if err != nil {
		return translate(err)
	}
	if err := c.copyLibrary(ctx, lab, dir); err != nil {
		return translate(err)
	}
	if err := earlier.CopyTo(dir); err != nil {
		return translate(err)
	}

	if labs := earlier.Labs(); len(labs) > 0 {
		fmt.Fprintln(out, out.Say("Your code builds on a copy of your %s, in the folder earlier.",
			strings.Join(labs, ", ")))
	}
	for _, keptDir := range earlier.SkippedDirs {
		fmt.Fprintln(out, out.Say("%s stays as it is.\nThe code in %s differs, and may be older. "+
			"To take it, delete that folder first.", keptDir, c.baseModule))
	}
	// Update go.mod with the requirements of the copied code.
	return handout.AddRequirements(ctx, dir)
}

// copyLibrary copies the library into the module in dir. Without -update, it also writes the
// assignment and the starter code.
func (c *newModuleCommand) copyLibrary(ctx context.Context, lab, dir string) error {
	meter := progress.StartTask(c.out, c.out.Say("copying what the lab needs of the library"))
	defer meter.Stop()

	libraryRoot, err := home.Find(ctx)
	if err != nil {
		return err
	}
	if c.update {
		return handout.Update(ctx, libraryRoot, lab, dir)
	}
	return handout.NewModule(ctx, libraryRoot, lab, dir, c.lang)
}

// printCurriculum lists the labs in the recommended order.
func (c *newModuleCommand) printCurriculum() {
	fmt.Fprintln(c.out, c.out.Say(`The labs in order. If you do only one, do Raft.

  1  mr        MapReduce
  2  kvsrv     a store on one server
  3  lock      a lock on that store
  4  raft1     Raft
  5  rsm       a replicated state machine
  6  kvraft1   a replicated store
  7  shardkv1  a sharded store
  8  pow       a proof-of-work ledger

Take these, unless your course has the API of 2021 to 2024: then raft, kvraft,
shardctrler and shardkv replace 2 to 7.
For a protocol of your own: protocol. For a replicated service of your own: service.`))

	example := "lab new raft1 ../myraft"
	if c.lang == words.Chinese {
		example += " -lang zh"
	}
	fmt.Fprintf(c.out, "\n    %s\n", c.out.Pasteable(example))
}

// printModuleContents describes the new module in dir, and lists the parts of its assignment.
func (c *newModuleCommand) printModuleContents(lab, dir string) {
	out := c.out
	if skeleton.IsOwnDesign(lab) {
		introduction := skeleton.Texts.Say(c.lang, "skeleton.protocol")
		if lab == skeleton.Service {
			introduction = skeleton.Texts.Say(c.lang, "skeleton.service")
		}
		fmt.Fprint(out, skeleton.LibraryNote(c.lang, nil))
		fmt.Fprintln(out, screen.Wrap(introduction, report.Width, "\n"))
		return
	}

	readme := filepath.Join(dir, skeleton.Readme)
	fmt.Fprintf(out, "%s\n\n", skeleton.Texts.Say(c.lang, "skeleton.written", "file", readme))
	for _, part := range skeleton.Parts(lab, c.lang) {
		fmt.Fprintf(out, "    %-11s %s\n", part.DisplayName, part.Title)
	}
	fmt.Fprintf(out, "\n%s\n", skeleton.LibraryNote(c.lang, syllabus.Of(lab).Handout.Solved))
	fmt.Fprintln(out, skeleton.Texts.Say(c.lang, "skeleton.go"))
}

// printFirstCommands prints the commands that run the tests of the new module in dir.
func (c *newModuleCommand) printFirstCommands(dir string) {
	// c.out.Lab is how the user invoked lab. A path or "go run" may not work from inside the new
	// module, so suggest the module's own copy of lab in that case.
	command := "lab run"
	if c.out.Lab != "" && c.out.Lab != "lab" {
		command = "go tool lab run"
	}
	fmt.Fprintf(c.out, "\n    cd %s\n    %s\n", shell.Path(dir), command)
}

// serviceCommands start the servers of a new service, and call them.
const serviceCommands = `    go build -o service .
    ./service serve 0 & ./service serve 1 & ./service serve 2 &
    ./service acquire door ann
`

// inProtocolModule reports whether dir is inside a module that "lab new protocol" or "lab new
// service" created.
func inProtocolModule(dir string) bool {
	module := course.FindModuleRoot(dir)
	return module != "" && skeleton.Detect(module) == skeleton.Protocol
}
