package flow

import (
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/require"
)

// TestReassembly: fragments give the original data, in whatever order they arrive and however they
// overlap.
func TestReassembly(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 1))
	for range 1000 {
		original := make([]byte, rng.IntN(50))
		for i := range original {
			original[i] = byte(i)
		}
		var r reassembly
		have := make([]bool, len(original)+1)
		for !r.complete() {
			from := rng.IntN(len(original) + 1)
			to := from + rng.IntN(min(10, len(original)-from)+1)
			for i := from; i < to; i++ {
				have[i] = true
			}
			have[len(original)] = have[len(original)] || to == len(original)
			require.True(t, r.add(from, original[from:to], to == len(original), 1000))
			complete := true
			for _, h := range have {
				complete = complete && h
			}
			require.Equal(t, complete, r.complete())
			bytes := r.have
			for _, f := range r.ahead {
				bytes += len(f.data)
			}
			require.Equal(t, bytes, r.bytes)
		}
		require.Equal(t, string(original), string(r.data()))
	}
}

// TestReassemblyIsBounded: fragments beyond a gap are refused when there are too many bytes of
// them.
func TestReassemblyIsBounded(t *testing.T) {
	var r reassembly
	require.True(t, r.add(10, make([]byte, 60), false, 100))
	require.False(t, r.add(70, make([]byte, 60), true, 100))
	require.True(t, r.add(10, make([]byte, 50), false, 100), "a duplicate needs no room")
	require.True(t, r.add(0, make([]byte, 500), false, 100), "it starts at the gap")
	require.False(t, r.add(-1, make([]byte, 1), false, 100))
	require.False(t, r.complete())
	require.True(t, r.add(500, nil, true, 100))
	require.True(t, r.complete())
}

// TestTinyFragments: fragments of a byte take no more memory than larger ones.
func TestTinyFragments(t *testing.T) {
	var r reassembly
	const size = 10_000
	for i := range size {
		require.True(t, r.add(i, []byte{byte(i)}, i == size-1, 0))
	}
	require.Len(t, r.parts, size/smallPart+1)
	require.Less(t, r.memory(), 2*size)
	require.Len(t, r.data(), size)
}

func TestSmallFragmentDoesNotCopyALargeOne(t *testing.T) {
	var r reassembly
	large := make([]byte, smallPart)
	r.add(0, large, false, 0)
	r.add(len(large), []byte("end"), true, 0)
	require.Same(t, &large[0], &r.parts[0][0])
	require.Len(t, r.data(), len(large)+3)
}

func TestBytesAfterAGapHaveAnExactLimit(t *testing.T) {
	var r reassembly
	add := func(offset, size int) bool { return r.add(offset, make([]byte, size), false, 100) }
	require.True(t, add(0, 500), "what is contiguous does not count")
	require.True(t, add(600, 60))
	require.False(t, add(600, 101))
	require.True(t, add(600, 100), "a longer fragment needs room only for its rest")
	require.False(t, add(800, 1))
	require.Equal(t, []int{600, 600}, []int{r.bytes, r.memory()})
	require.True(t, r.add(600, make([]byte, 100), false, 0), "a duplicate needs no room")
	require.True(t, add(500, 100))
	require.Equal(t, []int{700, 700}, []int{r.have, r.bytes})
}

// A fragment is part of a message that the network may still use.
func TestOnlySmallFragmentsAreCopiedAndNoneIsChanged(t *testing.T) {
	for size, parts := range map[int]int{smallPart - 1: 1, smallPart: 2} {
		var r reassembly
		message := []byte("ab")
		r.add(0, message[:1], false, 0)
		r.add(1, make([]byte, size), false, 0)
		require.Len(t, r.parts, parts)
		require.Equal(t, "ab", string(message))
	}
}
