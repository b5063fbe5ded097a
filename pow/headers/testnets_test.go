package headers

import (
	"bytes"
	"os"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/pow/consensus"
)

// TestRealTestNet verifies headers of testnet3. The first file contains the end of a period at the
// lowest difficulty, the network's first higher one, and late blocks; the second one the time warp
// that an implementation of BIP 54 should find there.
func TestRealTestNet(t *testing.T) {
	read := func(name string) []byte {
		b, err := os.ReadFile("testdata/" + name)
		require.NoError(t, err)
		return b
	}
	const now = 1 << 40
	p := consensus.TestNet3()
	late := read("testnet3-4030.bin")
	c, err := VerifyFrom(bytes.NewReader(late), p, now, Start{Height: 4030})
	require.NoError(t, err)
	require.Equal(t, 4129, c.Height())
	require.EqualValues(t, 0x1c3fffc0, c.Next().Bits)
	_, err = VerifyFrom(bytes.NewReader(late), consensus.MainNet(), now, Start{Height: 4030})
	require.ErrorIs(t, err, consensus.ErrBadBits, "main net has no such exception")

	warped := read("testnet3-8055.bin")
	first, _ := consensus.DecodeHeader(warped[:consensus.HeaderSize])
	start := Start{8055, first.Hash()}
	_, err = VerifyFrom(bytes.NewReader(warped), p, now, start)
	require.NoError(t, err)
	p.BIP54Height = 8065
	_, err = VerifyFrom(bytes.NewReader(warped), p, now, start)
	require.NoError(t, err, "the rule applies only later")
	p.BIP54Height = 1
	_, err = VerifyFrom(bytes.NewReader(warped), p, now, start)
	require.ErrorIs(t, err, consensus.ErrTimeWarp)
	require.ErrorContains(t, err,
		"00000000118da1e2165a19307b86f87eba814845e8a0f99734dce279ca3fb029")

	start.Hash[0]++
	c, err = VerifyFrom(bytes.NewReader(warped), p, now, start)
	require.ErrorIs(t, err, ErrCheckpoint)
	require.Nil(t, c)
}

// small returns the lab's network with the exceptions of a test network.
func small(bip94 bool) *consensus.Params {
	p := consensus.Lab()
	p.MinDifficultyAfter, p.RetargetFromFirst, p.TimewarpRule = 20, bip94, false
	return p
}

// bitsByDefinition follows GetNextWorkRequired of Bitcoin Core literally: it walks back over late
// blocks instead of keeping the bits of a period.
func bitsByDefinition(p *consensus.Params, hs []consensus.Header, time uint32) uint32 {
	limit := consensus.EncodeCompact(p.PowLimit, false)
	n, last := len(hs), hs[len(hs)-1]
	if n%p.RetargetInterval != 0 {
		if int64(time) > int64(last.Time)+p.MinDifficultyAfter {
			return limit
		}
		i := n - 1
		for i > 0 && i%p.RetargetInterval != 0 && hs[i].Bits == limit {
			i--
		}
		return hs[i].Bits
	}
	first := hs[n-p.RetargetInterval]
	if p.RetargetFromFirst {
		return p.NextBits(first.Bits, first.Time, last.Time)
	}
	return p.NextBits(last.Bits, first.Time, last.Time)
}

func TestLateBlocks(t *testing.T) {
	for _, bip94 := range []bool{false, true} {
		p := small(bip94)
		hs := grow(t, p, 600, rng())
		c, tree := NewChain(p, 1<<40), NewTree(p)
		late, differ := 0, 0
		for i := 1; i < len(hs); i++ {
			at := c.Next()
			require.Equal(t, at, tree.Next(tree.Best(), 1<<40), "height %d", i)
			for _, time := range []uint32{hs[i].Time, at.PrevTime + 20, at.PrevTime + 21} {
				want := bitsByDefinition(p, hs[:i], time)
				require.Equal(t, want, p.BitsAt(time, &at), "height %d", i)
			}
			if p.IsLate(hs[i].Time, &at) {
				late++
				if hs[i].Bits != at.Bits {
					differ++
					spoilt := hs[i]
					spoilt.Bits = at.Bits
					solve(t, &spoilt, at.Target)
					require.ErrorIs(t, c.Append(&spoilt), consensus.ErrBadBits, "it must be easy")
				}
			}
			// Late or not, a header needs the work that it claims.
			lazy := hs[i]
			for p.CheckWork(&lazy, lazy.Hash()) == nil {
				lazy.Nonce++
			}
			require.ErrorIs(t, c.Append(&lazy), consensus.ErrHighHash, "height %d", i)
			require.NoError(t, c.Append(&hs[i]))
			e, err := tree.Add(&hs[i], 1<<40)
			require.NoError(t, err)
			require.Equal(t, e.Work, c.Work())
		}
		require.Greater(t, late, 50)
		require.Greater(t, differ, 20)
	}
}

