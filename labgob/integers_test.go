package labgob

import (
	"bytes"
	"encoding/gob"
	"testing"

	"github.com/stretchr/testify/require"
)

type (
	scannedEntry struct {
		Command any
		Term    int
	}
	scannedCommand struct{ Hidden int }
	scannedState   struct {
		Zero  int
		Name  string
		Log   []*scannedEntry
		Sizes map[int]int
		Base  uint64
	}
)

func TestIntegers(t *testing.T) {
	Register(scannedCommand{})
	var ours, theirs bytes.Buffer
	type encoder interface{ Encode(any) error }
	for _, e := range []encoder{NewEncoder(&ours), gob.NewEncoder(&theirs)} {
		for _, v := range []any{-1, "text", scannedState{Name: "n", Sizes: map[int]int{1: 2},
			Base: 9, Log: []*scannedEntry{{}, {scannedCommand{5}, 3}}}, uint8(7)} {
			require.NoError(t, e.Encode(v))
		}
	}
	for _, stream := range [][]byte{ours.Bytes(), theirs.Bytes()} {
		var got []Integer
		require.NoError(t, Integers(stream, func(n Integer) { got = append(got, n) }))
		require.Equal(t, []Integer{
			{N: -1},
			{N: 0, Field: "Zero"},
			{N: 0, Field: "Term", InList: true},
			{N: 3, Field: "Term", InList: true},
			{N: 9, Field: "Base"},
			{N: 7},
		}, got)
		require.Error(t, Integers(stream[:len(stream)-1], func(Integer) {}))
		for i := range stream { // damage is an error or other numbers, but no panic
			damaged := bytes.Clone(stream)
			damaged[i] ^= 0x55
			_ = Integers(damaged, func(Integer) {})
		}
	}
	require.Error(t, Integers([]byte(`{"Term":1}`), func(Integer) {}))
}
