package main

import (
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/mr"
)

func TestEachWorkerGetsAsManyPiecesOfALargeFile(t *testing.T) {
	const mb = 1 << 20
	for _, c := range []struct {
		size, limit    int64
		workers, tasks int
	}{
		{40 * mb, 32 * mb, 2, 2},
		{90*mb + 1, 32 * mb, 2, 4},
		{90 * mb, 32 * mb, 16, 16},
		{128 * mb, 32 * mb, 2, 4},
		{1000 * mb, 32 * mb, 3, 33},
		{3 * mb, 32 * mb, 16, 3},
		{0, 32 * mb, 16, 1},
		{90 * mb, 0, 16, 1},
	} {
		files := []mr.File{{Name: "large", Size: c.size}}
		require.Len(t, mr.Splits(files, pieceSize(files, c.workers, c.limit)), c.tasks, "%+v", c)
	}
}
