package cli

import (
	"bytes"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/main/internal/command"
	"6.824/main/internal/screen"
	"6.824/main/lab/internal/build/home"
	"6.824/main/lab/internal/workspace"
)

// manuals returns the texts of the repository, by path.
func manuals(t *testing.T, root string) map[string]string {
	t.Helper()
	texts := map[string]string{}
	require.NoError(t, filepath.WalkDir(root, func(path string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case d.IsDir() && (d.Name() == "testdata" || d.Name() == ".git"):
			return fs.SkipDir
		case filepath.Ext(path) != ".md":
			return nil
		}
		text, err := os.ReadFile(path)
		texts[path] = string(text)
		return err
	}))
	return texts
}

// A command of lab, in a line of a code block.
var (
	printed = regexp.MustCompile(
		`(?m)^(?:    (?:\$ )?(?:go run \./main/|go tool )?|go run \./main/)lab (.*)$`)
	argument = regexp.MustCompile(`'[^']*'|\S+`)
)

// TestManuals checks the commands of lab in all manuals, as they are printed there: each has the
// flags, and there are such suites and scenarios. To run them takes too long.
func TestManuals(t *testing.T) {
	root, err := home.Find(t.Context())
	require.NoError(t, err)
	ws, err := workspace.New(t.Context(), root, screen.Plain(io.Discard))
	require.NoError(t, err)
	defer ws.Close()
	commands := 0
	for path, text := range manuals(t, root) {
		for _, m := range printed.FindAllStringSubmatch(text, -1) {
			line, _, _ := strings.Cut(m[1], " #")
			args := argument.FindAllString(line, -1)
			for i := range args {
				args[i] = strings.Trim(args[i], "'")
			}
			args = slices.DeleteFunc(args, func(a string) bool { return a == "…" })
			commands++
			var out, errs bytes.Buffer
			// -h ends the command when the arguments before it have been parsed.
			status := Main(t.Context(), append(args, "-h"), screen.Plain(&out),
				screen.Plain(&errs))
			require.Equal(t, command.Success, status, "%s: lab %s\n%s", path, line, &errs)
			if len(args) < 2 || !slices.Contains([]string{"list", "run", "mutants"}, args[0]) ||
				strings.ContainsAny(args[1][:1], "-.") || slices.Contains(args, "-own") {
				continue // flags, a directory, or a repository's own test
			}
			what := workspace.Subject{Arg: args[1], Reference: true}
			require.NoError(t, what.Find(), "%s: lab %s", path, line)
			named, scenario, err := ws.Catalog.Match(t.Context(), what.Arg)
			require.NoError(t, err, "%s: lab %s", path, line)
			require.True(t, scenario == "" || slices.ContainsFunc(named[0].TestFunctions(),
				func(test string) bool {
					is, _ := filepath.Match(scenario, test)
					short, _ := filepath.Match(scenario, strings.TrimPrefix(test, "Test"))
					return is || short
				}), "%s: lab %s: no such scenario", path, line)
		}
	}
	require.Greater(t, commands, 50)
}
