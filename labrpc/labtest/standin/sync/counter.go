//go:build go1.28

package sync

import "sync"

// Counter is the standard type, which never blocks.
type Counter[T ~float64 | ~int64 | ~uint64] = sync.Counter[T]
