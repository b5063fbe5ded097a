package store

import (
	"bytes"
	"io"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestEncodeWritesWhatCaptureReturns(t *testing.T) {
	for _, pairs := range []int{0, 1, 127, 128, 3000} {
		var m Map
		for i := range pairs {
			m.Apply(Op{Kind: Put, Key: strings.Repeat(strconv.Itoa(i), min(i, 2)),
				Value: strings.Repeat("v", i%300)})
		}
		want, err := m.Capture()()
		require.NoError(t, err)
		var got bytes.Buffer
		require.NoError(t, m.Encode(&got))
		require.True(t, bytes.Equal(want, got.Bytes()), "%d pairs", pairs)
	}
}

// hiccup is a writer that fails once, after some writes.
type hiccup struct{ after int }

func (h *hiccup) Write(b []byte) (int, error) {
	if h.after--; h.after == -1 {
		return 0, io.ErrShortWrite
	}
	return len(b), nil
}

func TestEncodeReportsAnyFailedWrite(t *testing.T) {
	var m Map
	for _, key := range []string{"a", "b", "c"} {
		m.Apply(Op{Kind: Put, Key: key, Value: strings.Repeat("v", 200<<10)})
	}
	const writes = 4
	for n := range writes {
		require.ErrorIs(t, m.Encode(&hiccup{n}), io.ErrShortWrite, "write %d", n)
	}
	require.NoError(t, m.Encode(&hiccup{writes}))
}

func TestOnlyTheLastPairIsExtended(t *testing.T) {
	var m Map
	require.Error(t, m.Extend(Pair{}))
	require.NoError(t, m.Load(Pair{"a", "1", 2}))
	require.NoError(t, m.Load(Pair{"b", "1", 2}))
	for _, p := range []Pair{{"a", "x", 2}, {"c", "x", 2}, {"b", "x", 1}, {"b", "x", 3}} {
		require.Error(t, m.Extend(p), "%v", p)
	}
	require.NoError(t, m.Extend(Pair{"b", "2", 2}))
	require.Equal(t, []Pair{{"a", "1", 2}, {"b", "12", 2}}, slices.Collect(m.From("")))
}
