// Package rand replaces crypto/rand in the code that "lab run -code" tests. Clients written for
// the course draw their IDs from crypto/rand. This package draws from math/rand, which the
// simulator seeds for each run, so that failures are reproducible. Never use it for secrets. This
// package is not a stable API.
package rand

import (
	"crypto/rand"
	"encoding/base32"
	"io"
	"math/big"
	mathrand "math/rand"
)

// Reader is a source of pseudorandom bytes that are determined by the run's seed.
var Reader io.Reader = seededReader{}

// A seededReader reads from the global generator of math/rand. It never fails.
type seededReader struct{}

func (seededReader) Read(b []byte) (int, error) {
	for i := range b {
		b[i] = byte(mathrand.Int())
	}
	return len(b), nil
}

// Read fills b with bytes from [Reader].
func Read(b []byte) (int, error) { return Reader.Read(b) }

// Int returns a uniform random number in [0, max), using bytes from r.
func Int(r io.Reader, max *big.Int) (*big.Int, error) { return rand.Int(r, max) }

// Prime returns a random prime with the given number of bits. It calls [rand.Prime].
func Prime(r io.Reader, bits int) (*big.Int, error) { return rand.Prime(r, bits) }

// Text returns 26 random characters of the base32 alphabet, as [rand.Text] does.
func Text() string {
	const length = 26
	var data [20]byte // This encodes to 32 characters without padding.
	_, _ = seededReader{}.Read(data[:])
	return base32.StdEncoding.EncodeToString(data[:])[:length]
}
