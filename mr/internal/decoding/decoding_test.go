package decoding

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestFirstAcceptedPieceDecidesForItsFile(t *testing.T) {
	decoded := func(file string) map[string]int64 { return map[string]int64{Counter(file): 1} }
	a := Agreement{}
	require.NoError(t, a.Add([]string{"raw", "packed"}, decoded("packed")))
	require.NoError(t, a.Add([]string{"packed", "raw"}, decoded("packed")))
	require.ErrorContains(t, a.Add([]string{"new", "raw"}, decoded("raw")),
		"piece of raw was mapped as raw bytes, and this one was decoded")
	require.ErrorContains(t, a.Add([]string{"new", "packed"}, nil),
		"piece of packed was decoded, and this one was mapped as raw bytes")
	require.Equal(t, Agreement{"raw": false, "packed": true}, a)
}
