package labgob

import (
	"fmt"
	"math"
	"reflect"
	"unsafe"
)

// The encoder and the decoder access values by address. Going through [reflect.Value] takes
// several times as long. Only they and the functions in this file access a value's memory, and the
// encoder never writes to it.

const pointerSize = int(unsafe.Sizeof(uintptr(0)))

// isDirect reports whether an interface holds a value of type t itself instead of a pointer to it.
func (t *typeInfo) isDirect() bool {
	if t.size != pointerSize || t.typ.Kind() == reflect.Interface {
		return false
	}
	zero := reflect.Zero(t.typ).Interface()
	return (*[2]unsafe.Pointer)(unsafe.Pointer(&zero))[1] == nil
}

// locate returns the address of v's value behind all pointers, nil if one of them is nil. v is of
// type r.
func (r *typeRef) locate(v any) unsafe.Pointer {
	// An interface consists of two words: its type, and a pointer to the value. If the value is
	// itself a pointer, as a map is, the second word is the value.
	data := (*[2]unsafe.Pointer)(unsafe.Pointer(&v))[1]
	switch {
	case r.indir > 0:
		return r.follow(data)
	case r.direct:
		value := data
		return unsafe.Pointer(&value)
	case r.mutable:
		c := reflect.New(r.typ)
		c.Elem().Set(reflect.ValueOf(v))
		return c.UnsafePointer()
	}
	return data // no copy is needed: encoding a value of this type does not modify it
}

// deref returns the address of the value behind all pointers, nil if one of them is nil. p is the
// address of the first pointer.
func (r *typeRef) deref(p unsafe.Pointer) unsafe.Pointer {
	if r.indir == 0 {
		return p
	}
	return r.follow(*(*unsafe.Pointer)(p))
}

// follow is like deref, but p is the first pointer itself, not its address.
func (r *typeRef) follow(p unsafe.Pointer) unsafe.Pointer {
	for i := 1; i < r.indir && p != nil; i++ {
		p = *(*unsafe.Pointer)(p)
	}
	return p
}

// loadInterface returns the interface at p, which is of type t.
func (t *typeInfo) loadInterface(p unsafe.Pointer) any {
	if t.methods { // the first word is a method table; all such interfaces share one layout
		return *(*interface{ M() })(p)
	}
	return *(*any)(p)
}

// loadUint returns the bits of the number at p, which takes size bytes.
func loadUint(p unsafe.Pointer, size int) uint64 {
	switch size {
	case 1:
		return uint64(*(*uint8)(p))
	case 2:
		return uint64(*(*uint16)(p))
	case 4:
		return uint64(*(*uint32)(p))
	default:
		return *(*uint64)(p)
	}
}

// signed returns the integer of size bytes that has the bits x.
func signed(x uint64, size int) int64 {
	unused := 64 - 8*size
	return int64(x<<unused) >> unused
}

func (t *typeInfo) loadInt(p unsafe.Pointer) int64 { return signed(loadUint(p, t.size), t.size) }

func (t *typeInfo) loadFloat(p unsafe.Pointer) float64 {
	if t.size == 4 {
		return float64(math.Float32frombits(uint32(loadUint(p, t.size))))
	}
	return math.Float64frombits(loadUint(p, t.size))
}

// isZero reports whether the number, string or boolean at p is zero.
func (t *typeInfo) isZero(p unsafe.Pointer) bool {
	switch t.kind {
	case kindString:
		return len(*(*string)(p)) == 0
	case kindFloat:
		return t.loadFloat(p) == 0
	case kindComplex:
		return t.loadComplex(p) == 0
	default:
		return loadUint(p, t.size) == 0
	}
}

func (t *typeInfo) loadComplex(p unsafe.Pointer) complex128 {
	return reflect.NewAt(t.typ, p).Elem().Complex()
}

// alloc returns the address of the value behind all pointers, the first of which lies at p. It
// allocates what they point to if they are nil.
func (r *typeRef) alloc(p unsafe.Pointer) unsafe.Pointer {
	for more := r.indir - 1; more >= 0; more-- {
		to := (*unsafe.Pointer)(p)
		if *to == nil {
			t := r.typ
			for range more {
				t = reflect.PointerTo(t)
			}
			*to = reflect.New(t).UnsafePointer()
		}
		p = *to
	}
	return p
}

// locate returns the address of the destination in the struct at p. It allocates embedded structs
// on the way.
func (f *fieldEngine) locate(p unsafe.Pointer) unsafe.Pointer {
	for _, h := range f.path {
		p = unsafe.Add(p, h.offset)
		if h.pointer != nil {
			p = h.pointer.alloc(p)
		}
	}
	return p
}

// storeNumber sets the number at p to the one that gob encodes as x.
func (t *typeInfo) storeNumber(p unsafe.Pointer, x uint64) error {
	size := t.size
	switch t.kind {
	case kindBool:
		x = min(x, 1)
	case kindInt:
		i := toInt(x)
		if signed(uint64(i), size) != i {
			return t.overflowError(i)
		}
		x = uint64(i)
	case kindUint:
		if unused := 64 - 8*size; x<<unused>>unused != x {
			return t.overflowError(x)
		}
	case kindFloat:
		f := toFloat(x)
		if x = math.Float64bits(f); size == 4 {
			if abs := math.Abs(f); math.MaxFloat32 < abs && abs <= math.MaxFloat64 {
				return t.overflowError(f)
			}
			x = uint64(math.Float32bits(float32(f)))
		}
	}
	switch size {
	case 1:
		*(*uint8)(p) = uint8(x)
	case 2:
		*(*uint16)(p) = uint16(x)
	case 4:
		*(*uint32)(p) = uint32(x)
	default:
		*(*uint64)(p) = x
	}
	return nil
}

func (t *typeInfo) overflowError(x any) error {
	return fmt.Errorf("labgob: %v overflows %v", x, t.typ)
}

// appendText appends the length of s and s.
func appendText(b []byte, s string) []byte { return append(appendUint(b, uint64(len(s))), s...) }

// appendBytes is appendText for bytes.
func appendBytes(b, x []byte) []byte { return append(appendUint(b, uint64(len(x))), x...) }

// clone returns a copy of b that is not nil and has no spare capacity.
func clone(b []byte) []byte {
	c := make([]byte, len(b))
	copy(c, b)
	return c
}
