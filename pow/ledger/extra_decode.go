package ledger

import (
	"encoding/binary"
	"slices"

	"6.824/pow/consensus"
)

// This file decodes what peers send and what the disk holds. It accepts only canonical encodings.

// reader decodes values. After the first error it returns only zero values, so that callers need
// to check err only once, at the end.
type reader struct {
	b   []byte // what is left
	err error
}

func (r *reader) fail(format string, args ...any) {
	if r.err == nil {
		r.err = consensus.Broken(ErrDecode, format, args...)
		r.b = nil
	}
}

// take returns the next n bytes, which share the input's memory.
func (r *reader) take(n int, what string) []byte {
	if r.err == nil && n > len(r.b) {
		r.fail("%s needs %d bytes, %d are left", what, n, len(r.b))
	}
	if r.err != nil {
		return nil
	}
	b := r.b[:n]
	r.b = r.b[n:]
	return b
}

func (r *reader) uint32(what string) uint32 {
	if b := r.take(4, what); b != nil {
		return binary.LittleEndian.Uint32(b)
	}
	return 0
}

func (r *reader) uint64(what string) uint64 {
	if b := r.take(8, what); b != nil {
		return binary.LittleEndian.Uint64(b)
	}
	return 0
}

func (r *reader) hash(what string) (h consensus.Hash) {
	copy(h[:], r.take(len(h), what))
	return h
}

// count reads the number of items that follow, of at least size bytes each. It refuses more than
// the rest of the input can hold, so that callers allocate memory in proportion to the input.
func (r *reader) count(size int, what string) int {
	first := r.take(1, what)
	if first == nil {
		return 0
	}
	n, least := uint64(first[0]), uint64(0)
	switch first[0] {
	case 0xfd:
		if b := r.take(2, what); b != nil {
			n, least = uint64(binary.LittleEndian.Uint16(b)), 0xfd
		}
	case 0xfe:
		n, least = uint64(r.uint32(what)), 0x10000
	case 0xff:
		n, least = r.uint64(what), 0x1_0000_0000
	}
	switch {
	case r.err != nil:
		return 0
	case n < least:
		r.fail("%s: the count %d takes more bytes than it needs", what, n)
		return 0
	case n > uint64(len(r.b)/size):
		r.fail("%s: %d of at least %d bytes do not fit into the remaining %d", what, n, size,
			len(r.b))
		return 0
	}
	return int(n)
}

// end returns the first error, which may be that some input is left over.
func (r *reader) end(what string) error {
	if r.err == nil && len(r.b) > 0 {
		r.fail("%d bytes after the %s", len(r.b), what)
	}
	return r.err
}

// DecodeBlock decodes a block that takes up all of b. Only the canonical encoding is accepted;
// anything else is [ErrDecode]. It checks no rules: see [CheckBlock]. It allocates memory in
// proportion to b: check the length of untrusted input against Params.MaxBlockBytes first.
func DecodeBlock(b []byte) (*Block, error) {
	r := &reader{b: b}
	block := &Block{}
	if raw := r.take(consensus.HeaderSize, "header"); raw != nil {
		block.Header, r.err = consensus.DecodeHeader(raw)
	}
	if n := r.count(minTxSize, "transactions"); n > 0 {
		block.Txs = make([]*Tx, 0, min(n, 1024)) // n may be a lie
		for range n {
			if r.err != nil {
				break
			}
			block.Txs = append(block.Txs, r.tx())
		}
	}
	if err := r.end("block"); err != nil {
		return nil, err
	}
	return block, nil
}

// DecodeTx decodes a transaction that takes up all of b. Only the canonical encoding is accepted;
// anything else is [ErrDecode]. It checks no rules: see [CheckTx]. The result shares no memory
// with b.
func DecodeTx(b []byte) (*Tx, error) {
	r := &reader{b: b}
	t := r.tx()
	if err := r.end("transaction"); err != nil {
		return nil, err
	}
	return t, nil
}

func (r *reader) tx() *Tx {
	t := &Tx{}
	if n := r.count(inputSize, "inputs"); n > 0 {
		t.Inputs = make([]Input, n)
		for i := range t.Inputs {
			t.Inputs[i].Prev = r.outPoint()
			copy(t.Inputs[i].Signature[:], r.take(SignatureSize, "signature"))
		}
	} else {
		t.Height = r.uint32("coinbase height")
		t.Extra = slices.Clone(r.take(r.count(1, "coinbase extra bytes"), "coinbase extra bytes"))
		if len(t.Extra) == 0 {
			t.Extra = nil
		}
	}
	if n := r.count(outputSize, "outputs"); n > 0 {
		t.Outputs = make([]Output, n)
		for i := range t.Outputs {
			t.Outputs[i] = r.output()
		}
	}
	return t
}

func (r *reader) outPoint() OutPoint {
	return OutPoint{r.hash("output's transaction"), r.uint32("output's index")}
}

func (r *reader) output() (o Output) {
	o.Value = Amount(r.uint64("amount"))
	copy(o.Owner[:], r.take(KeySize, "owner"))
	return o
}
