// Package rand replaces math/rand/v2 in the code that "lab run -code" tests. The global generator
// of math/rand/v2 cannot be seeded. This package draws from math/rand instead, which the simulator
// seeds for each run, so that failures are reproducible. This package is not a stable API.
package rand

import (
	randv1 "math/rand"
	"math/rand/v2"
)

// A seededSource is a [rand.Source] that draws from the global generator of math/rand.
type seededSource struct{}

func (seededSource) Uint64() uint64 { return randv1.Uint64() }

var global = rand.New(seededSource{})

// Replacements for the top-level functions of math/rand/v2.
var (
	ExpFloat64  = global.ExpFloat64
	Float32     = global.Float32
	Float64     = global.Float64
	Int         = global.Int
	Int32       = global.Int32
	Int32N      = global.Int32N
	Int64       = global.Int64
	Int64N      = global.Int64N
	IntN        = global.IntN
	NormFloat64 = global.NormFloat64
	Perm        = global.Perm
	Shuffle     = global.Shuffle
	Uint        = global.Uint
	Uint32      = global.Uint32
	Uint32N     = global.Uint32N
	Uint64      = global.Uint64
	Uint64N     = global.Uint64N
	UintN       = global.UintN
)

// N returns a pseudorandom number in [0, n), for any integer type. It panics if n is not positive.
func N[T interface {
	~int | ~int8 | ~int16 | ~int32 | ~int64 |
		~uint | ~uint8 | ~uint16 | ~uint32 | ~uint64 | ~uintptr
}](n T) T {
	if n <= 0 {
		panic("invalid argument to N")
	}
	return T(global.Uint64N(uint64(n)))
}

// Aliases for the types of explicitly seeded generators, which are already reproducible.
type (
	Rand    = rand.Rand
	Source  = rand.Source
	PCG     = rand.PCG
	ChaCha8 = rand.ChaCha8
	Zipf    = rand.Zipf
)

// The constructors of explicitly seeded generators.
var (
	New        = rand.New
	NewChaCha8 = rand.NewChaCha8
	NewPCG     = rand.NewPCG
	NewZipf    = rand.NewZipf
)
