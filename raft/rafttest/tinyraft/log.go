package tinyraft

import (
	"bytes"

	"6.824/labgob"
)

// Entry is an entry of the log.
type Entry struct {
	Term    int
	Command any
}

// A log holds the entries after the snapshot.
type log struct {
	base    int     // the snapshot's last index
	entries []Entry // the first stands for the entry at base and has only its term
}

func (l *log) last() int          { return l.base + len(l.entries) - 1 }
func (l *log) term(index int) int { return l.entries[index-l.base].Term }
func (l *log) has(index int) bool { return index >= l.base && index <= l.last() }

// from returns a copy of the entries from index on, which the caller may use without the lock.
func (l *log) from(index int) []Entry { return append([]Entry(nil), l.entries[index-l.base:]...) }

// truncate deletes the entries from index on.
func (l *log) truncate(index int) { l.entries = l.entries[:index-l.base] }

// startOf returns the first index of the run of entries of one term that ends at index at.
func (l *log) startOf(term, at int) int {
	for at > l.base+1 && l.term(at-1) == term {
		at--
	}
	return at
}

// compact drops the entries up to index, for a snapshot whose last entry has the given term. It
// keeps the entries after index if the log has that last entry (Figure 13, steps 6 and 7).
func (l *log) compact(index, term int) {
	kept := []Entry{{Term: term}}
	if l.has(index) && l.term(index) == term {
		kept = append(kept, l.entries[index-l.base+1:]...)
	}
	l.base, l.entries = index, kept
}

// state encodes what must survive a crash.
func (rf *Raft) state() []byte {
	var b bytes.Buffer
	e := labgob.NewEncoder(&b)
	for _, v := range []any{rf.currentTerm, rf.votedFor, rf.log.base, rf.log.entries} {
		if err := e.Encode(v); err != nil {
			panic(err)
		}
	}
	return b.Bytes()
}

func (rf *Raft) persist() { rf.persister.SaveRaftState(rf.state()) }

func (rf *Raft) persistWithSnapshot() {
	rf.persister.SaveStateAndSnapshot(rf.state(), rf.snapshot)
}

// readPersist restores what persist has written.
func (rf *Raft) readPersist() {
	rf.log.entries = []Entry{{}}
	state := rf.persister.ReadRaftState()
	if len(state) == 0 {
		return
	}
	var term, votedFor, base int
	var entries []Entry
	d := labgob.NewDecoder(bytes.NewReader(state))
	for _, v := range []any{&term, &votedFor, &base, &entries} {
		if err := d.Decode(v); err != nil {
			panic(err)
		}
	}
	rf.currentTerm, rf.votedFor, rf.log = term, votedFor, log{base, entries}
	rf.snapshot = rf.persister.ReadSnapshot()
	rf.commitIndex, rf.lastApplied = base, base
}
