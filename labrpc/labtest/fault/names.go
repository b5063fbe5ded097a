package fault

// This file names the values of [Fault.Kind], apart from [Stall] and [Stalls]. [KindDoc] says what
// each kind does.

// The kinds of faults of the network.
const (
	KindPartition      = "partition"
	KindCut            = "cut"
	KindIsolate        = "isolate"
	KindClients        = "clients"
	KindHold           = "hold"
	KindLink           = "link"
	KindUnreliable     = "unreliable"
	KindLongReordering = "long-reordering"
	KindQuorum         = "quorum"
)

// The kinds of faults of a machine.
const (
	KindCrash   = "crash"
	KindRestart = "restart"
	KindPause   = "pause"
	KindSkew    = "skew"
)

// The kinds of faults of a disk.
const (
	KindSlowDisk     = "slowdisk"
	KindHangDisk     = "hangdisk"
	KindFailWrites   = "failwrites"
	KindCrashAtWrite = "crashatwrite"
)

// The kinds of Byzantine faults.
const (
	KindLie  = "lie"
	KindTwin = "twin"
)

// The kinds of faults that stand for an operator's mistakes, or for damage to a disk at rest.
const (
	KindWipe       = "wipe"
	KindBackup     = "backup"
	KindOldDisk    = "olddisk"
	KindRot        = "rot"
	KindWrongDisk  = "wrongdisk"
	KindWrongPeers = "wrongpeers"
	KindMisroute   = "misroute"
)

// BegunCounter names the counter of the injected faults of a kind that have begun.
func BegunCounter(kind string) string { return "fault:" + kind }

// HitCounter names the counter of the messages, writes and processes that injected faults of a
// kind have really affected.
func HitCounter(kind string) string { return "hit:" + kind }

// OwnCounter names the counter of the crashes or pauses that a scenario has caused itself, through
// the methods of a machine.
func OwnCounter(kind string) string { return "own:" + kind }
