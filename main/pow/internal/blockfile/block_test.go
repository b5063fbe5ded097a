package blockfile

import (
	"bytes"
	"encoding/hex"
	"os"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/pow/consensus"
	"6.824/pow/ledger"
)

func unhex(t testing.TB, s string) []byte {
	b, err := hex.DecodeString(s)
	require.NoError(t, err)
	return b
}

// TestRealBlock decodes block 924,634 of testnet3, which has a witness commitment. It is from the
// test data of rust-bitcoin; its proof of work shows that it is genuine.
func TestRealBlock(t *testing.T) {
	raw, err := os.ReadFile("testdata/testnet3-924634.bin")
	require.NoError(t, err)
	b, err := Decode(raw)
	require.NoError(t, err)
	require.Equal(t, "000000000000045e0b1660b6445b5e5c5ab63c9a4f956be7e1e69be04fa4497b",
		b.Hash.String())
	p := consensus.TestNet3()
	require.NoError(t, p.CheckWork(&b.Header, b.Hash))
	require.Equal(t, 924_634, b.ClaimedHeight(p))
	require.NoError(t, b.Check(p, 924_634))
	require.ErrorIs(t, b.Check(p, 924_635), ledger.ErrCoinbaseHeight)
	p.SegwitHeight = 1e6
	require.ErrorIs(t, b.Check(p, 924_634), ErrWitness)
}

// TestGenesisBlocks checks the genesis blocks of all networks, from their BIPs and from Bitcoin
// Core.
func TestGenesisBlocks(t *testing.T) {
	const testnet4 = "01" +
		"01000000010000000000000000000000000000000000000000000000000000000000000000ffffffff5504ffff001d01044c4c30332f4d61792f323032342030303030303030303030303030303030303030303165626435386332343439373062336161396437383362623030313031316662653865613865393865303065ffffffff0100f2052a010000002321000000000000000000000000000000000000000000000000000000000000000000ac00000000"
	for _, p := range []*consensus.Params{
		consensus.MainNet(), consensus.TestNet3(), consensus.TestNet4(),
		consensus.SigNet(), consensus.BitcoinRegTest(),
	} {
		body := genesisBody
		if p.Name == "testnet4" {
			body = testnet4
		}
		b, err := Decode(append(p.Genesis.Append(nil), unhex(t, body)...))
		require.NoError(t, err, p.Name)
		require.Equal(t, 1, b.Txs)
		require.NoError(t, b.Check(p, 0), p.Name)
		require.Equal(t, -1, b.ClaimedHeight(p))
	}
}

// TestBadBodies breaks one rule at a time.
func TestBadBodies(t *testing.T) {
	p := consensus.BitcoinRegTest()
	verify := func(raw []byte) error {
		b, err := Decode(raw)
		if err != nil {
			return err
		}
		return b.Check(p, 300)
	}
	block := func(change func(*draft)) []byte {
		d := newDraft(300)
		change(d)
		return d.on(t, p, consensus.Hash{1}, 1)
	}
	bare := func(d *draft) { d.witness = false }
	zero := func(d *draft) { d.commitment = make([]byte, 32) }
	script := func(b ...byte) func(*draft) { return func(d *draft) { d.script = b } }
	good := block(script(2, 44, 1)) // 300 is 0x012c
	require.NoError(t, verify(good))
	require.NoError(t, verify(block(bare)))
	require.NoError(t, verify(block(func(d *draft) { d.nonce = bytes.Repeat([]byte("any "), 8) })))

	for name, v := range map[string]struct {
		rule  *consensus.Rule
		block []byte
	}{
		"cut":             {ledger.ErrDecode, good[:len(good)-1]},
		"longer":          {ledger.ErrDecode, append(good[:len(good):len(good)], 0)},
		"no body":         {ledger.ErrDecode, good[:80]},
		"no txs":          {ledger.ErrBlockSize, append(good[:80:80], 0)},
		"changed witness": {ErrWitnessRoot, spoil(good, len(good)-20)},
		"changed output":  {ledger.ErrMerkleRoot, spoil(block(bare), 400)},
		"other height":    {ledger.ErrCoinbaseHeight, block(script(2, 45, 1, 9))},
		"short script":    {ledger.ErrCoinbaseHeight, block(script(2, 44))},
		"longer number":   {ledger.ErrCoinbaseHeight, block(script(3, 44, 1, 0, 9))},
		"no commitment":   {ErrWitness, block(func(d *draft) { d.commitment = []byte{} })},
		"wrong one":       {ErrWitnessRoot, block(zero)},
		"short nonce":     {ErrWitnessNonce, block(func(d *draft) { d.nonce = make([]byte, 31) })},
		"nonce missing":   {ErrWitnessNonce, block(func(d *draft) { bare(d); zero(d) })},
	} {
		require.ErrorIs(t, verify(v.block), v.rule, name)
	}

	// Only the first transaction is a coinbase.
	two := func(a, b []byte) []byte { return slices.Concat(make([]byte, 80), []byte{2}, a, b) }
	coinbase := encodeTx(nullOutPoint, []byte{1, 2}, [][]byte{{0x51}}, nil, true)
	other := encodeTx(make([]byte, 36), []byte{1, 2}, [][]byte{{0x51}}, nil, true)
	require.ErrorIs(t, verify(two(coinbase, coinbase)), ledger.ErrCoinbaseMultiple)
	require.ErrorIs(t, verify(two(other, coinbase)), ledger.ErrCoinbaseMissing)

	// Repeating the end of the list gives the same root (CVE-2012-2459).
	doubled := consensus.Header{}
	a, b := consensus.DoubleSHA256(coinbase), consensus.DoubleSHA256(other)
	doubled.MerkleRoot, _ = consensus.MerkleRoot([]consensus.Hash{a, b, b})
	list := append(doubled.Append(nil), 4)
	for _, tx := range [][]byte{coinbase, other, other, other} {
		list = append(list, tx...)
	}
	require.ErrorIs(t, verify(list), ledger.ErrMutated)
}

func spoil(b []byte, at int) []byte {
	b = append([]byte{}, b...)
	b[at]++
	return b
}

// TestPushHeight uses the results of CScript() << height in Bitcoin Core.
func TestPushHeight(t *testing.T) {
	for height, want := range map[int]string{
		0: "00", 1: "51", 16: "60", 17: "0111", 127: "017f", 128: "028000", 255: "02ff00",
		256: "020001", 32767: "02ff7f", 32768: "03008000", 227_931: "035b7a03",
		8_388_608: "0400008000",
	} {
		require.Equal(t, want, hex.EncodeToString(pushHeight(height)), "%d", height)
	}
}

// FuzzDecode checks that no input causes a panic, or an allocation out of proportion to it.
func FuzzDecode(f *testing.F) {
	f.Add(newDraft(300).on(f, consensus.BitcoinRegTest(), consensus.Hash{}, 1))
	f.Add(append(make([]byte, 80), 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff))
	f.Fuzz(func(t *testing.T, b []byte) {
		if block, err := Decode(b); err == nil {
			block.Check(consensus.BitcoinRegTest(), 300)
		}
	})
}
