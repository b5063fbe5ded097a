// Package rand, for adapters, has moved.
//
// Deprecated: Use 6.824/labrpc/labtest/standin/rand2.
package rand

import (
	moved "6.824/labrpc/labtest/standin/rand2"
)

type (
	Rand    = moved.Rand
	Source  = moved.Source
	PCG     = moved.PCG
	ChaCha8 = moved.ChaCha8
	Zipf    = moved.Zipf
)

var (
	Int         = moved.Int
	Int32       = moved.Int32
	Int64       = moved.Int64
	IntN        = moved.IntN
	Int32N      = moved.Int32N
	Int64N      = moved.Int64N
	Uint        = moved.Uint
	Uint32      = moved.Uint32
	Uint64      = moved.Uint64
	UintN       = moved.UintN
	Uint32N     = moved.Uint32N
	Uint64N     = moved.Uint64N
	Float32     = moved.Float32
	Float64     = moved.Float64
	NormFloat64 = moved.NormFloat64
	ExpFloat64  = moved.ExpFloat64
	Perm        = moved.Perm
	Shuffle     = moved.Shuffle
	New         = moved.New
	NewPCG      = moved.NewPCG
	NewChaCha8  = moved.NewChaCha8
	NewZipf     = moved.NewZipf
)

func N[T interface {
	~int | ~int8 | ~int16 | ~int32 | ~int64 |
		~uint | ~uint8 | ~uint16 | ~uint32 | ~uint64 | ~uintptr
}](n T) T {
	return moved.N(n)
}
