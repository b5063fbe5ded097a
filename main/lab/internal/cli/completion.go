package cli

import (
	"bytes"
	"context"
	"embed"
	"errors"
	"flag"
	"fmt"
	"io"
	"maps"
	"regexp"
	"slices"
	"strings"

	"6.824/main/internal/screen"
	"6.824/main/lab/internal/skeleton"
	"6.824/main/lab/internal/workspace"
)

//go:embed completion
var scripts embed.FS

// completionCmd prints the script for a shell. The script calls lab completion with "--" and the
// words typed so far, which prints the candidates for the last word.
func completionCmd(ctx context.Context, args []string, out screen.Screen) error {
	if len(args) > 1 && args[0] == "--" {
		last := args[len(args)-1]
		for _, word := range candidates(ctx, args[1:len(args)-1], last) {
			if strings.HasPrefix(word, last) {
				fmt.Fprintln(out, word)
			}
		}
		return nil
	}
	const use = "completion bash|zsh|fish"
	args, err := parse(flag.NewFlagSet("completion", flag.ContinueOnError), use, args, 1, out)
	if err != nil {
		return err
	}
	script, err := scripts.ReadFile("completion/" + strings.Join(args, ""))
	if err != nil {
		return errors.New("completion: needs one of three shells; usage: lab " + use)
	}
	_, err = out.Write(bytes.ReplaceAll(script, []byte("\r"), nil)) // shells refuse CRLF
	return err
}

// Completion reads the help texts, so it knows every command and flag that they do.
var (
	commandLine = regexp.MustCompile(`(?m)^  lab ([a-z]+)`)
	flagLine    = regexp.MustCompile(`(?m)^  (-[\w-]+)( \S)?`)
)

// candidates returns what may follow the words before. If there is nothing, shells offer files.
func candidates(ctx context.Context, before []string, last string) (words []string) {
	if len(before) == 0 || before[0] == "help" {
		for _, m := range commandLine.FindAllStringSubmatch(usage, -1) {
			words = append(words, m[1])
		}
		slices.Sort(words)
		return slices.Compact(words)
	}
	var help strings.Builder
	_ = dispatch(ctx, []string{"help", before[0]}, screen.Plain(&help)) // the error is flag.ErrHelp
	takesValue := map[string]bool{}
	for _, m := range flagLine.FindAllStringSubmatch(help.String(), -1) {
		takesValue[m[1]] = m[2] != ""
	}
	if takesValue[before[len(before)-1]] {
		return nil
	}
	if strings.HasPrefix(last, "-") {
		return slices.Sorted(maps.Keys(takesValue))
	}
	for i, word := range before[1:] {
		if !strings.HasPrefix(word, "-") && !takesValue[before[i]] {
			return nil // only the first argument is a name
		}
	}
	switch before[0] {
	case "completion":
		return []string{"bash", "fish", "zsh"}
	case "new", "handout", "gradescope":
		return skeleton.Labs()
	case "run", "list", "mutants", "tour":
		return labNames(ctx, before[0] == "run" && strings.Contains(last, "/"))
	}
	return nil
}

// labNames returns the labs, and on request their tests as lab/test. It builds nothing.
func labNames(ctx context.Context, tests bool) (names []string) {
	ws, err := workspace.New(ctx, "", screen.Plain(io.Discard))
	if err != nil {
		return nil
	}
	defer ws.Close()
	labs, _, _ := ws.Choose(ctx, nil) // a shell has no place for an error
	for _, lab := range labs {
		names = append(names, lab.Name)
		if !tests {
			continue
		}
		for _, test := range lab.TestFunctions() {
			names = append(names, lab.Name+"/"+test)
		}
	}
	return names
}
