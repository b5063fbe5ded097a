//go:build unix

package triage

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/main/internal/screen"
	"6.824/main/lab/internal/run/runner"
	"6.824/main/lab/internal/run/testbin"
)

func TestShrinkingThatEndsEarlyKeepsTheTrace(t *testing.T) {
	dir := t.TempDir()
	b := testbin.Binary{Path: filepath.Join(dir, "test"), Dir: dir, Scratch: dir}
	require.NoError(t, os.WriteFile(b.Path, []byte("#!/bin/sh\necho half >trace\n"), 0o755))
	f := runner.FailedSeed{Tally: runner.NewTally(runner.Job{Binary: b}),
		Failure: &runner.Failure{Check: "a"}}
	f.Report().Trace = filepath.Join(dir, "trace")
	require.NoError(t, os.WriteFile(f.Report().Trace, []byte("whole"), 0o644))
	shrink(t.Context(), f, testbin.ShrinkOptions{}, screen.Plain(nil))
	text, err := os.ReadFile(f.Report().Trace)
	require.NoError(t, err)
	require.Equal(t, "whole", string(text))
}
