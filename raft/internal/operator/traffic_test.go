package operator

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestOnlyRepeatedChunksAreFutile(t *testing.T) {
	var link linkTraffic
	sendSnapshot := func() {
		for offset := range 1000 {
			link.noteChunk(snapshotPosition{term: 1, lastIncludedIndex: 9, offset: offset})
			link.countCall(0, 0)
		}
	}
	sendSnapshot()
	require.Equal(t, 1, link.calls)
	sendSnapshot()
	require.Equal(t, 1001, link.calls)
}
