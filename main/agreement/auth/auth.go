// Package auth, for study, lets participants prove who has said what, which protocols need once
// somebody may lie: with signatures, which convince third parties, and with MACs, which convince
// only the receiver and cost a hundredth (Castro, Liskov 1999, §5). This package is not a stable
// API.
package auth

import (
	"crypto/ecdsa"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/binary"
	"reflect"
	"sync"

	"6.824/labgob"
	"6.824/main/agreement/step"
)

// Keys are what one participant knows: its own private key, the public keys of all, and a secret
// that it shares with each of the others.
type Keys struct {
	Tally *Tally // counts its signatures

	id      step.ID
	private *ecdsa.PrivateKey
	public  []*ecdsa.PublicKey
	shared  [][]byte
	memo    *memo // of all participants
}

// NewKeys returns the keys of n participants. Equal seeds make equal keys, so they are good for
// simulations only.
func NewKeys(n int, seed uint64) []*Keys {
	all := make([]*Keys, n)
	public := make([]*ecdsa.PublicKey, n)
	memo := &memo{}
	for i := range all {
		private := newKey(secret(seed, i, i))
		public[i] = &private.PublicKey
		all[i] = &Keys{Tally: &Tally{}, id: step.ID(i), private: private, public: public,
			memo: memo}
		for j := range n {
			pair := secret(seed, min(i, j), max(i, j)+n)
			all[i].shared = append(all[i].shared, pair[:secretSize])
		}
	}
	return all
}

func secret(seed uint64, a, b int) []byte {
	text := binary.LittleEndian.AppendUint64(nil, seed)
	text = binary.LittleEndian.AppendUint64(text, uint64(a))
	sum := sha256.Sum256(binary.LittleEndian.AppendUint64(text, uint64(b)))
	return sum[:]
}

// ID returns the participant that the private key belongs to.
func (k *Keys) ID() step.ID { return k.id }

// Fingerprint tells the keys of one cluster from those of another.
func (k *Keys) Fingerprint() Digest {
	first, _ := k.public[0].Bytes() // NewKeys makes valid keys
	return sha256.Sum256(first)
}

// Sign returns the participant's signature of a digest.
func (k *Keys) Sign(d Digest) []byte {
	k.Tally.Signed.Add(1)
	signature, known := k.memo.recall(statement{k.id, d})
	if !known {
		signature = string(sign(k.private, d))
		k.memo.add(statement{k.id, d}, signature)
	}
	return []byte(signature)
}

// Verify reports whether a signature of a digest is from's.
func (k *Keys) Verify(from step.ID, d Digest, signature []byte) bool {
	if from < 0 || int(from) >= len(k.public) {
		return false
	}
	k.Tally.Verified.Add(1)
	if known, ok := k.memo.recall(statement{from, d}); ok && known == string(signature) {
		return true
	}
	return verify(k.public[from], d, signature)
}

// MAC returns a message authentication code of a digest, which convinces only the participant to.
func (k *Keys) MAC(to step.ID, d Digest) []byte {
	if to < 0 || int(to) >= len(k.shared) {
		return nil
	}
	return k.code(nil, k.id, to, d)
}

// CheckMAC reports whether a code of a digest is from's, for this participant.
func (k *Keys) CheckMAC(from step.ID, d Digest, mac []byte) bool {
	if from < 0 || int(from) >= len(k.shared) {
		return false
	}
	var buf [macSize]byte
	return hmac.Equal(mac, k.code(buf[:0], from, k.id, d))
}

const (
	macSize    = 16
	secretSize = 16
)

// code appends a code to dst: a part of the hash of the digest and the secret that its two ends
// share (Castro, Liskov 1999, §5.2). It covers the sender: otherwise the receiver's own messages
// could be sent back to it.
func (k *Keys) code(dst []byte, from, to step.ID, d Digest) []byte {
	other := from
	if from == k.id {
		other = to
	}
	// That is short enough for a single block of the hash.
	covered := make([]byte, 0, len(d)+2+secretSize)
	covered = append(append(covered, d[:]...), byte(from), byte(from>>8))
	sum := sha256.Sum256(append(covered, k.shared[other]...))
	return append(dst, sum[:macSize]...)
}

// A Digest stands for a value: nobody can find two values with the same one.
type Digest [sha256.Size]byte

// DigestOf returns the digest of a value that labgob can encode, or of what it points to. It
// covers the type's name: a vote of one kind can't be passed off as another.
func DigestOf(v any) Digest {
	t := reflect.TypeOf(v)
	codec, err := labgob.CodecFor(t)
	if err != nil {
		panic(err) // a message type that can't be sent is a programming error
	}
	if t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	b := buffers.Get().(*[]byte)
	defer buffers.Put(b)
	*b, err = codec.Append(append(append((*b)[:0], t.String()...), 0), v)
	if err != nil {
		panic(err)
	}
	return sha256.Sum256(*b)
}

// buffers are reused, since there is a digest for each message.
var buffers = sync.Pool{New: func() any { return new([]byte) }}
