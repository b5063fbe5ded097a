package maps

import (
	"internal/abi"
	"unsafe"
)

// This file makes the iteration order of maps reproducible. A map with more than one group of
// slots is iterated in hash order, and the hash of a pointer differs between test runs. So if the
// keys contain pointers, the iterator copies the keys and sorts them by when they were last
// assigned.

// labAssigned returns the sequence number of the latest assignment to the key with the given hash.
// If now is true, it first records a new assignment. Package runtime implements it.
//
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

// LabBeginAt derives the iterator's starting position from the random number x. It must be called
// before the first call to Next.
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

// labHash hashes key with a seed that depends only on the map's type.
func labHash(typ *abi.MapType, key unsafe.Pointer) uintptr {
	return typ.Hasher(abi.NoEscape(key), uintptr(unsafe.Pointer(typ)))
}

// labAssign records an assignment to key, if the key's hash may depend on an address.
func labAssign(typ *abi.MapType, key unsafe.Pointer) {
	if labHasAddress(typ.Key) {
		labAssigned(labHash(typ, key), true)
	}
}

// A labKey is a copy of a map key, with the sequence number of its latest assignment.
type labKey struct {
	key      unsafe.Pointer
	assigned uint64
}

// labOrdered is a special value of Iter.dirIdx, which means that Iter.group points to a sorted
// []labKey. Existing fields are reused because the compiler depends on the layout of Iter.
const labOrdered = -2

// labOrder switches a new iterator to assignment order, if its order would otherwise depend on
// addresses.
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

// labSort sorts keys by sequence number, using Shell sort. Importing package slices would create
// an import cycle.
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
