package suites

import (
	"io/fs"
	"path/filepath"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"6.824/main/lab/internal/build/gotool"
)

// A mutant that no command runs proves nothing.
func TestEveryFolderOfMutantsBelongsToASuite(t *testing.T) {
	tool, err := gotool.Find()
	require.NoError(t, err)
	c, err := Load(t.Context(), tool)
	require.NoError(t, err)
	require.NoError(t, c.LoadNestedModule(t.Context()))
	run := []string{filepath.Join(c.Root, "labrpc/labtest/twophase/mutants")} // by a step of CI
	for _, s := range slices.Concat(c.Labs, c.AlternativesWithMutants()) {
		run = append(run, s.MutantsDir())
	}
	require.NoError(t, filepath.WalkDir(c.Root, func(path string, e fs.DirEntry, err error) error {
		switch {
		case err != nil || !e.IsDir() || path == c.Root:
		case e.Name()[0] == '.' || path == filepath.Join(c.Root, "main/lab"):
			return fs.SkipDir
		case e.Name() == "mutants":
			assert.Contains(t, run, path)
		}
		return err
	}))
}
