package compat

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// learn is the release's folder with the skeletons, and with what fits a solution to each.
const learn = "main/lab/internal/learn"

var (
	solutionDir   = regexp.MustCompile(`(?m)^solution: (\S+)`)
	packageClause = regexp.MustCompile(`(?m)^package \w+`)
	firstStep     = regexp.MustCompile(`lab run \./(Test\w+)`)
)

// buildLab builds the command lab of a source tree, and returns its path.
func buildLab(t *testing.T, root string) string {
	bin := t.TempDir()
	run(t, root, "go", "build", "-o", bin, "./main/lab")
	return filepath.Join(bin, "lab")
}

// newModule returns the module that a command lab writes for a skeleton.
func newModule(t *testing.T, lab, skeleton string) string {
	dir := t.TempDir()
	run(t, dir, lab, "new", skeleton, skeleton)
	return filepath.Join(dir, skeleton)
}

// solve replaces the code of a new module with the release's small solution, and keeps its tests.
// It returns the test of the assignment's first step.
func solve(t *testing.T, release, skeleton, module string) (test string) {
	files, err := filepath.Glob(filepath.Join(module, "*.go"))
	require.NoError(t, err)
	for _, file := range files {
		if isSource(file) {
			require.NoError(t, os.Remove(file))
		}
	}

	traps := filepath.Join(release, learn, "traps/testdata", skeleton)
	to, clause := module, "package "+skeleton
	if adapter := traps + ".go.txt"; exists(adapter) {
		write(t, filepath.Join(module, skeleton+".go"), read(t, adapter))
		to, clause = filepath.Join(module, "solution"), "package solution"
	}
	from := filepath.Join(release, solutionDir.FindStringSubmatch(read(t, traps+".txt"))[1])
	copyCode(t, to, from, isSource, func(code string) string {
		// The step of upgrading.md for the constructors of the small solutions.
		code = strings.ReplaceAll(code, "tinyraft.Make(", "tinyraft.MakeSimulated(")
		return packageClause.ReplaceAllString(code, clause)
	})
	return firstStep.FindStringSubmatch(read(t, filepath.Join(module, "README.md")))[1]
}

func TestModulesFromLabNew(t *testing.T) {
	release := lastRelease(t)
	releasedLab := buildLab(t, release)
	labs, err := os.ReadDir(filepath.Join(release, learn, "skeleton/labs"))
	require.NoError(t, err)
	skeletons := []string{"protocol"}
	for _, lab := range labs {
		skeletons = append(skeletons, lab.Name())
	}

	// These modules share the compiled working tree. Copies of it would each be compiled anew.
	for _, skeleton := range skeletons {
		t.Run(skeleton, func(t *testing.T) {
			module := newModule(t, releasedLab, skeleton)
			useWorkTree(t, module)
			run(t, module, "go", "test", "-vet=off", "-run=^$")
			if skeleton == "protocol" || skeleton == "raft1" { // no small solution fits these
				return
			}
			test := solve(t, release, skeleton, module)
			useWorkTree(t, module)
			out := run(t, module, "go", "test", "-vet=off", "-v", "-run="+test, "-lab.seed=1")
			require.Regexp(t, `--- PASS: \w+/\w`, out)
		})
	}

	t.Run("with its copy of the library", func(t *testing.T) {
		module, lab := newModule(t, releasedLab, "raft"), buildLab(t, workTree)
		test := "./" + solve(t, release, "raft", module)
		require.Contains(t, run(t, module, lab, "run", test, "-seed=1"), "ok")
		run(t, module, lab, "new", "-update")
		require.Contains(t, run(t, module, "go", "test", "-vet=off", "-v", "-run="+test[2:],
			"-lab.seed=1"), "--- PASS")
	})
}
