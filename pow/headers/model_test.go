package headers

import (
	"bytes"
	"errors"
	"maps"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/pow/consensus"
)

// After each change of a random tree, its best entry and its ends are those of the definition.
func TestRandomTrees(t *testing.T) {
	r := rng()
	for range 10 {
		tree := NewTree(consensus.RegTest())
		valid := []*Entry{tree.Genesis()} // in order of arrival
		for salt := range byte(60) {
			e := valid[max(0, len(valid)-1-r.IntN(6))]
			if r.IntN(4) > 0 || e.Height == 0 {
				valid = append(valid, add(t, tree, e, salt))
			} else {
				before := len(valid)
				valid = slices.DeleteFunc(valid, func(x *Entry) bool { return Fork(x, e) == e })
				marked := tree.MarkFailed(e, errBad)
				require.Len(t, marked, before-len(valid))
				require.Empty(t, tree.MarkFailed(marked[len(marked)-1], errors.New("later")))
				require.Same(t, errBad, marked[len(marked)-1].Failure())
			}
			ends := map[*Entry]bool{}
			for _, x := range valid {
				delete(ends, x.Parent())
				ends[x] = true
			}
			require.True(t, maps.Equal(ends, tree.ends))
			best := slices.MaxFunc(valid, func(a, b *Entry) int { return a.Work.Cmp(b.Work) })
			require.Same(t, best, tree.Best())
		}
	}
}

// steps returns how many of the entries a walk leaves by one of their pointers.
func steps(entries []*Entry, walk func() *Entry) (k int) {
	want := walk()
	for _, e := range entries {
		func() {
			parent, skip := e.parent, e.skip
			defer func() {
				if e.parent, e.skip = parent, skip; recover() != nil {
					k++
				}
			}()
			if e.parent, e.skip = nil, nil; walk() != want {
				k++
			}
		}()
	}
	return k
}

func TestWalksTakeFewSteps(t *testing.T) {
	tree := NewTree(consensus.RegTest())
	line := []*Entry{tree.Genesis()}
	for range 1023 {
		line = append(line, add(t, tree, line[len(line)-1], 1))
	}
	side := line[100]
	for side.Height < 1023 {
		side = add(t, tree, side, 2)
	}
	r, total := rng(), 0
	for range 50 {
		e, height := line[512+r.IntN(512)], r.IntN(512)
		total += steps(line, func() *Entry { return e.Ancestor(height) })
	}
	require.Less(t, total, 50*20)
	require.Less(t, steps(line, func() *Entry { return Fork(line[1023], side) }), 50)
}

// The reasons for the latest refusals are kept, and passed on to descendants.
func TestRefusalsAreRememberedWithinABound(t *testing.T) {
	tree := NewTree(consensus.RegTest())
	target, _, _ := consensus.DecodeCompact(tree.Genesis().Header.Bits)
	refuse := func(prev consensus.Hash, time int) (consensus.Hash, error) {
		h := consensus.Header{Prev: prev, Time: uint32(time), Bits: tree.Genesis().Header.Bits}
		solve(t, &h, target)
		_, err := tree.Add(&h, 1<<40)
		return h.Hash(), err
	}
	const bound = len(refused{}.ring)
	var hashes []consensus.Hash
	for time := range 2*bound + 1 {
		hash, _ := refuse(tree.Genesis().Hash, time)
		_, _ = refuse(tree.Genesis().Hash, time) // takes no second place
		hashes = append(hashes, hash)
	}
	require.Len(t, tree.refused.why, bound)
	_, err := refuse(hashes[bound], 0)
	require.NotErrorIs(t, err, consensus.ErrTimeTooOld)
	hash := hashes[bound+1]
	reason := tree.refused.why[hash]
	for range 3 {
		hash, err = refuse(hash, 0)
		broken, _ := errors.AsType[*consensus.RuleError](err)
		require.Same(t, consensus.ErrOrphan, broken.Rule)
		require.Same(t, reason, broken.Cause)
	}
}

