package runtime

import (
	"internal/abi"
	"internal/runtime/maps"
	"unsafe"
)

// This file makes the iteration order of maps reproducible within a seeded test run.

// labRange returns the random starting position for a range loop over a map of type typ. The
// position depends on the number of loops that the goroutine has started over maps of that type at
// the current virtual time. Iteration by reflection is not counted, so inspecting a server's state
// does not change the run.
func labRange(typ *abi.MapType) uint64 {
	gp := getg()
	r := labRunOf(gp)
	if r == nil {
		return rand()
	}
	mp := acquirem()
	if r.rangesAt != gp.bubble.now {
		r.rangesAt = gp.bubble.now
		r.ranges.reset()
	}
	loops := r.ranges.at(labMix(gp.lab.key, uint64(uintptr(unsafe.Pointer(typ)))))
	*loops++
	releasem(mp)
	return labMix(labSalt(), *loops)
}

// labAssigned returns the sequence number of this run's latest assignment to the map key with the
// given hash, or 0 if there was none. If now is true, it first records a new assignment.
//
//go:linkname labAssigned internal/runtime/maps.labAssigned
func labAssigned(hash uintptr, now bool) uint64 {
	r := labRunOf(getg())
	if r == nil {
		return 0
	}
	mp := acquirem()
	last := r.assigned.at(uint64(hash))
	if now {
		r.assignments++
		*last = r.assignments
	}
	releasem(mp)
	return *last
}

// labCopyMap overwrites the map that to points to with a clone of the map from.
func labCopyMap(to unsafe.Pointer, from any) {
	clone := mapclone(from)
	*(*maps.Map)(to) = *(*maps.Map)(efaceOf(&clone).data)
}

// A labTable is a hash table with linear probing that maps hashes to counters. It is used instead
// of a Go map, whose accesses the race detector would report.
type labTable struct {
	slots []labSlot // the length is a power of two; at most half are in use
	used  int
}

type labSlot struct{ hash, value uint64 }

// labFewSlots is the initial number of slots in a labTable.
const labFewSlots = 16

// at returns a pointer to the counter for hash. It inserts a zero counter if there is none.
func (t *labTable) at(hash uint64) *uint64 {
	if old := t.slots; 2*t.used >= len(old) {
		*t = labTable{slots: make([]labSlot, max(labFewSlots, 2*len(old)))}
		for _, s := range old {
			if s.hash != 0 {
				*t.at(s.hash) = s.value
			}
		}
	}
	hash |= 1 << 63 // 0 marks a free slot
	for i := hash; ; i++ {
		s := &t.slots[i&uint64(len(t.slots)-1)]
		if s.hash == 0 {
			s.hash = hash
			t.used++
		}
		if s.hash == hash {
			return &s.value
		}
	}
}

// reset empties the table, and frees its slots if the table has grown.
func (t *labTable) reset() {
	if t.used = 0; len(t.slots) > labFewSlots {
		t.slots = nil
	}
	clear(t.slots)
}
