package raft

import "slices"

// A mark says how far a server's disk has got. A disk can't know that it was wiped or restored
// from a backup, so the servers pass each other's marks on, and store them. Neither number ever
// falls on a sound disk, so a mark stays true however late it arrives.
type mark struct {
	server int
	term   int
	index  int // of a committed entry on the disk; 0 until the final cluster ID is there, too
}

// marks has at most one mark for each server.
type marks []mark

func (ms marks) find(server int) int {
	return slices.IndexFunc(ms, func(m mark) bool { return m.server == server })
}

// of returns a server's mark, which is that of an empty disk if there is none.
func (ms marks) of(server int) mark {
	if i := ms.find(server); i >= 0 {
		return ms[i]
	}
	return mark{server: server}
}

// raise merges m into ms, and reports whether it was news.
func (ms *marks) raise(m mark) bool {
	old := ms.of(m.server)
	m.term, m.index = max(m.term, old.term), max(m.index, old.index)
	if m == old {
		return false
	}
	if i := ms.find(m.server); i >= 0 {
		(*ms)[i] = m
	} else {
		*ms = append(*ms, m)
	}
	return true
}

func (ms marks) append(b []byte) []byte {
	for _, m := range ms {
		b = appendInts(b, m.server, m.term, m.index)
	}
	return b
}

// marks reads marks up to the end.
func (in *reader) marks() marks {
	ms := make(marks, 0, len(in.b)/3)
	for len(in.b) > 0 && !in.bad {
		ms = append(ms, mark{in.int(), in.int(), in.int()})
	}
	return ms
}
