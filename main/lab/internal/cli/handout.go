package cli

import (
	"context"
	"flag"
	"fmt"
	"slices"
	"strings"

	"6.824/labrpc/labtest/words"
	"6.824/main/internal/screen"
	"6.824/main/internal/suggest"
	"6.824/main/lab/internal/build/home"
	"6.824/main/lab/internal/learn/handout"
)

// handoutCmd writes a kit for students.
func handoutCmd(f *flag.FlagSet) action {
	chosen := words.Flag(f)
	return func(ctx context.Context, args []string, out screen.Screen) error {
		lang, err := chosen()
		if err != nil {
			return err
		}
		return writeHandout(ctx, args, lang, out)
	}
}

func writeHandout(ctx context.Context, args []string, lang words.Language,
	out screen.Screen) error {
	known := handout.Labs()
	if len(args) != 2 {
		return needs("a lab (" + strings.Join(known, ", ") + ") and a new directory")
	}
	lab, dir := args[0], args[1]
	if !slices.Contains(known, lab) {
		return suggest.Unknown("lab", lab, known)
	}
	root, err := home.Find(ctx)
	if err != nil {
		return err
	}
	if err := home.RequireSolutions(root); err != nil {
		return err
	}
	if err := handout.Write(ctx, root, lab, dir, lang); err != nil {
		return fmt.Errorf("handout: %w", err)
	}
	fmt.Fprintf(out, "wrote the handout of %s to %s; students begin with README.md\n", lab, dir)
	if given := handout.Given(lab); given != nil {
		fmt.Fprintf(out, "It contains solutions of other labs, which it needs to run: %s.\n",
			strings.Join(given, ", "))
	}
	return nil
}
