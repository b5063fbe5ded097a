package grade

import (
	"testing"

	"github.com/stretchr/testify/require"
)

// The checksum stands in for the ledger's earlier parts, and must still tell all terms apart.
func TestChecksumTellsLedgersApart(t *testing.T) {
	seen := map[uint32]bool{}
	parts := []string{"", "chain", "work", "theft", "beyond", "2A"}
	for _, part := range parts {
		for _, points := range []float64{0, 1} {
			s, err := Parse(Default)
			require.NoError(t, err)
			s["pow"][1].Points += points
			if part != "" {
				require.NoError(t, s.Only(part, "", 0))
			}
			seen[s.Checksum()] = true
		}
	}
	require.Len(t, seen, 2*len(parts))
}
