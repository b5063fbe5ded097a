package ledger

import (
	"bytes"
	"fmt"
	"maps"
	"math/big"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/pow/consensus"
)

// A coinbase is valid with any number of extra bytes, and fits beside a template's payments.
func TestEveryExtraGivesAValidCoinbase(t *testing.T) {
	p := smallNet()
	for size := range MaxExtra + 1 {
		extra := bytes.Repeat([]byte{7}, size+1)
		b := NewBlock(p, consensus.Context{Height: 1}, alice.key, nil, 0, extra[:size])
		require.NoError(t, CheckBlock(p, b))
		require.LessOrEqual(t, b.Size()+roomForTxs(p), p.MaxBlockBytes)
		require.Equal(t, size != 17, bytes.Equal(extra[:size], b.Txs[0].Extra), size)
		require.EqualValues(t, 7, extra[size], "the caller's memory has changed")
	}
}

func TestTemplateTimeWithoutTheRuleAgainstTimeWarps(t *testing.T) {
	p := consensus.Lab()
	p.TimewarpRule = false
	at := consensus.Context{Height: 20, PrevTime: 500, Now: 200}
	require.EqualValues(t, 200, earliest(p, at))
}

func TestDecodeCheckedRefusesWhatIsNoBlock(t *testing.T) {
	w := newWorld(t)
	raw := w.build(w.chain.Tip(), 0).Append(nil)
	w.p.MaxBlockBytes = len(raw)
	k, err := DecodeChecked(w.p, raw)
	require.NoError(t, err)
	require.NoError(t, k.err)
	require.Same(t, &raw[0], &k.raw[0], "the block would be encoded again")
	_, err = DecodeChecked(w.p, raw[1:])
	require.ErrorIs(t, err, ErrDecode)
	_, err = DecodeChecked(w.p, append(raw, 0))
	require.ErrorIs(t, err, ErrBlockSize)
}

// No sum of valid amounts may leave the range of money, whatever coins there are.
func TestSumsStayInTheRangeOfMoney(t *testing.T) {
	const most = Amount(consensus.MaxMoney)
	w := newWorld(t)
	u := newUTXO()
	a, b := OutPoint{Index: 1}, OutPoint{Index: 2}
	spend := func(out Amount, what ...OutPoint) *Tx {
		return w.pay(alice, what, Output{out, bob.key})
	}
	for _, c := range []struct {
		second Amount
		txs    []*Tx
		want   error
	}{
		{0, []*Tx{spend(most, a, b)}, nil},
		{1, []*Tx{spend(most, a, b)}, ErrAmount},
		{0, []*Tx{spend(-1, a)}, ErrAmount},
		{1, []*Tx{spend(0, a), spend(0, b)}, ErrAmount},
		{0, []*Tx{spend(50*coin, a)}, nil},
		{0, []*Tx{spend(50*coin-1, a)}, ErrCoinbaseAmount},
	} {
		u.coins[a], u.coins[b] = Coin{Value: most}, Coin{Value: c.second}
		block := w.build(w.chain.Tip(), 0, c.txs...)
		_, err := newView(u).connect(w.p, block, block.TxIDs(), 1)
		require.ErrorIs(t, err, c.want)

		r := &reader{b: u.append(nil)}
		r.utxo()
		require.Equal(t, c.second == 0, r.end("coins") == nil)
	}
	block := w.build(w.chain.Tip(), -51*coin)
	_, err := newView(u).connect(w.p, block, block.TxIDs(), 1)
	require.ErrorIs(t, err, ErrAmount)
}

func TestEveryPrefixOfCoinsIsRefused(t *testing.T) {
	u := newUTXO()
	for i := range uint32(3) {
		u.coins[OutPoint{Index: 255 + i}] = Coin{1, bob.key, i, i == 1}
	}
	u.total = 3
	coins, undo := u.append(nil), (&Undo{[]Coin{{}, {Value: 1}}}).Append(nil)
	require.Equal(t, u, (&reader{b: coins}).utxo())
	for n := range coins {
		r := &reader{b: coins[:n]}
		r.utxo()
		require.ErrorIs(t, r.end("coins"), ErrDecode)
	}
	for n := range undo {
		_, err := DecodeUndo(undo[:n])
		require.ErrorIs(t, err, ErrDecode)
	}
}

