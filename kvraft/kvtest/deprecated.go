package kvtest

import (
	"6.824/labrpc/labtest"
	"6.824/raft/rsm"
)

// Deprecated: Use [labtest.Ability].
type Ability = labtest.Ability

// Deprecated: Use [labtest.Machines].
const Machines = labtest.Machines

// Deprecated: Use [labtest.Option].
type Option = labtest.Option

// Deprecated: Use [labtest.Seeds].
func Seeds(n int) Option { return labtest.Seeds(n) }

// Deprecated: Use [labtest.MayLeak].
func MayLeak() Option { return labtest.MayLeak() }

// Deprecated: Use [labtest.MayDiffer].
func MayDiffer() Option { return labtest.MayDiffer() }

// Deprecated: Use [labtest.Can].
func Can(abilities ...Ability) Option { return labtest.Can(abilities...) }

// Deprecated: Use [Peer.Simulated].
func (p Peer) Options() []func(*rsm.Config) { return []func(*rsm.Config){p.Simulated} }

// Deprecated: Use Start, which starts all servers if none is given.
func (c *Cluster) Restart(servers ...int) {
	for _, i := range servers {
		c.Start(i)
	}
}

// Deprecated: Use StateSizes.
func (c *Cluster) RaftState() int { return c.largestOfRunning(c.StateSizes()) }

// Deprecated: Use SnapshotSizes.
func (c *Cluster) SnapshotSize() int { return c.largestOfRunning(c.SnapshotSizes()) }

func (c *Cluster) largestOfRunning(sizes []int) (largest int) {
	for i, size := range sizes {
		if c.Machine(c.Servers[i]).Up() {
			largest = max(largest, size)
		}
	}
	return largest
}
