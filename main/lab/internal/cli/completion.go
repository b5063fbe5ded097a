package cli

import (
	"bytes"
	"context"
	"embed"
	"flag"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"6.824/main/internal/screen"
	"6.824/main/lab/internal/learn/skeleton"
	"6.824/main/lab/internal/workspace"
)

//go:embed completion
var completionScripts embed.FS

// defineCompletion defines "lab completion", which prints the completion script for a shell. The
// script gets its candidates by running "lab completion -- WORD...", which [printCompletions]
// handles.
func defineCompletion(*flag.FlagSet) action {
	return func(_ context.Context, args []string, out screen.Screen) error {
		script, err := completionScripts.ReadFile("completion/" + optionalOperand(args))
		if err != nil {
			return missingArgError("one of three shells")
		}

		// A checkout on Windows may have CRLF line endings, which shells reject.
		_, err = out.Write(bytes.ReplaceAll(script, []byte("\r"), nil))
		return err
	}
}

// printCompletions prints the completions of the last word in args, which holds the words that the
// user has typed after "lab". If it prints nothing, the shell offers file names.
func printCompletions(ctx context.Context, args []string, out screen.Screen) {
	previous, prefix := args[:len(args)-1], args[len(args)-1]
	for _, candidate := range completionCandidates(ctx, previous, prefix) {
		if strings.HasPrefix(candidate, prefix) {
			fmt.Fprintln(out, candidate)
		}
	}
}

// completionCandidates returns the subcommands, flags or operands that may follow the previous
// words. prefix is the incomplete word at the cursor.
func completionCandidates(ctx context.Context, previous []string, prefix string) []string {
	byName := subcommandsByName()
	if len(previous) == 0 || previous[0] == "help" {
		return slices.Sorted(maps.Keys(byName))
	}
	cmd, ok := byName[previous[0]]
	if !ok {
		return nil
	}

	takesValue := listFlags(cmd)
	if takesValue[previous[len(previous)-1]] {
		return nil // The cursor is at the value of a flag.
	}
	if strings.HasPrefix(prefix, "-") {
		return slices.Sorted(maps.Keys(takesValue))
	}
	if cmd.complete == nil {
		return nil
	}

	// Only the first operand has completions.
	for i := 1; i < len(previous); i++ {
		isOperand := !strings.HasPrefix(previous[i], "-") && !takesValue[previous[i-1]]
		if isOperand {
			return nil
		}
	}
	return cmd.complete(ctx, prefix)
}

// listFlags maps each flag of cmd, such as "-seeds", to whether the flag takes a value.
func listFlags(cmd *subcommand) map[string]bool {
	flags := flag.NewFlagSet(cmd.name, flag.ContinueOnError)
	cmd.define(flags)

	takesValue := map[string]bool{}
	flags.VisitAll(func(f *flag.Flag) {
		valueName, _ := flag.UnquoteUsage(f) // The name is empty for a boolean flag.
		takesValue["-"+f.Name] = valueName != ""
	})
	return takesValue
}

// A completer returns the possible values of an operand. prefix is what the user has typed so far.
// The caller drops the values that do not begin with prefix.
type completer func(ctx context.Context, prefix string) []string

func completeShell(context.Context, string) []string { return []string{"bash", "fish", "zsh"} }

func completeAssignment(context.Context, string) []string { return skeleton.Labs() }

func completeNewModule(context.Context, string) []string { return skeleton.Choices() }

// completeLab returns the names of the labs. The empty prefix excludes their tests.
func completeLab(ctx context.Context, _ string) []string { return completeLabOrTest(ctx, "") }

// completeLabOrTest returns the names of the labs. Once prefix contains a slash, it also returns
// their tests, as in "raft/TestBackup2B". It compiles nothing, and it ignores errors, which a
// shell could not show.
func completeLabOrTest(ctx context.Context, prefix string) []string {
	ws, err := workspace.New(ctx, "", screen.Plain(io.Discard))
	if err != nil {
		return nil
	}
	defer ws.Close()
	labs, _, _ := ws.SelectSuites(ctx, nil)

	var names []string
	for _, lab := range labs {
		names = append(names, lab.Name)
		if !strings.Contains(prefix, "/") {
			continue
		}
		for _, test := range lab.TestFunctions() {
			names = append(names, lab.Name+"/"+test)
		}
	}
	return names
}
