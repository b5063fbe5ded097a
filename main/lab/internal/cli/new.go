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
	"6.824/labrpc/labtest/words"
	"6.824/main/internal/progress"
	"6.824/main/internal/screen"
	"6.824/main/internal/suggest"
	"6.824/main/lab/internal/build/course"
	"6.824/main/lab/internal/build/home"
	"6.824/main/lab/internal/explain/report"
	"6.824/main/lab/internal/lang/zh"
	"6.824/main/lab/internal/learn/handout"
	"6.824/main/lab/internal/learn/skeleton"
)

// newCmd starts a module for a lab of one's own.
func newCmd(f *flag.FlagSet) action {
	chosen := languageFlag(f)
	update := f.Bool("update", false,
		"give a module that lab new has begun the library of this lab, and leave its code alone")
	from := f.String("from", "", "build on your earlier lab in the module `DIR` instead of our "+
		"solution; with -update, copy it again")
	return func(ctx context.Context, args []string, out screen.Screen) error {
		lang, err := chosen()
		if err != nil {
			return err
		}
		if lang == "" && *from != "" {
			lang, _ = skeleton.LanguageOf(*from) // English, if it has none
		}
		out.Words = zh.For(lang)
		if *update {
			return updateModule(ctx, args, *from, lang, out)
		}
		if len(args) == 0 {
			printPath(out, lang)
			return nil
		} else if len(args) != 2 {
			return needs("a new directory, as in: lab new raft1 ../myraft")
		}
		lab, dir := args[0], args[1]
		if known := skeleton.Choices(); !slices.Contains(known, lab) {
			return suggest.Unknown("lab", lab, known)
		}
		if err := writeModule(ctx, lab, dir, *from, out, func(kit string) error {
			return handout.Begin(ctx, kit, lab, dir, lang)
		}); err != nil {
			return err
		}
		if _, err := os.Stat(filepath.Join(dir, skeleton.OldPage)); err == nil {
			fmt.Fprintln(out, out.Say("Your README.md is now %s.", skeleton.OldPage))
		}
		welcome(out, lab, dir, lang)
		return nil
	}
}

// printPath lists the labs in their order.
func printPath(out screen.Screen, lang words.Language) {
	fmt.Fprintln(out, out.Say(`The labs in order. If you do only one, do Raft.

  1  mr        MapReduce
  2  kvsrv     a store on one server
  3  lock      a lock on that store
  4  raft1     Raft
  5  rsm       a replicated state machine
  6  kvraft1   a replicated store
  7  shardkv1  a sharded store
  8  pow       a proof-of-work ledger

With the course's API of 2022, in place of 2 to 7: raft, kvraft, shardctrler, shardkv.
For a protocol of your own: protocol.`))
	first := "lab new raft1 ../myraft"
	if lang == words.Chinese {
		first += " -lang zh"
	}
	fmt.Fprintf(out, "\n    %s\n", out.Pasteable(first))
}

// writeModule is [withLibrary], and then makes the module build on the one in from, unless that is
// "".
func writeModule(ctx context.Context, lab, module, from string, out screen.Screen,
	write func(kit string) error) error {
	if from == "" {
		return withLibrary(ctx, out, write)
	}
	earlier, err := handout.ReadEarlier(from, lab, module)
	if err == nil {
		err = withLibrary(ctx, out, write)
	}
	if err == nil {
		err = earlier.CopyTo(module)
	}
	if err != nil {
		return errors.New(out.Say("%v", err))
	}
	if labs := earlier.Labs(); len(labs) > 0 {
		fmt.Fprintln(out, out.Say("Your code builds on a copy of your %s, in the folder earlier.",
			strings.Join(labs, ", ")))
	}
	for _, dir := range earlier.Kept {
		fmt.Fprintln(out, out.Say("%s stays as it is.\nThe code in %s differs, and may be older. "+
			"To take it, delete that folder first.", dir, from))
	}
	return handout.Require(ctx, module)
}

// withLibrary calls write with the folder of the library, under a progress line.
func withLibrary(ctx context.Context, out screen.Screen, write func(kit string) error) error {
	defer progress.Doing(out, out.Say("copying what the lab needs of the library")).Stop()
	kit, err := home.Find(ctx)
	if err != nil {
		return err
	}
	return write(kit)
}

// inOwnProtocol reports whether a folder is in a module from lab new protocol.
func inOwnProtocol(dir string) bool {
	module := course.ModuleAround(dir)
	return module != "" && skeleton.ChoiceOf(module) == skeleton.Protocol
}

// welcome says what a new module has, and what to type first.
func welcome(out screen.Screen, lab, dir string, lang words.Language) {
	run := "lab run"
	if out.Lab != "" && out.Lab != "lab" { // a path or go run, which may not work over there
		run = "go tool lab run"
	}
	if lab == skeleton.Protocol {
		fmt.Fprintf(out, "%s%s\n\n    cd %s\n    %s\n", skeleton.Carried(lang, nil),
			screen.Wrap(skeleton.Texts.Say(lang, "skeleton.protocol"), report.Width, "\n"),
			shell.Path(dir), run)
		return
	}
	fmt.Fprintf(out, "%s\n\n",
		skeleton.Texts.Say(lang, "skeleton.written", "file", filepath.Join(dir, skeleton.Page)))
	for _, part := range skeleton.Parts(lab, lang) {
		fmt.Fprintf(out, "    %-11s %s\n", part.As, part.Title)
	}
	fmt.Fprintf(out, "\n%s\n%s\n\n    cd %s\n    %s\n", skeleton.Carried(lang, handout.Given(lab)),
		skeleton.Texts.Say(lang, "skeleton.go"), shell.Path(dir), run)
}

// updateModule is lab new -update.
func updateModule(ctx context.Context, args []string, from string, lang words.Language,
	out screen.Screen) error {
	if len(args) > 1 {
		return errors.New("new: -update takes only the directory of the module")
	}
	dir := cmp.Or(strings.Join(args, ""), ".")
	module := course.ModuleAround(dir)
	lab := ""
	if module != "" && home.IsDir(dir) {
		lab = skeleton.ChoiceOf(module)
	}
	if lab == "" {
		return fmt.Errorf("new: %s is not in a module that lab new has begun", dir)
	}
	if err := writeModule(ctx, lab, module, from, out, func(kit string) error {
		return handout.Update(ctx, kit, lab, module)
	}); err != nil {
		return fmt.Errorf("new: %w", err)
	}
	fmt.Fprint(out, skeleton.Carried(lang, handout.Given(lab)))
	return nil
}
