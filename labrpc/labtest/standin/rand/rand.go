// Package rand, for adapters, replaces crypto/rand in code of the course that lab run -code tests:
// its clients draw their numbers there. Here they follow from the run's seed, as those of
// math/rand do, so that a failure comes back. Don't draw secrets from it.
package rand

import (
	"crypto/rand"
	"encoding/base32"
	"io"
	"math/big"
	random "math/rand"
)

// Reader is the source.
var Reader io.Reader = source{}

type source struct{}

func (source) Read(b []byte) (int, error) {
	for i := range b {
		b[i] = byte(random.Int())
	}
	return len(b), nil
}

// Read fills b.
func Read(b []byte) (int, error) { return Reader.Read(b) }

// Int returns a number from 0 to max-1.
func Int(from io.Reader, max *big.Int) (*big.Int, error) { return rand.Int(from, max) }

// Prime returns a prime number with the given number of bits.
func Prime(from io.Reader, bits int) (*big.Int, error) { return rand.Prime(from, bits) }

// Text returns 26 characters of the base32 alphabet, which is 130 bits.
func Text() string {
	var bits [20]byte
	_, _ = source{}.Read(bits[:]) // which can't fail
	return base32.StdEncoding.EncodeToString(bits[:])[:26]
}
