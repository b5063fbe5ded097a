// Package cputime measures limits in processor time, so that they don't depend on the machine's
// load.
package cputime

import "time"

// slowest is the largest factor by which Allow makes up for a busy machine.
const slowest = 20

// Allow gives about d of processor time to a computation that only knows timeouts in real time.
// try reports whether it has finished. If the process had too little of a processor for that, try
// is called once more, with a timeout that makes up for the load.
func Allow(d time.Duration, try func(timeout time.Duration) bool) {
	before := Used()
	if try(d) {
		return
	}
	if share := float64(Used()-before) / float64(d); d > 0 && share < 0.8 {
		try(time.Duration(float64(d) * min(1/share, slowest)))
	}
}