// TestBeginAnywhere: a chain that begins at a checkpoint accepts what the whole chain accepts, and
// after a full period its context is the same.
func TestBeginAnywhere(t *testing.T) {
	for name, p := range map[string]*consensus.Params{
		"lab": consensus.Lab(), "regtest": consensus.RegTest(),
		"testnet3": small(false), "testnet4": small(true),
	} {
		hs := grow(t, p, 130, rng())
		whole := []consensus.Context{{}}
		c := NewChain(p, 1<<40)
		for i := 1; i < len(hs); i++ {
			whole = append(whole, c.Next())
			require.NoError(t, c.Append(&hs[i]))
		}
		for from := range 60 {
			c := NewChainFrom(p, 1<<40, from, &hs[from])
			// A header that is not late shows the bits of its period.
			shown := hs[from].Bits != consensus.EncodeCompact(p.PowLimit, false)
			for i := from + 1; i < len(hs); i++ {
				at := c.Next()
				if shown && !p.IsRetarget(i) {
					require.Equal(t, whole[i].Bits, at.Bits, "%s: from %d, at %d", name, from, i)
				}
				shown = shown || !p.IsLate(hs[i].Time, &whole[i])
				require.LessOrEqual(t, at.MedianTime, whole[i].MedianTime)
				known := 2 * p.RetargetInterval
				if from%p.RetargetInterval == 0 {
					known = consensus.MedianSpan
				}
				if i > from+known {
					require.Equal(t, whole[i], at, "%s: from %d, height %d", name, from, i)
				}
				require.NoError(t, c.Append(&hs[i]), "%s: from %d", name, from)
			}
			require.Equal(t, from, c.From())
			require.Equal(t, len(hs)-1, c.Height())
		}
	}
}

// TestFirstRetargetIsBounded: the result of the first retarget after a checkpoint is unknown, but
// not arbitrary.
func TestFirstRetargetIsBounded(t *testing.T) {
	p := consensus.Lab()
	hs := grow(t, p, 20, rng())
	for bits, ok := range map[uint32]bool{
		0x2000ffff: true, 0x2003fffc: true, 0x1f3fffc0: true,
		0x200400fc: false, 0x1f3fffbf: false, 0x207fffff: false,
	} {
		c := NewChainFrom(p, 1<<40, 10, &hs[10])
		for i := 11; i < 20; i++ {
			require.NoError(t, c.Append(&hs[i]))
		}
		require.Zero(t, c.Next().Bits)
		h := hs[20]
		h.Bits = bits
		target, _, _ := consensus.DecodeCompact(bits)
		solve(t, &h, target)
		if err := c.Append(&h); ok {
			require.NoError(t, err, "%08x", bits)
			require.Equal(t, bits, c.Next().Bits)
		} else {
			require.ErrorIs(t, err, consensus.ErrBadBits, "%08x", bits)
			require.Equal(t, 19, c.Height())
		}
	}
}

// TestBIP54 tests both rules to the second. The test vectors of the BIP pass, too, but are too
// long to be included.
func TestBIP54(t *testing.T) {
	p := consensus.Lab()
	p.TimewarpRule, p.BIP54Height = false, 30
	p.MaxFutureTime = 1 << 30
	c := NewChain(p, consensus.LabEpoch)
	tree := NewTree(p)
	step := func(time uint32) error {
		at := c.Next()
		h := consensus.Header{Prev: at.Prev, Time: time, Bits: at.Bits}
		solve(t, &h, at.Target)
		err := c.Append(&h)
		_, inTree := tree.Add(&h, consensus.LabEpoch)
		require.Equal(t, err, inTree)
		return err
	}
	const ahead = 100_000
	start := uint32(consensus.LabEpoch)
	climb := func(to int) { // one second a block, so that any later time is allowed once
		for c.Height() < to {
			require.NoError(t, step(c.Next().MedianTime+1))
		}
	}
	climb(18)
	require.NoError(t, step(start+ahead))
	require.NoError(t, step(c.Next().MedianTime+1), "height 20: the rules do not apply yet")
	climb(38)
	require.NoError(t, step(start+ahead))
	require.ErrorIs(t, step(start+ahead-7201), consensus.ErrTimeWarp)
	require.NoError(t, step(start+ahead-7200), "height 40: the first of a period")
	first := start + ahead - 7200
	climb(58)
	require.ErrorIs(t, step(first-1), consensus.ErrPeriodEnd)
	require.NoError(t, step(first), "height 59: the last of it")
}
