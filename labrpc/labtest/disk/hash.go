package disk

import "encoding/binary"

// The parameters of the 64-bit FNV hash.
const (
	initialHash = 14695981039346656037
	hashPrime   = 1099511628211
)

// updateHash mixes data into hash and returns the new hash. To begin a hash, pass initialHash. The
// result is the same in every process.
//
// The function is a variant of FNV-1a that consumes eight bytes at a time. Many servers rewrite
// their whole state on every change, and hashing that state one byte at a time would take about 5%
// of a simulation's running time.
func updateHash(hash uint64, data []byte) uint64 {
	for ; len(data) >= 8; data = data[8:] {
		hash = (hash ^ binary.LittleEndian.Uint64(data)) * hashPrime
		hash ^= hash >> 32 // Multiplication alone never mixes the high bits into the low bits.
	}
	for _, b := range data {
		hash = (hash ^ uint64(b)) * hashPrime
	}
	return hash
}