// A count is accepted if its encoding is the shortest, and if that many items fit.
func TestCountsAtTheirBounds(t *testing.T) {
	for _, c := range []struct {
		encoding []byte
		n        int
		shortest bool
	}{
		{[]byte{0xfc}, 0xfc, true}, {[]byte{0xfd, 0xfc, 0}, 0xfc, false},
		{[]byte{0xfd, 0xfd, 0}, 0xfd, true}, {[]byte{0xfe, 0xff, 0xff, 0, 0}, 0xffff, false},
		{[]byte{0xfe, 0, 0, 1, 0}, 0x10000, true},
		{[]byte{0xff, 0, 0, 1, 0, 0, 0, 0, 0}, 0x10000, false},
	} {
		for _, room := range []int{2*c.n - 1, 2 * c.n} {
			r := &reader{b: slices.Concat(c.encoding, make([]byte, room))}
			if n := r.count(2, "items"); c.shortest && room == 2*c.n {
				require.NoError(t, r.err)
				require.Equal(t, c.n, n)
			} else {
				require.ErrorIs(t, r.err, ErrDecode)
				require.Zero(t, n)
			}
		}
		for cut := range c.encoding {
			r := &reader{b: c.encoding[:cut]}
			require.Zero(t, r.count(1, "items"))
			r.fail("a later error")
			require.ErrorContains(t, r.end("rest"), "items needs")
		}
	}
}

// A block claims many transactions, but the first is malformed.
func TestDecodingEndsAtTheFirstError(t *testing.T) {
	const claimed = 10_000
	raw := appendCount(make([]byte, consensus.HeaderSize), claimed)
	raw = append(raw, bytes.Repeat([]byte{0xff}, claimed*minTxSize)...)
	require.Less(t, testing.AllocsPerRun(1, func() { _, _ = DecodeBlock(raw) }), 100.0)
}

func TestDisconnectChecksEveryCoin(t *testing.T) {
	w := newWorld(t)
	w.grow(w.chain.Tip(), 3)
	from := w.ripe(1)
	b := w.build(w.chain.Tip(), 0, w.pay(alice, outs(from), Output{}))
	e, made := w.add(b), OutPoint{Tx: b.Txs[1].ID()}
	for i, spoil := range []func(*view){
		func(v *view) { v.spend(made) },
		func(v *view) { v.add(made, Coin{Value: 1, Height: 4}) },
		func(v *view) { v.add(from, Coin{}) },
	} {
		v := newView(w.chain.utxo)
		spoil(v)
		undo := w.chain.archive.blocks[e].undo
		require.ErrorIs(t, v.disconnect(b, b.TxIDs(), 4, undo), ErrCorrupt, i)
	}
}

// History has each transaction that touches an owner, even with nothing, and no other.
func TestHistoryOfEachOwner(t *testing.T) {
	w := newWorld(t)
	w.grow(w.chain.Tip(), 4)
	first := w.pay(alice, outs(w.ripe(1)), Output{1, bob.key}, Output{2, bob.key},
		Output{0, carol.key})
	second := w.pay(bob, outs(OutPoint{first.ID(), 0}, OutPoint{first.ID(), 1}),
		Output{3, alice.key})
	w.add(w.build(w.chain.Tip(), 0, first, w.fee(0, alice, w.ripe(2)), second))
	require.Equal(t, []Movement{{first.ID(), 5, 3, 0}, {second.ID(), 5, 0, 3}},
		w.chain.History(bob.key))
	require.Equal(t, []Movement{{first.ID(), 5, 0, 0}}, w.chain.History(carol.key))
}

func TestKeysNearThePrime(t *testing.T) {
	prime := new(big.Int).Sub(new(big.Int).Lsh(big.NewInt(1), 255), big.NewInt(19))
	for i := range KeySize {
		for _, b := range []byte{0x7e, 0xeb, 0xed, 0xee, 0xfe} {
			k := Key(bytes.Repeat([]byte{0xff}, KeySize))
			k[i] = b
			y := fromLittle(k[:])
			require.Equal(t, y.SetBit(y, 255, 0).Cmp(prime) < 0, canonicalKey(k), "%x", k)
		}
	}
}

// Each input is verified against its own coin, on either side of the border between two parts.
func TestEachSignatureIsVerified(t *testing.T) {
	p := smallNet()
	require.NoError(t, (&Tx{}).Sign(p, alice.private))
	for _, inputs := range []int{partSize, partSize + 1} {
		tx := &Tx{Inputs: make([]Input, inputs)}
		require.NoError(t, tx.Sign(p, alice.private))
		for _, bad := range []int{0, inputs - 2, inputs - 1} {
			owners := slices.Repeat([]Coin{{Owner: alice.key}}, inputs)
			owners[bad].Owner = bob.key
			require.ErrorContains(t, checkSignatures(p, tx, tx.ID(), owners, nil),
				fmt.Sprintf("input %d of", bad))
		}
	}
}

