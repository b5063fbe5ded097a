package fault

import (
	"math"
	"time"
)

// minority returns how many of n machines may be unavailable at once. It is at least 1, so that
// clusters of one or two machines get faults too, although they then lack a majority.
func minority(n int) int { return max(1, (n-1)/2) }

// disablesMachines reports whether f stops or pauses its machines, or gives them an unusable disk
// or configuration.
func (f *Fault) disablesMachines() bool {
	switch f.Kind {
	case KindCrash, KindRestart, KindPause, KindCrashAtWrite, KindFailWrites, KindHangDisk,
		KindWipe, KindOldDisk, KindRot, KindWrongDisk, KindWrongPeers:
		return true
	}
	return false
}

// withinMinority returns s in order of time, without the faults that would disable more than a
// [minority] of nodes at once.
func (s Schedule) withinMinority(nodes []string) Schedule {
	disabled := outages{}
	sorted := s.Sorted()
	kept := sorted[:0]
	for _, f := range sorted {
		if f.disablesMachines() {
			if disabled.countDisabledWith(f, nodes) > minority(len(nodes)) {
				continue
			}
			disabled.add(f, nodes)
		}
		kept = append(kept, f)
	}
	return kept
}

// outages maps a machine to the time until which it is disabled.
type outages map[string]time.Duration

// countDisabledWith returns how many of nodes would be disabled just after f begins.
func (o outages) countDisabledWith(f Fault, nodes []string) int {
	count := 0
	for _, node := range nodes {
		if Among(f.Nodes, node) || o[node] > f.At {
			count++
		}
	}
	return count
}

// add extends the outage of each machine in nodes that f affects, until the end of f.
func (o outages) add(f Fault, nodes []string) {
	end := f.At + f.For
	if f.For == 0 && !f.Instant() {
		end = math.MaxInt64 // The fault lasts until the world is healed.
	}
	for _, node := range nodes {
		if Among(f.Nodes, node) {
			o[node] = max(o[node], end)
		}
	}
}
