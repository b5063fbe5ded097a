package txcache

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/pow/consensus"
)

func TestOrphansAreBounded(t *testing.T) {
	o := NewOrphanage[string](50, 10_000)
	add := func(from string, k, size int) {
		id := consensus.DoubleSHA256([]byte{byte(k), byte(k >> 8)})
		o.Add(&Orphan[string]{ID: id, Size: size, Parent: consensus.Hash{byte(k % 7)}, From: from})
	}
	add("quiet", 0, 300)
	for k := 1; k < 500; k++ {
		add("loud", k, 1+k)
		require.LessOrEqual(t, o.Len(), 50)
		require.LessOrEqual(t, o.bytes, 10_000)
	}
	require.Equal(t, "quiet", o.order[0].From, "a flood evicts itself")
	left := o.Len()
	for k := range 7 {
		left -= len(o.TakeChildren(consensus.Hash{byte(k)}))
	}
	require.Zero(t, left)
	require.Empty(t, o.order)
	require.Empty(t, o.byID)
	require.Empty(t, o.byParent)
	require.Zero(t, o.bytes)
}

func TestRejectsForgetTheOldest(t *testing.T) {
	r := NewRejects(3)
	require.False(t, r.Has(consensus.Hash{}), "an empty slot is not a hash")
	for i := byte(1); i <= 5; i++ {
		r.Add(consensus.Hash{i})
		r.Add(consensus.Hash{i})
	}
	for i := byte(1); i <= 5; i++ {
		require.Equal(t, i >= 3, r.Has(consensus.Hash{i}), "%d", i)
	}
	require.Len(t, r.set, 3)
}

// The orphanage holds what a list would, from which the largest sender loses its oldest orphan.
func TestOrphanageAgainstAList(t *testing.T) {
	const maxCount, maxBytes = 6, 12
	o, r := NewOrphanage[int](maxCount, maxBytes), rand.New(rand.NewPCG(1, 2))
	list := []*Orphan[int]{}
	bytesOf := func(from int) (bytes int) { // -1: everybody
		for _, x := range list {
			if from < 0 || x.From == from {
				bytes += x.Size
			}
		}
		return bytes
	}
	take := func(match func(*Orphan[int]) bool) (taken []*Orphan[int]) {
		for i := slices.IndexFunc(list, match); i >= 0; i = slices.IndexFunc(list, match) {
			taken, list = append(taken, list[i]), slices.Delete(list, i, i+1)
		}
		return taken
	}
	for range 2000 {
		x := &Orphan[int]{ID: consensus.Hash{byte(r.IntN(20))}, Size: 1 + r.IntN(3),
			Parent: consensus.Hash{byte(r.IntN(5))}, From: r.IntN(3)}
		sameID := func(y *Orphan[int]) bool { return y.ID == x.ID }
		require.Equal(t, slices.ContainsFunc(list, sameID), o.Has(x.ID))
		switch r.IntN(10) {
		case 0:
			o.Remove(x.ID)
			take(sameID)
		case 1:
			want := take(func(y *Orphan[int]) bool { return y.Parent == x.Parent })
			require.Equal(t, want, o.TakeChildren(x.Parent))
		default:
			if !o.Has(x.ID) {
				list = append(list, x)
			}
			o.Add(x)
			for len(list) > maxCount || bytesOf(-1) > maxBytes {
				evicted := slices.MaxFunc(list,
					func(a, b *Orphan[int]) int { return bytesOf(a.From) - bytesOf(b.From) })
				take(func(y *Orphan[int]) bool { return y == evicted })
			}
		}
		require.True(t, slices.Equal(list, o.order))
	}
}

func TestRejectsAgainstAList(t *testing.T) {
	rejects, r := NewRejects(4), rand.New(rand.NewPCG(1, 2))
	var list []byte
	for range 500 {
		id := byte(r.IntN(10))
		if rejects.Add(consensus.Hash{id}); !slices.Contains(list, id) {
			list = append(list[max(0, len(list)-3):], id)
		}
		if r.IntN(20) == 0 {
			rejects.Clear()
			list = nil
		}
		for id := range byte(10) {
			require.Equal(t, slices.Contains(list, id), rejects.Has(consensus.Hash{id}))
		}
	}
}
