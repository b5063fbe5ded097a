// Package rand, for adapters, has moved.
//
// Deprecated: Use 6.824/labrpc/labtest/standin/rand.
package rand

import (
	"io"
	"math/big"

	moved "6.824/labrpc/labtest/standin/rand"
)

var (
	Reader = moved.Reader
)

func Int(from io.Reader, max *big.Int) (*big.Int, error) { return moved.Int(from, max) }

func Prime(from io.Reader, bits int) (*big.Int, error) { return moved.Prime(from, bits) }

func Read(b []byte) (int, error) { return Reader.Read(b) }
