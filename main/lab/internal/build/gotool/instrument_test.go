package gotool

import (
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/main/lab/internal/build/instrument"
)

func TestOnlyPlainBuildsOfUsersCodeGetMarks(t *testing.T) {
	var cover dependency
	cover.ImportPath = instrument.CoverPackage
	opt := BuildOptions{OnBlocks: func([]instrument.Block) {},
		listDependencies: func() ([]dependency, error) { return []dependency{cover}, nil }}
	require.True(t, opt.wantsCoverage("your.code/raft"))
	require.False(t, opt.wantsCoverage("6.824/raft"))
	require.False(t, opt.wantsCoverage("6.824/raft/rafttest/tinyraft"))

	racing, older := opt, opt
	racing.Race = true
	require.False(t, racing.wantsCoverage("your.code/raft"), "marks would hide data races")
	older.listDependencies = func() ([]dependency, error) { return nil, nil }
	require.False(t, older.wantsCoverage("your.code/raft"), "the module's kit has no package cover")
}
