package grader

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/main/lab/internal/grade"
)

func TestEarlierFeedbackStaysUntilTheNewIsWhole(t *testing.T) {
	s := &submission{Grader: &Grader{goRoot: "/go", goModCache: "/mod"}, scratch: t.TempDir()}
	s.FeedbackRoot = t.TempDir()
	a := &attempt{submission: s, lab: "raft"}
	write := func(points float64, trace string) error {
		path := filepath.Join(a.artifactDir(), "raft", trace)
		require.NoError(t, os.MkdirAll(filepath.Dir(path), 0o755))
		require.NoError(t, os.WriteFile(path, nil, 0o644))
		return a.writeFeedback(&grade.Report{Submission: "ada", Lab: "raft", Points: points})
	}
	first := filepath.Join(s.FeedbackRoot, "raft", "a-seed1.jsonl")
	require.NoError(t, write(1, "a-seed1.jsonl"))

	obstacle := filepath.Join(s.FeedbackRoot, "raft", "blocked")
	require.NoError(t, os.Mkdir(obstacle, 0o755))
	require.Error(t, write(2, "blocked"))
	require.EqualValues(t, 1, s.savedReport("raft").Points)
	require.FileExists(t, first)

	require.NoError(t, write(3, "a-seed2.jsonl"))
	require.EqualValues(t, 3, s.savedReport("raft").Points)
	require.NoFileExists(t, first)
}
