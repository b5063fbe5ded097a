package maps

import (
	"internal/abi"
	"unsafe"
)

// A map of more than one group is ordered by hashes, and the hash of a pointer differs from run to
// run. An iterator over such a map copies the keys and orders them by when they were assigned.

//go:linkname labAssigned
func labAssigned(hash uintptr, now bool) uint64

// LabFixHash sets the key of the portable hash function to constants.
func LabFixHash(key *[4]uintptr) {
	x := uint64(1)
	for i := range key {
		x *= 0x9e3779b97f4a7c15
		key[i] = uintptr(x)
	}
}

// LabBeginAt sets where an iterator begins, before the first call of Next.
func (it *Iter) LabBeginAt(x uint64) { it.entryOffset, it.dirOffset = x, x>>32 }

// labHasAddress reports whether the hash of a value may depend on an address.
func labHasAddress(t *abi.Type) bool {
	if !t.Pointers() {
		return false
	}
	switch t.Kind() {
	case abi.String:
		return false
	case abi.Array:
		return labHasAddress(t.Elem())
	case abi.Struct:
		for _, f := range t.StructType().Fields {
			if labHasAddress(f.Typ) {
				return true
			}
		}
		return false
	}
	return true
}

func labHash(typ *abi.MapType, key unsafe.Pointer) uintptr {
	return typ.Hasher(abi.NoEscape(key), uintptr(unsafe.Pointer(typ)))
}

// labAssign notes an assignment to a key.
func labAssign(typ *abi.MapType, key unsafe.Pointer) {
	if labHasAddress(typ.Key) {
		labAssigned(labHash(typ, key), true)
	}
}

type labKey struct {
	key      unsafe.Pointer
	assigned uint64
}

// labOrdered, as Iter.dirIdx, says that Iter.group points to a []labKey. The compiler knows the
// layout of Iter, so it can't get another field.
const labOrdered = -2

// labOrder makes a new iterator independent of addresses.
func (it *Iter) labOrder() {
	if it.dirIdx < 0 || !labHasAddress(it.typ.Key) {
		return
	}
	typ, walk := it.typ.Key, *it
	keys := make([]labKey, it.m.used)
	copies := newarray(typ, len(keys))
	for i := range keys {
		if walk.Next(); walk.key == nil || !typ.Equal(walk.key, walk.key) {
			return // a NaN can't be looked up
		}
		key := unsafe.Add(copies, uintptr(i)*typ.Size_)
		typedmemmove(typ, key, walk.key)
		keys[i] = labKey{key, labAssigned(labHash(it.typ, key), false)}
	}
	labSort(keys)
	list := new([]labKey)
	*list = keys
	it.dirIdx, it.group.data = labOrdered, unsafe.Pointer(list)
}

// labSort is a Shell sort: package slices depends on this one.
func labSort(keys []labKey) {
	for gap := len(keys); gap > 1; {
		gap = gap/3 + 1
		for i := gap; i < len(keys); i++ {
			for j := i; j >= gap && keys[j].assigned < keys[j-gap].assigned; j -= gap {
				keys[j], keys[j-gap] = keys[j-gap], keys[j]
			}
		}
	}
}

// labNext advances to the next key that is still in the map.
func (it *Iter) labNext() {
	keys := *(*[]labKey)(it.group.data)
	for n := uint64(len(keys)); it.entryIdx < n; {
		next := keys[(it.entryOffset%n+it.entryIdx)%n]
		it.entryIdx++
		if key, elem, ok := it.m.getWithKey(it.typ, next.key); ok {
			it.key, it.elem = key, elem
			return
		}
	}
	it.key, it.elem = nil, nil
}
