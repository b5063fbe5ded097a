package suites

import (
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/main/lab/internal/build/gotool"
)

func TestGistLeavesOutThePackageAndItsAudience(t *testing.T) {
	for doc, want := range map[string]string{
		"Package p is a store, with shards (a paper).":  "a store, with shards",
		"Package p, for study, is a [Raft]: see below.": "a Raft",
		"Package p, a part of q, solves a problem.":     "solves a problem",
	} {
		require.Equal(t, want, shortDescription(gotool.Package{Name: "p", Doc: doc}))
	}
}
