package streamlettest

import (
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/main/agreement/internal/chaintest"
	"6.824/main/agreement/step"
	"6.824/main/agreement/streamlet"
)

// Everybody passes on the block and the n votes of an epoch to the n-1 others: (n+1)n(n-1)
// messages per block (§3). A block is final in the epoch after its own.
func TestFigures(t *testing.T) {
	const epochs = 20
	for _, n := range []int{4, 7, 10} {
		messages, finalized := 0, 0
		history := chaintest.Offline[streamlet.Record]{Sent: func(step.Message) { messages++ }}
		history.Seen = func(event any) {
			if e, ok := event.(streamlet.Finalized); ok {
				require.Equal(t, int(history.Now/epoch), e.Epoch+1)
				finalized++
			}
		}
		for id := range step.ID(n) {
			history.Cores = append(history.Cores,
				streamlet.New(streamlet.Config{ID: id, Players: n, EpochTime: epoch,
					Keys: chaintest.KeysOf(id)}, nil))
		}
		history.Run(epochs*epoch, epoch)
		require.Equal(t, (epochs-1)*(n+1)*n*(n-1), messages, "n = %d", n)
		require.Equal(t, (epochs-2)*n, finalized, "all blocks but the last, at %d players", n)
	}
}
