// Package sizelimit applies raft.Config.MaxTransferBytes to commands. A command is stored with the
// names of its fields, but the limit is about its data, so the names don't count.
package sizelimit

import (
	"errors"
	"fmt"
	"math"
)

// ErrTooLarge means that a command exceeds the limit. Package raft exports it.
var ErrTooLarge = errors.New("raft: too large")

// maxNameBytes is the most that names may add to a command without counting.
const maxNameBytes = 4 << 10

// WithNames returns the size of the largest command that a limit allows, with its names.
func WithNames(limit int) int { return min(limit, math.MaxInt-maxNameBytes) + maxNameBytes }

// Check returns an error that wraps [ErrTooLarge] if a command of size bytes exceeds the limit. If
// the command has names, withoutNames returns the size of its encoding without them; otherwise it
// is nil.
func Check(limit, size int, withoutNames func() int) error {
	namesMatter := size > limit && size <= WithNames(limit)
	if namesMatter && withoutNames != nil {
		size = withoutNames()
	}
	if size > limit {
		return fmt.Errorf("%w: its size of %d bytes exceeds MaxTransferBytes, %d", ErrTooLarge,
			size, limit)
	}
	return nil
}
