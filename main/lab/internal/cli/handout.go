package cli

import (
	"context"
	"flag"
	"fmt"
	"slices"
	"strings"

	"6.824/labrpc/labtest/syllabus"
	"6.824/labrpc/labtest/words"
	"6.824/main/internal/screen"
	"6.824/main/internal/suggest"
	"6.824/main/lab/internal/learn/handout"
	"6.824/main/lab/internal/learn/skeleton"
)

// defineHandout defines "lab handout", which writes a handout for students: a copy of this library
// with the assignment and the tests of one lab, but without that lab's solution.
func defineHandout(flags *flag.FlagSet) action {
	resolveLang := words.Flag(flags)

	return func(ctx context.Context, args []string, out screen.Screen) error {
		lang, err := resolveLang()
		if err != nil {
			return err
		}

		labs := skeleton.Labs()
		if len(args) != 2 {
			return missingArgError("a lab (" + strings.Join(labs, ", ") + ") and a new directory")
		}
		lab, dir := args[0], args[1]
		if !slices.Contains(labs, lab) {
			return suggest.Unknown("lab", lab, labs)
		}
		return writeHandout(ctx, lab, dir, lang, out)
	}
}

// writeHandout writes the handout for lab to dir. It warns the teacher if the handout includes the
// solutions of other labs.
func writeHandout(ctx context.Context, lab, dir string, lang words.Language,
	out screen.Screen) error {
	root, err := findTreeWithReferences(ctx)
	if err != nil {
		return err
	}
	if err := handout.Write(ctx, root, lab, dir, lang); err != nil {
		return fmt.Errorf("handout: %w", err)
	}

	fmt.Fprintf(out, "wrote the handout of %s to %s; students begin with README.md\n", lab, dir)
	if solvedLabs := syllabus.Of(lab).Handout.Solved; solvedLabs != nil {
		fmt.Fprintf(out, "It contains solutions of other labs, which it needs to run: %s.\n",
			strings.Join(solvedLabs, ", "))
	}
	return nil
}
