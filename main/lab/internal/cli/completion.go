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
var scripts embed.FS

// completionCmd prints the script for a shell. The script calls lab completion with "--" and the
// words typed so far, which [dispatch] passes to [complete].
func completionCmd(_ context.Context, args []string, out screen.Screen) error {
	script, err := scripts.ReadFile("completion/" + strings.Join(args, ""))
	if err != nil {
		return needs("one of three shells")
	}
	_, err = out.Write(bytes.ReplaceAll(script, []byte("\r"), nil)) // shells refuse CRLF
	return err
}

// complete prints the words that begin with last and may follow the words before. If there are
// none, shells offer files.
func complete(ctx context.Context, before []string, last string, out screen.Screen) {
	for _, word := range candidates(ctx, before, last) {
		if strings.HasPrefix(word, last) {
			fmt.Fprintln(out, word)
		}
	}
}

// candidates returns the commands, flags or operands that may follow the words before.
func candidates(ctx context.Context, before []string, last string) []string {
	if len(before) == 0 || before[0] == "help" {
		return slices.Sorted(maps.Keys(commandsByName()))
	}
	c := commandsByName()[before[0]]
	if c == nil {
		return nil
	}
	takesValue := map[string]bool{}
	flags, _ := c.declare()
	flags.VisitAll(func(f *flag.Flag) {
		value, _ := flag.UnquoteUsage(f) // the name of the value, which a boolean flag lacks
		takesValue["-"+f.Name] = value != ""
	})
	switch {
	case takesValue[before[len(before)-1]]:
		return nil
	case strings.HasPrefix(last, "-"):
		return slices.Sorted(maps.Keys(takesValue))
	case c.complete == nil:
		return nil
	}
	for i, word := range before[1:] {
		if !strings.HasPrefix(word, "-") && !takesValue[before[i]] {
			return nil // only the first operand is completed
		}
	}
	return c.complete(ctx, last)
}

// A completer returns the values of an operand, of which the user has typed the beginning.
type completer func(ctx context.Context, typed string) []string

func shells(context.Context, string) []string { return []string{"bash", "fish", "zsh"} }

func skeletons(context.Context, string) []string { return skeleton.Labs() }

func newChoices(context.Context, string) []string { return skeleton.Choices() }

func labs(ctx context.Context, _ string) []string { return labsAndTests(ctx, "") }

// labsAndTests returns the labs, and after a slash also their tests as lab/test. It builds
// nothing.
func labsAndTests(ctx context.Context, typed string) (names []string) {
	ws, err := workspace.New(ctx, "", screen.Plain(io.Discard))
	if err != nil {
		return nil
	}
	defer ws.Close()
	all, _, _ := ws.Choose(ctx, nil) // a shell has no place for an error
	for _, lab := range all {
		names = append(names, lab.Name)
		if !strings.Contains(typed, "/") {
			continue
		}
		for _, test := range lab.TestFunctions() {
			names = append(names, lab.Name+"/"+test)
		}
	}
	return names
}
