// Package direct lets the simulator see the faults that a scenario sets directly on a network or a
// disk. Packages labrpc and disk set its functions, which therefore can't name their types.
package direct

// A Watcher is told of each change to a network's settings, by the goroutine that has made it.
type Watcher interface {
	// Partitioned gets the groups of a new partition, or nil if the partition has healed.
	Partitioned(groups [][]string)
	// ModesSet gets the state of the course's two modes, after one of them has changed.
	ModesSet(unreliable, longReordering bool)
	// LinkSet gets the labrpc.Conditions of a link, or the defaults if both names are "*".
	LinkSet(from, to string, conditions any)
	// EndSwitched says that an end of MakeEnd has been enabled or disabled.
	EndSwitched(from, to string, enabled bool)
	// Judged gets the labrpc.Verdict of a hook on a message, unless the verdict is zero.
	Judged(hook any, method string, verdict any)
	// Unhooked says that a hook has been removed.
	Unhooked(hook any)
}

// Watch gives a new *labrpc.Network its watcher.
var Watch func(network any, w Watcher)

// DiskFaults are the faults that are set on a disk.
type DiskFaults struct {
	Latency      any // a labrpc.Dist, or nil
	Rate         int
	Hangs        bool
	FailsWrites  bool
	CrashesSoon  bool
	Replacements int // the number of times that all its files have been replaced or removed
}

// FaultsOfDisk returns the faults of a *disk.Disk.
var FaultsOfDisk func(disk any) DiskFaults