// A known verdict stands, and the first bad transaction is reported, whether it is known or not.
func TestKnownVerdictsAreNotVerifiedAgain(t *testing.T) {
	const unknown = -2
	for _, c := range []struct {
		verdicts [2]int
		want     string
	}{
		{[2]int{allGood, allGood}, ""}, {[2]int{allGood, unknown}, "input 0 of 02"},
		{[2]int{unknown, 1}, "input 0 of 01"}, {[2]int{1, unknown}, "input 1 of 01"},
	} {
		s := Signatures{params: smallNet(), cache: NewSigCache(2)}
		for i, verdict := range c.verdicts {
			id := consensus.Hash{31: byte(i + 1)}
			if verdict != unknown {
				s.cache.add(id, verdict)
			}
			s.add(&Tx{Inputs: make([]Input, 2)}, id, make([]Coin, 2)) // with bad signatures
		}
		if err := s.verify(); c.want == "" {
			require.NoError(t, err)
		} else {
			require.ErrorContains(t, err, c.want)
		}
	}
}

func TestSigCacheKeepsTheNewest(t *testing.T) {
	c := NewSigCache(3)
	for newest := range 10 {
		c.add(consensus.Hash{byte(newest)}, newest)
		c.add(consensus.Hash{byte(newest)}, allGood)
		for i := range 10 {
			bad, known := c.verdict(consensus.Hash{byte(i)})
			require.Equal(t, newest-3 < i && i <= newest, known)
			if known {
				require.Equal(t, i, bad, "a verdict has changed")
			}
		}
	}
}

// Goroutines that have waited a millisecond for a mutex get it whenever it is unlocked. So they
// would all interrupt an addition that is not atomic. The result must not depend on their order.
func TestSigCacheUnderContention(t *testing.T) {
	const size = 3
	for before := range size + 1 {
		c := NewSigCache(size)
		for i := range before {
			c.add(consensus.Hash{1, byte(i)}, allGood)
		}
		var adding sync.WaitGroup
		for _, goroutines := range []int{8, 0} {
			c.mu.Lock()
			for i := range goroutines {
				adding.Go(func() { c.add(consensus.Hash{2, byte(i / 2)}, allGood) })
			}
			time.Sleep(3 * time.Millisecond)
			c.mu.Unlock()
		}
		adding.Wait()
		require.Len(t, c.ring, size)
		require.ElementsMatch(t, c.ring, slices.Collect(maps.Keys(c.verdicts)))
	}
}

// Only signatures whose keys are known are verified in advance: no false verdict is cached.
func TestWhichSignaturesAreVerifiedInAdvance(t *testing.T) {
	w, p := poolWorld(t, 2, PoolConfig{})
	first := w.fee(0, bob, w.ripe(1))
	second := w.then(first, bob, 0, carol)
	beyond := w.fee(0, bob, w.ripe(2), OutPoint{first.ID(), 1})
	b := w.build(w.chain.Tip(), 0, first, beyond, second)
	s := w.chain.Signatures(Checked(w.p, b))
	require.Equal(t, 2, s.Len())
	require.Len(t, s.txs, 2)
	require.NoError(t, s.verify())
	require.Zero(t, w.chain.Signatures(Checked(w.p, &Block{b.Header, b.Txs[:2]})).Len())

	waiting := w.fee(0, bob, w.ripe(1), w.ripe(2))
	s, err := p.Signatures(waiting)
	require.NoError(t, err)
	require.Equal(t, 2, s.Len())
	s.Verify()
	bad, known := w.chain.cfg.Sigs.verdict(waiting.ID())
	require.True(t, known)
	require.Equal(t, allGood, bad)
}

// A block that has been connected before is not verified again.
func TestReconnectedBlockNeedsNoSignatures(t *testing.T) {
	w := newWorld(t)
	base := w.grow(w.chain.Tip(), 3)
	tx := w.fee(0, bob, w.ripe(1))
	first := w.add(w.build(base, 0, tx))
	w.grow(base, 2)
	w.chain.cfg.Sigs = NewSigCache(1)
	require.Same(t, w.grow(first, 2), w.chain.Tip())
	require.Empty(t, w.chain.cfg.Sigs.verdicts)
}

// The header is checked first. Only a missing parent gives way to a fault of the body.
func TestFaultOfAHeaderComesFirst(t *testing.T) {
	w := newWorld(t)
	b := w.build(w.chain.Tip(), 0)
	_, err := w.chain.AddBlock(&Block{Header: b.Header}, 0)
	require.ErrorIs(t, err, consensus.ErrTimeTooNew)
	_, err = w.chain.AddHeader(&b.Header, 0)
	require.ErrorIs(t, err, consensus.ErrTimeTooNew)
}