func TestWhereAFileMayBegin(t *testing.T) {
	p := consensus.Lab()
	hs := grow(t, p, 3, rng())
	lazy := hs[1]
	for p.CheckWork(&lazy, lazy.Hash()) == nil {
		lazy.Nonce++
	}
	for i, c := range []struct {
		start Start
		file  []consensus.Header
		want  error
	}{
		{Start{}, hs[:1], nil},
		{Start{}, hs[1:], consensus.ErrGenesis},
		{Start{}, nil, consensus.ErrGenesis},
		{Start{Height: 1}, hs[1:2], nil},
		{Start{1, hs[1].Hash()}, hs[1:], nil},
		{Start{1, hs[2].Hash()}, hs[1:], ErrCheckpoint},
		{Start{Height: 1}, nil, ErrCheckpoint},
		{Start{Height: 1}, []consensus.Header{lazy}, consensus.ErrHighHash},
	} {
		chain, err := VerifyFrom(bytes.NewReader(encode(c.file)), p, 1<<40, c.start)
		require.ErrorIs(t, err, c.want, i)
		if err != nil {
			require.Equal(t, c.start.Height > 0, chain == nil, i)
			continue
		}
		require.Equal(t, c.start.Height, chain.From(), i)
		require.Equal(t, c.start.Height+len(c.file)-1, chain.Height(), i)
	}
	hash := hs[1].Hash()
	require.False(t, Start{Hash: hash}.Begins(hash, true), "genesis is no checkpoint")
	require.False(t, Start{Height: 1}.Begins(hash, false))
	require.True(t, Start{1, hash}.Begins(hash, false))

	// No rule applies to genesis.
	p.Genesis = lazy
	_, err := Verify(bytes.NewReader(encode([]consensus.Header{lazy})), p, 1<<40)
	require.NoError(t, err)
}

// From any checkpoint, a chain counts each header's work. It knows the bits of the next header
// exactly when the headers since the checkpoint determine them, and it never takes invalid bits.
func TestWhatACheckpointDetermines(t *testing.T) {
	for _, p := range []*consensus.Params{consensus.Lab(), small(false), small(true)} {
		hs := grow(t, p, 62, rng())
		limit := consensus.EncodeCompact(p.PowLimit, false)
		for from := 20; from < 41; from++ {
			c := NewChainFrom(p, 1<<40, from, &hs[from])
			var work consensus.Uint256
			shown := p.IsRetarget(from) || p.MinDifficultyAfter == 0 || hs[from].Bits != limit
			for i := from + 1; i < len(hs); i++ {
				target, _, _ := consensus.DecodeCompact(hs[i-1].Bits)
				work = consensus.CumulativeWork(work, consensus.Work(target))
				require.Equal(t, work, c.Work())
				at := c.Next()
				if p.IsRetarget(i) {
					shown = from <= i-p.RetargetInterval
				}
				require.Equal(t, shown, at.Bits != 0, "from %d, at %d", from, i)
				require.Equal(t, i-from > consensus.MedianSpan/2, at.MedianTime > 0)
				shown = shown || !p.IsLate(hs[i].Time, &at)

				spoilt := hs[i]
				spoilt.Bits |= 0x00800000
				require.ErrorIs(t, c.Append(&spoilt), consensus.ErrBadTarget)
				require.NoError(t, c.Append(&hs[i]))
			}
		}
	}
}

// With any interval between retargets, a chain and a tree expect the same.
func TestShortPeriods(t *testing.T) {
	for interval := 1; interval <= 3; interval++ {
		for _, noRetarget := range []bool{false, true} {
			p := small(false).WithGenesis(consensus.LabEpoch, 0x207fffff)
			p.RetargetInterval, p.TargetTimespan, p.NoRetarget = interval, 40, noRetarget
			c, tree := NewChain(p, 1<<40), NewTree(p)
			for range 5 {
				require.Equal(t, c.Next(), tree.Next(tree.Best(), 1<<40))
				require.NoError(t, c.Append(&add(t, tree, tree.Best(), 0).Header))
			}
		}
	}
}
