//go:build race

package cover

import "runtime"

// The race detector takes atomic operations for synchronization. It would then miss a data race
// between two goroutines that have both passed a mark.

func hideFromRace() { runtime.RaceDisable() }
func showToRace()   { runtime.RaceEnable() }
