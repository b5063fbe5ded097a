// Package mining, a part of pow, searches for the nonce with which a header's hash meets its
// target: the work in proof of work. This package is not a stable API.
//
// The double SHA-256 of 80 bytes takes three runs of SHA-256's compression function, over 64 bytes
// each: the first 64 bytes of the header; the last 16, padded; and the first hash, padded. The
// nonce is among the last 16, so the state after the first run, the midstate, is the same for all
// nonces and is computed once, as is the padding. That leaves two runs per nonce: with SHA
// instructions, one core tries about 10 million nonces per second, against 5.5 million otherwise.
package mining

import (
	"crypto/sha256"
	"encoding"
	"encoding/binary"
	"hash"

	"6.824/pow/consensus"
)

// Search searches the nonces of one header. Use [NewSearch]. A Search is for one goroutine;
// several goroutines can divide the nonces among them, each with its own Search.
type Search struct {
	header consensus.Header
	target consensus.Uint256

	digest   digest // nil: the layout of SHA-256's state is unknown, so there is no midstate
	midstate []byte // of the header's first 64 bytes
	tail     [64]byte
	second   [64]byte
	state    []byte // scratch
}

// digest contains the methods that the result of sha256.New is documented to have.
type digest interface {
	hash.Hash
	encoding.BinaryAppender
	encoding.BinaryUnmarshaler
}

// The position of the eight state words in a marshalled SHA-256, after four magic bytes. This is
// not documented, so NewSearch tests it.
const stateOffset, stateSize = 4, 32

// The offset of the nonce in the second block.
const nonceOffset = consensus.NonceOffset - sha256.BlockSize

// NewSearch prepares a search for a nonce with which the hash of h is not above target. It ignores
// the nonce of h.
func NewSearch(h consensus.Header, target consensus.Uint256) *Search {
	s := &Search{header: h, target: target}
	d, ok := sha256.New().(digest)
	if !ok {
		return s
	}
	b := h.Bytes()
	d.Write(b[:sha256.BlockSize])
	midstate, err := d.AppendBinary(nil)
	if err != nil || len(midstate) < stateOffset+stateSize {
		return s
	}
	s.digest, s.midstate = d, midstate
	copy(s.tail[:], b[sha256.BlockSize:])
	pad(&s.tail, consensus.HeaderSize-sha256.BlockSize, consensus.HeaderSize)
	pad(&s.second, sha256.Size, sha256.Size)
	if s.try(h.Nonce) != h.Hash() {
		s.digest = nil
	}
	return s
}

// pad completes the last block of a message, which contains the message's last n bytes, according
// to FIPS 180-4, section 5.1.1: a one, zeros, and the length of the message in bits.
func pad(block *[64]byte, n, length int) {
	block[n] = 0x80
	binary.BigEndian.PutUint64(block[56:], uint64(length)*8)
}

// Run tries up to n nonces, beginning with first, until one meets the target. tried is the number
// of nonces tried, that one included. Run also stops after the last of the 2³² nonces: then
// something else in the header has to change, its time or the coinbase.
func (s *Search) Run(first uint32, n uint64) (nonce uint32, tried uint64, found bool) {
	n = min(n, 1<<32-uint64(first))
	if s.digest == nil {
		return s.runNaive(first, n)
	}
	limit := s.target[3]
	for tried < n {
		nonce = first + uint32(tried)
		tried++
		hash := s.try(nonce)
		// The 64 highest bits nearly always decide.
		if binary.LittleEndian.Uint64(hash[24:]) <= limit && hash.Num().Cmp(s.target) <= 0 {
			return nonce, tried, true
		}
	}
	return 0, tried, false
}

// try returns the hash of the header with a nonce. After whole blocks, the digest has nothing
// buffered, and its marshalled form shows the state of the compression function. That is the hash,
// since the blocks included the padding.
func (s *Search) try(nonce uint32) consensus.Hash {
	binary.LittleEndian.PutUint32(s.tail[nonceOffset:], nonce)
	s.digest.UnmarshalBinary(s.midstate) // cannot fail on its own output
	s.digest.Write(s.tail[:])
	s.state, _ = s.digest.AppendBinary(s.state[:0])
	copy(s.second[:], s.state[stateOffset:stateOffset+stateSize])
	s.digest.Reset()
	s.digest.Write(s.second[:])
	s.state, _ = s.digest.AppendBinary(s.state[:0])
	return consensus.Hash(s.state[stateOffset : stateOffset+stateSize])
}

func (s *Search) runNaive(first uint32, n uint64) (nonce uint32, tried uint64, found bool) {
	h := s.header
	for tried < n {
		h.Nonce = first + uint32(tried)
		tried++
		if h.Hash().Num().Cmp(s.target) <= 0 {
			return h.Nonce, tried, true
		}
	}
	return 0, tried, false
}
