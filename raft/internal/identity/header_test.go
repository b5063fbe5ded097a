package identity

import (
	"reflect"
	"testing"

	"github.com/stretchr/testify/require"
)

// Tests with whole clusters are in identity_test.go of package raft.

func FuzzHeader(f *testing.F) {
	f.Add(header{1, 2, 3, clusterID{4, true}, 5, leaseSettings{6, 0.1},
		watermarks{{7, 8, 9}}}.encode())
	f.Add("\x01")
	f.Fuzz(func(t *testing.T, text string) {
		if h, ok := decodeHeader(text); ok {
			again, ok := decodeHeader(h.encode())
			require.True(t, ok)
			require.Equal(t, h.encode(), again.encode())
		}
	})
}

// A prefix is malformed unless it lacks only whole watermarks.
func TestTruncatedHeadersAndRecordsAreRefused(t *testing.T) {
	marks := watermarks{{7, 8, 9}}
	h := header{1, 2, 3, clusterID{1<<40 + 4, true}, 5, leaseSettings{6, 0.1}, marks}
	text := h.encode()
	for size := range len(text) + 1 {
		got, ok := decodeHeader(text[:size])
		require.Equal(t, size == len(text) || size == len(text)-3, ok, "%d bytes", size)
		require.Equal(t, size == len(text), ok && reflect.DeepEqual(h, got))
	}
	r := &Record{"name", h.cluster, 1, 2, 3, true, marks}
	b := r.encode()
	for size := range len(b) + 1 {
		got, err := Decode(b[:size])
		require.Equal(t, size == len(b) || size == len(b)-3, err == nil, "%d bytes", size)
		require.Equal(t, size == len(b), reflect.DeepEqual(r, got))
	}
}
