// Package cover, for adapters, notes which blocks of a user's code run. It is called by the code
// that the lab command instruments, and is exported only for that.
//
// Go's own coverage can't tell the seeds of a process apart.
package cover

import (
	"math/bits"
	"runtime"
	"sync/atomic"
)

// Capacity is the number of blocks that can be told apart.
const Capacity = 1 << 14

var (
	enabled atomic.Bool
	marks   [Capacity / 64]atomic.Uint64 // a bit for each block
)

// Enable declares that the binary has calls of [Mark].
func Enable() { enabled.Store(true) }

// Mark notes that the block with a number runs. Code that is built with -race must not call it:
// the race detector takes it for synchronization, and would miss data races.
func Mark(block uint) {
	word := &marks[block%Capacity/64]
	bit := uint64(1) << (block % 64)
	if word.Load()&bit == 0 {
		word.Or(bit)
	}
}

// Take returns the blocks that have run since the last call, in order. It returns nil if it can't
// tell which seed has run them: the binary has no marks, or may run several seeds at a time.
func Take() []int {
	if !enabled.Load() || runtime.GOMAXPROCS(0) > 1 {
		return nil
	}
	blocks := []int{}
	for i := range marks {
		for word := marks[i].Swap(0); word != 0; word &= word - 1 {
			blocks = append(blocks, 64*i+bits.TrailingZeros64(word))
		}
	}
	return blocks
}
