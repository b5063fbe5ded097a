package labtest

import (
	"slices"
	"strings"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/disk"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
)

// losses finds the crashes that hit appends before their Sync. A node that has acknowledged such
// an append is a common cause of a wrong answer.
type losses struct {
	unsynced map[string]int // by machine
	crashes  []int          // the Seq of each such crash
	others   []int          // that of each other crash
}

// see takes an event. If that is such a crash, it returns the words for it.
func (l *losses) see(e sim.Event) (m contract.Message) {
	switch name := machineOf(e); e.Kind {
	case trace.KindAppend:
		l.unsynced[name]++
	case trace.KindSync:
		if e.Text == "" { // or it has failed
			delete(l.unsynced, name)
		}
	case trace.KindReplace: // of a file that may be the one with the appends
		delete(l.unsynced, name)
	case trace.KindCrash:
		kept := strings.HasPrefix(e.Text, string(disk.Keep)) ||
			e.IsExit()
		if n := l.unsynced[name]; n > 0 && !kept {
			l.crashes = append(l.crashes, e.Seq)
			m = contract.Say("crashes, and can lose what it has not synced (appends: %d)", n)
		} else {
			l.others = append(l.others, e.Seq)
		}
		delete(l.unsynced, name)
	}
	return m
}

// blame marks the line of the last such crash before a time, and reports whether there is one.
// If not, it marks the last other crash, in which a node has still lost its memory.
func (l *losses) blame(lines []trace.Told, before time.Duration) bool {
	lost := blameLast(lines, l.crashes, before)
	if !lost {
		blameLast(lines, l.others, before)
	}
	return lost
}

// blameLast marks the last line of these events before a time, and reports whether there is one.
func blameLast(lines []trace.Told, seqs []int, before time.Duration) bool {
	for i, line := range slices.Backward(lines) {
		if line.At <= before && slices.Contains(seqs, line.Seq) {
			lines[i].Blamed = true
			return true
		}
	}
	return false
}
