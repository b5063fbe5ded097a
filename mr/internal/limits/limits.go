// Package limits lets simulations lower a limit that users can't set, so that small jobs reach it.
package limits

import "6.824/mr/store"

// Store is a store of which package shuffle merges at most FanIn files at a time.
type Store struct {
	store.Store
	FanIn int // at least 2
}
