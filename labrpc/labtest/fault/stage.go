package fault

import (
	"time"

	"6.824/labrpc"
	"6.824/labrpc/labtest/disk"
)

// A Stage is the system that faults act on: a simulated world, or a fake in a test. None of its
// methods blocks. Changes to machines take effect in the order of the calls, as separate events.
type Stage interface {
	// Now returns the virtual time.
	Now() time.Duration
	// Nodes returns the names of the machines, always in the same order.
	Nodes() []string
	// Knows reports whether name, which may end in *, matches a machine or client on the network.
	Knows(name string) bool

	// Up reports whether a machine is running.
	Up(node string) bool
	// Crash crashes a machine. It does nothing if the machine is down.
	Crash(node string, mode disk.CrashMode)
	// Restart starts a machine. It does nothing if the machine is up.
	Restart(node string)
	// Pause suspends a machine. It does nothing if the machine is down.
	Pause(node string)
	// Resume lets a paused machine continue.
	Resume(node string)
	// SetPace makes a machine's clock advance by pace seconds per second.
	SetPace(node string, pace float64)
	// Disk returns a machine's disk.
	Disk(node string) *disk.Disk
	// SetTwin starts or crashes a second machine with the identity of node. It is idempotent.
	SetTwin(node string, up bool)

	// SetLayers puts the faults of links into effect, until the next call.
	SetLayers([]*labrpc.Layer)
	// SetCourse sets the two network-wide modes of the MIT course's tests: unreliable drops and
	// delays messages, and longReordering delays most replies for a long time.
	SetCourse(unreliable, longReordering bool)

	// Began records the beginning of a fault.
	Began(Fault)
	// Ended records the end of a fault.
	Ended(Fault)
	// Hit records that a fault has affected a machine or a write of it, or a message if node is
	// "".
	Hit(f *Fault, node string)
	// Prolong records a late effect of a fault on a machine that was down when it began: the fault
	// keeps the machine down, or meets it at its restart.
	Prolong(f *Fault)
	// Count increments a counter of the run.
	Count(counter string)
	// Complain reports an error in a fault, such as the name of an unknown machine.
	Complain(format string, args ...any)
}

// An OperatedStage is a [Stage] that can also simulate an operator's mistakes, such as starting a
// machine with the wrong disk.
type OperatedStage interface {
	Stage
	// Permits reports whether f may give a machine a wrong disk or a wrong list of peers now.
	Permits(f Fault, node string) bool
	// Reboot stops a machine, calls change, and starts the machine again if it was up. change
	// returns a description of what it has done to the disk, or "" if the disk is unchanged.
	Reboot(node string, change func() string)
	// SetPeers sets the list of peers for a machine's future starts. Nil restores the right list.
	SetPeers(node string, peers []string)
	// SetRoutes sets which machine a sender reaches at each address, until the next call.
	SetRoutes(func(from, address string) (reached string))
}
