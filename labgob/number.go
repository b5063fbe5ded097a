package labgob

import (
	"math"
	"math/bits"
	"slices"
)

// Gob encodes an unsigned integer below 128 as one byte, and any other as a byte that holds
// the negated byte count, followed by the big-endian bytes without leading zeros. A signed
// integer is shifted left by one; if it is negative, its bits are complemented and the
// lowest bit is set. A float is the unsigned integer made of its bytes in reverse, because
// its low bytes are often zero.

func appendUint(b []byte, x uint64) []byte {
	if x < 0x80 {
		return append(b, byte(x))
	}
	n := (bits.Len64(x) + 7) / 8
	b = append(b, byte(-n))
	for n--; n >= 0; n-- {
		b = append(b, byte(x>>(8*n)))
	}
	return b
}

// appendUint8s is appendUint for each element of a byte array: a byte from 0x80 on follows 0xff.
// It does without branches, since a processor can't predict the bytes of a hash.
func appendUint8s(b, elements []byte) []byte {
	b = slices.Grow(b, 2*len(elements))
	to, n := b[len(b):len(b)+2*len(elements)], 0
	for _, x := range elements {
		to[n] = 0xff
		n += int(x >> 7)
		to[n] = x
		n++
	}
	return b[:len(b)+n]
}

func appendInt(b []byte, i int64) []byte {
	x := uint64(i) << 1
	if i < 0 {
		x = ^x
	}
	return appendUint(b, x)
}

func appendFloat(b []byte, f float64) []byte {
	return appendUint(b, bits.ReverseBytes64(math.Float64bits(f)))
}

// readUint decodes an unsigned integer at the start of b and returns the number of bytes it
// takes: 0 if b is too short, -1 if the integer is malformed.
func readUint(b []byte) (x uint64, n int) {
	if len(b) == 0 {
		return 0, 0
	}
	if b[0] < 0x80 {
		return uint64(b[0]), 1
	}
	n = -int(int8(b[0]))
	if n > 8 {
		return 0, -1
	}
	if len(b) <= n {
		return 0, 0
	}
	for _, c := range b[1 : n+1] {
		x = x<<8 | uint64(c)
	}
	return x, n + 1
}

// toInt returns the signed integer encoded as x.
func toInt(x uint64) int64 {
	i := int64(x >> 1)
	if x&1 != 0 {
		i = ^i
	}
	return i
}

// toFloat returns the float encoded as x.
func toFloat(x uint64) float64 {
	return math.Float64frombits(bits.ReverseBytes64(x))
}
