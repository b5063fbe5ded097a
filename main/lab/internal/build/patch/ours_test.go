package patch_test

import (
	"flag"
	"go/scanner"
	"go/token"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"6.824/main/lab/internal/build/patch"
	"6.824/main/lab/internal/mutants"
)

var update = flag.Bool("update", false, "trim the patches that need it")

const repository = "../../../../.."

// walk calls visit for each file and directory of the repository, in all its modules.
func walk(t *testing.T, visit func(path string)) {
	err := filepath.WalkDir(repository, func(at string, e fs.DirEntry, err error) error {
		// The module faketree stands for a user's, whose patches have full context.
		if err == nil && e.IsDir() && at != repository &&
			(e.Name()[0] == '.' || e.Name() == "node_modules" || e.Name() == "faketree") {
			return fs.SkipDir
		}
		visit(at)
		return err
	})
	require.NoError(t, err)
}

// eachOfOurs calls visit for each patch of the repository, with the directory that it applies to.
func eachOfOurs(t *testing.T, visit func(path, root string, p *patch.Patch)) {
	found := false
	walk(t, func(path string) {
		if filepath.Ext(path) != ".patch" {
			return
		}
		found = true
		text, err := os.ReadFile(path)
		require.NoError(t, err)
		p, err := patch.Parse(strings.NewReader(strings.ReplaceAll(string(text), "\r\n", "\n")))
		require.NoError(t, err, path)
		root := filepath.Dir(path)
		// A repository of the course has its module in src.
		for !exists(root, "go.mod") && !exists(root, "src/go.mod") {
			root = filepath.Join(root, "..")
		}
		visit(path, root, p)
	})
	require.True(t, found)
}

func exists(dir, name string) bool {
	_, err := os.Stat(filepath.Join(dir, name))
	return err == nil
}

// TestOursApply checks that each of our patches applies to the current code, and is trimmed.
// Running the mutants takes much longer.
func TestOursApply(t *testing.T) {
	eachOfOurs(t, func(path, root string, p *patch.Patch) {
		trimmed, err := p.Trim(root)
		if !assert.NoError(t, err, path) { // assert, to report all of them
			return
		}
		if err := p.CheckTrimmed(root); err != nil && *update {
			require.NoError(t, os.WriteFile(path, []byte(trimmed), 0o644))
		} else if err != nil {
			t.Errorf("%s: %v\nrun go test ./main/lab/internal/build/patch -run OursApply -update",
				path, err)
		}
	})
	walk(t, func(dir string) {
		if filepath.Base(dir) != "mutants" {
			return
		}
		all, err := mutants.Load(dir)
		require.NoError(t, err)
		names := map[string]bool{}
		for _, m := range all {
			assert.False(t, names[m.Name], "%s has two mutants %s", dir, m.Name)
			names[m.Name] = true
		}
	})
}

// TestOursSurviveRewording changes every comment. Each patch must still result in the same code.
func TestOursSurviveRewording(t *testing.T) {
	changes := map[string]func(string) string{
		"reworded":     replaceComments("// other words"),
		"on two lines": replaceComments("// other\n// words"),
		"deleted":      replaceComments(""),
	}
	eachOfOurs(t, func(path, root string, p *patch.Patch) {
		want, err := p.ApplyAfter(root, strings.Clone)
		if err != nil {
			return // TestOursApply reports it
		}
		for name, change := range changes {
			got, err := p.ApplyAfter(root, change)
			if assert.NoError(t, err, "%s, comments %s", path, name) {
				assert.Equal(t, tokens(want), tokens(got), "%s, comments %s", path, name)
			}
		}
	})
}

// replaceComments returns a function that replaces each comment of a Go file, except directives.
func replaceComments(with string) func(string) string {
	return func(text string) string {
		var out strings.Builder
		done := 0
		scan(text, scanner.ScanComments, func(at int, tok token.Token, lit string) {
			if tok != token.COMMENT || strings.HasPrefix(lit, "//go:") {
				return
			}
			out.WriteString(text[done:at])
			if done = at + len(lit); strings.HasPrefix(lit, "//") {
				out.WriteString(with)
			} else {
				out.WriteString("/* other words */")
			}
		})
		return out.String() + text[done:]
	}
}

// tokens returns the tokens of Go files, one per line.
func tokens(texts []string) string {
	var out strings.Builder
	for _, text := range texts {
		scan(text, 0, func(_ int, tok token.Token, lit string) {
			out.WriteString(tok.String())
			out.WriteString(lit)
			out.WriteByte('\n')
		})
	}
	return out.String()
}

func scan(text string, mode scanner.Mode, visit func(at int, tok token.Token, lit string)) {
	file := token.NewFileSet().AddFile("", -1, len(text))
	var s scanner.Scanner
	s.Init(file, []byte(text), nil, mode)
	for pos, tok, lit := s.Scan(); tok != token.EOF; pos, tok, lit = s.Scan() {
		visit(file.Offset(pos), tok, lit)
	}
}
