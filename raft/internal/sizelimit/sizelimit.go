// Package sizelimit applies raft.Config.MaxTransferBytes to commands.
package sizelimit

import (
	"errors"
	"fmt"
	"math"
)

// ErrTooLarge means that a command exceeds the limit. Package raft exports it.
var ErrTooLarge = errors.New("raft: too large")

// maxNameBytes is the most by which a stored command may exceed the limit: releases 7 to 9 did not
// count the names of its fields.
const maxNameBytes = 4 << 10

// WithNames returns the size of the largest command that a log may hold under a limit.
func WithNames(limit int) int { return min(limit, math.MaxInt-maxNameBytes) + maxNameBytes }

// Check returns an error that wraps [ErrTooLarge] if a command of size bytes exceeds the limit.
func Check(limit, size int) error {
	if size > limit {
		return fmt.Errorf("%w: its size of %d bytes exceeds MaxTransferBytes, %d", ErrTooLarge,
			size, limit)
	}
	return nil
}
