// Package cover records which basic blocks of a user's code are executed. The lab command numbers
// the blocks and inserts a call of [Mark] into each one. The package is exported only so that the
// instrumented code can import it. This package is not a stable API.
//
// Go's own coverage counts per process. A test process performs many simulated runs, one per
// random seed, and this package reports the coverage of each run separately.
package cover

import (
	"math/bits"
	"runtime"
	"sync/atomic"
)

// Capacity is the number of blocks that can be distinguished. Larger block numbers wrap around.
const Capacity = 1 << 14

const bitsPerWord = 64

var (
	enabled  atomic.Bool
	executed [Capacity / bitsPerWord]atomic.Uint64 // bit set, indexed by block number
)

// Enable declares that the binary is instrumented with calls of [Mark].
func Enable() { enabled.Store(true) }

// Mark records that the given block is being executed. Code that is built with -race must not call
// Mark: the race detector treats atomic operations as synchronization, and would miss data races.
func Mark(block uint) {
	word := &executed[block%Capacity/bitsPerWord]
	bit := uint64(1) << (block % bitsPerWord)
	if word.Load()&bit == 0 {
		word.Or(bit)
	}
}

// Take returns the numbers of the blocks executed since the previous call, in ascending order, and
// resets the record. It returns nil if the binary is not instrumented. It also returns nil if
// GOMAXPROCS is above 1, because the blocks of concurrent runs could then be mixed.
func Take() []int {
	if !enabled.Load() || runtime.GOMAXPROCS(0) > 1 {
		return nil
	}
	blocks := []int{}
	for i := range executed {
		word := executed[i].Swap(0)
		for word != 0 {
			blocks = append(blocks, i*bitsPerWord+bits.TrailingZeros64(word))
			word &= word - 1 // Clear the lowest set bit.
		}
	}
	return blocks
}
