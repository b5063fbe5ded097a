package runtime

import (
	"internal/abi"
	"internal/runtime/maps"
	"unsafe"
)

// labRange returns where a range loop over a map begins. Loops are counted per map type, and
// reflection is not counted, so that one who only looks at a server's state changes nothing.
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

// labAssigned returns the number of the last assignment to a map key in this run, 0 if there was
// none. With now, it first counts one.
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

func labCopyMap(to unsafe.Pointer, from any) {
	clone := mapclone(from)
	*(*maps.Map)(to) = *(*maps.Map)(efaceOf(&clone).data)
}

// A labTable maps hashes to numbers. A Go map would show its accesses to the race detector.
type labTable struct {
	slots []labSlot // a power of two, at most half of them used
	used  int
}

type labSlot struct{ hash, value uint64 }

const labFewSlots = 16

// at returns the number for a hash, which is 0 at first.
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

func (t *labTable) reset() {
	if t.used = 0; len(t.slots) > labFewSlots {
		t.slots = nil
	}
	clear(t.slots)
}
