package labtest

import (
	"slices"
	"strings"
	"time"

	"6.824/labrpc/labtest/disk"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
)

// A crashTracker finds the crashes that may have lost unsynced disk appends. Acknowledging an
// append before syncing it is a common cause of wrong answers.
type crashTracker struct {
	unsyncedAppends map[string]int // number of appends since the last Sync, by machine
	lossyCrashes    []int          // event numbers of the crashes that may have lost appends
	otherCrashes    []int          // event numbers of the crashes that lost only memory
}

// recordDiskEvent updates the number of unsynced appends on the machine of e.
func (c *crashTracker) recordDiskEvent(e sim.Event) {
	machine := machineOf(e)
	switch e.Kind {
	case trace.KindAppend:
		c.unsyncedAppends[machine]++
	case trace.KindSync:
		succeeded := e.Text == "" // The text of a sync event is its error.
		if succeeded {
			delete(c.unsyncedAppends, machine)
		}
	case trace.KindReplace:
		// Appends are not counted per file, so assume that they were to the replaced file.
		delete(c.unsyncedAppends, machine)
	}
}

// recordCrash records the crash e, and returns the number of appends that it may have lost.
func (c *crashTracker) recordCrash(e sim.Event) int {
	machine := machineOf(e)
	unsynced := c.unsyncedAppends[machine]
	delete(c.unsyncedAppends, machine)

	// The text of a crash event begins with the crash mode. Unsynced writes survive a crash in the
	// mode disk.Keep, and also survive if the process merely exits.
	keepsWrites := strings.HasPrefix(e.Text, string(disk.Keep)) || e.IsExit()
	if unsynced == 0 || keepsWrites {
		c.otherCrashes = append(c.otherCrashes, e.Seq)
		return 0
	}
	c.lossyCrashes = append(c.lossyCrashes, e.Seq)
	return unsynced
}

// markLastCrash highlights one crash among the lines of a failure report's timeline. Crashes later
// than cutoff are ignored. If any crash may have lost appends, markLastCrash highlights the last
// such crash and returns true. Otherwise it highlights the last crash of any kind, and returns
// false.
func (c *crashTracker) markLastCrash(lines []trace.Told, cutoff time.Duration) (lostAppends bool) {
	if markLast(lines, c.lossyCrashes, cutoff) {
		return true
	}
	markLast(lines, c.otherCrashes, cutoff)
	return false
}

// markLast highlights the last line that describes one of the given events and is no later than
// cutoff. It reports whether there is such a line.
func markLast(lines []trace.Told, eventNumbers []int, cutoff time.Duration) bool {
	for i, line := range slices.Backward(lines) {
		if line.At <= cutoff && slices.Contains(eventNumbers, line.Seq) {
			lines[i].Blamed = true // Reports highlight blamed lines.
			return true
		}
	}
	return false
}
