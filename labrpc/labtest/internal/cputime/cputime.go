// Package cputime measures time limits in CPU time, so that they do not depend on the machine's
// load.
package cputime

import "time"

const (
	// minCPUShare is a fraction of one processor. If this process gets less than that, the machine
	// counts as busy.
	minCPUShare = 0.8
	// maxStretch is the largest factor by which Allow extends a timeout.
	maxStretch = 20
)

// Allow runs a computation with a limit on its CPU time, although the computation supports only a
// real-time timeout. budget is the approximate CPU time to allow. It calls try with budget as the
// timeout. If try does not finish and the machine was busy, Allow calls try once more, with a
// timeout that is extended to compensate for the load.
func Allow(budget time.Duration, try func(timeout time.Duration) (finished bool)) {
	start := Used()
	finished := try(budget)
	if finished || budget <= 0 {
		return
	}
	cpuShare := float64(Used()-start) / float64(budget)
	if cpuShare < minCPUShare {
		stretch := min(1/cpuShare, maxStretch)
		try(time.Duration(float64(budget) * stretch))
	}
}
