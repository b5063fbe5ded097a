// Package rand, for adapters, stands for math/rand/v2 in code of the course that lab run -code
// tests. Its functions draw from package math/rand, whose numbers follow from the run's seed;
// those of math/rand/v2 can't be seeded.
package rand

import (
	random "math/rand"
	"math/rand/v2"
)

type source struct{}

func (source) Uint64() uint64 { return random.Uint64() }

var global = rand.New(source{})

// The functions that draw from the source of the process.
var (
	Int, Int32, Int64             = global.Int, global.Int32, global.Int64
	IntN, Int32N, Int64N          = global.IntN, global.Int32N, global.Int64N
	Uint, Uint32, Uint64          = global.Uint, global.Uint32, global.Uint64
	UintN, Uint32N, Uint64N       = global.UintN, global.Uint32N, global.Uint64N
	Float32, Float64, NormFloat64 = global.Float32, global.Float64, global.NormFloat64
	ExpFloat64, Perm, Shuffle     = global.ExpFloat64, global.Perm, global.Shuffle
)

// N returns a number from 0 to n-1, of any type of integers. It panics if n is not positive.
func N[T interface {
	~int | ~int8 | ~int16 | ~int32 | ~int64 | ~uint | ~uint8 | ~uint16 | ~uint32 | ~uint64 | ~uintptr
}](n T) T {
	if n <= 0 {
		panic("invalid argument to N")
	}
	return T(global.Uint64N(uint64(n)))
}

// Types and functions for sources of the code's own.
type (
	Rand    = rand.Rand
	Source  = rand.Source
	PCG     = rand.PCG
	ChaCha8 = rand.ChaCha8
	Zipf    = rand.Zipf
)

var (
	New, NewPCG         = rand.New, rand.NewPCG
	NewChaCha8, NewZipf = rand.NewChaCha8, rand.NewZipf
)
