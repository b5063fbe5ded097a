package blockfile

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"

	"6.824/pow/consensus"
	"6.824/pow/ledger"
)

// Block contains what the rules of this package need to know about a block. It is small, and
// shares no memory with the bytes that it was decoded from.
type Block struct {
	Header consensus.Header
	Hash   consensus.Hash
	Txs    int
	Where  string // its position in the input, for messages

	script     [8]byte // the beginning of the coinbase's script
	scriptSize int
	witness    error // the rule that the witnesses break, if it applies at the block's height
	witnesses  bool  // at least one transaction has a witness
}

// Decode decodes a block that takes up all of b, and checks what does not depend on its place:
// that the header commits to the body, and that the first transaction, and no other, is a
// coinbase. The error is a [consensus.RuleError].
func Decode(b []byte) (*Block, error) {
	r := &reader{b: b}
	block := &Block{}
	if raw := r.take(consensus.HeaderSize); raw != nil {
		block.Header, _ = consensus.DecodeHeader(raw)
		block.Hash = block.Header.Hash()
	}
	count := r.count(60) // no transaction is smaller
	ids := make([]consensus.Hash, 0, count+1)
	full := make([]consensus.Hash, 1, count+1) // ids with witnesses; that of the coinbase is zero
	var coinbase tx
	for i := 0; i < count && !r.bad; i++ {
		t := r.tx()
		if i == 0 {
			coinbase = t
		}
		if r.bad {
			break
		}
		if t.coinbase != (i == 0) {
			return nil, block.broken(coinbaseRule(i), "transaction %d", i)
		}
		block.witnesses = block.witnesses || t.witness != nil
		ids = append(ids, t.id())
		if i > 0 {
			full = append(full, t.fullID(ids[i]))
		}
	}
	switch {
	case r.bad:
		return nil, block.broken(ledger.ErrDecode,
			"the block ends after %d of %d transactions", len(ids), count)
	case len(r.b) > 0:
		return nil, block.broken(ledger.ErrDecode, "%d bytes follow the transactions", len(r.b))
	case count == 0:
		return nil, block.broken(ledger.ErrBlockSize, "no transactions")
	}
	root, mutated := consensus.MerkleRoot(ids)
	if root != block.Header.MerkleRoot {
		return nil, block.broken(ledger.ErrMerkleRoot,
			"%v is the body's, %v the header's", root, block.Header.MerkleRoot)
	}
	if mutated {
		return nil, block.broken(ledger.ErrMutated,
			"the end of the list of transactions is repeated")
	}
	block.Txs = count
	block.scriptSize = copy(block.script[:], coinbase.script)
	block.witness = block.checkWitness(&coinbase, full)
	return block, nil
}

func coinbaseRule(i int) *consensus.Rule {
	if i == 0 {
		return ledger.ErrCoinbaseMissing
	}
	return ledger.ErrCoinbaseMultiple
}

func (b *Block) broken(r *consensus.Rule, format string, args ...any) *consensus.RuleError {
	e := consensus.Broken(r, format, args...)
	e.Block = b.Hash
	return e
}

// tx is an encoded transaction and its parts (BIP 144).
type tx struct {
	all        []byte
	body       []byte // inputs and outputs
	witness    []byte // nil: none
	coinbase   bool
	script     []byte // of the first input
	commitment []byte // to the witnesses, from the last output that has one
}

// id returns the hash without the witnesses.
func (t *tx) id() consensus.Hash {
	if t.witness == nil {
		return consensus.DoubleSHA256(t.all)
	}
	h := sha256.New()
	h.Write(t.all[:4])
	h.Write(t.body)
	h.Write(t.all[len(t.all)-4:])
	var once [sha256.Size]byte
	return sha256.Sum256(h.Sum(once[:0]))
}

// fullID returns the hash with the witnesses.
func (t *tx) fullID(id consensus.Hash) consensus.Hash {
	if t.witness == nil {
		return id
	}
	return consensus.DoubleSHA256(t.all)
}

// reader decodes values from the front of b. After the first error it is bad, and returns only
// zero values.
type reader struct {
	b   []byte
	bad bool
}

func (r *reader) take(n int) []byte {
	if r.bad || n > len(r.b) {
		r.bad = true
		return nil
	}
	taken := r.b[:n]
	r.b = r.b[n:]
	return taken
}

// count reads the number of items that follow (a CompactSize of one to nine bytes), of at least
// each bytes. More than the input can hold is an error, so that callers allocate memory in
// proportion to it.
func (r *reader) count(each int) int {
	first := r.take(1)
	if first == nil {
		return 0
	}
	n := uint64(first[0])
	if n >= 0xfd {
		var wide [8]byte
		copy(wide[:], r.take(2<<(n-0xfd)))
		n = binary.LittleEndian.Uint64(wide[:])
	}
	if n > uint64(len(r.b)/each) {
		r.bad = true
		return 0
	}
	return int(n)
}

func (r *reader) bytes() []byte { return r.take(r.count(1)) }

var commitmentHead = []byte{0x6a, 0x24, 0xaa, 0x21, 0xa9, 0xed}

func (r *reader) tx() (t tx) {
	from := r.b
	r.take(4)
	marked := len(r.b) > 1 && r.b[0] == 0 && r.b[1] == 1
	if marked {
		r.take(2)
	}
	body := r.b
	inputs := r.count(41)
	for i := 0; i < inputs && !r.bad; i++ {
		spent := r.take(36)
		script := r.bytes()
		r.take(4)
		if i == 0 {
			t.script = script
			t.coinbase = inputs == 1 && bytes.Equal(spent, nullOutPoint)
		}
	}
	for range r.count(9) {
		r.take(8)
		if s := r.bytes(); len(s) >= 38 && bytes.HasPrefix(s, commitmentHead) {
			t.commitment = s[6:38]
		}
	}
	t.body = body[:len(body)-len(r.b)]
	if marked {
		witness := r.b
		for range inputs {
			for range r.count(1) {
				r.bytes()
			}
		}
		t.witness = witness[:len(witness)-len(r.b)]
	}
	r.take(4)
	t.all = from[:len(from)-len(r.b)]
	return t
}

// nullOutPoint is the output that a coinbase spends: number 2³²−1 of transaction 0.
var nullOutPoint = append(make([]byte, 32), 0xff, 0xff, 0xff, 0xff)
