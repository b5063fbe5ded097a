package labgob

import (
	"errors"
	"fmt"
	"reflect"
	"slices"
	"unsafe"
)

// maxDepth limits the nesting of values. It is far more than real values need and far less
// than would exhaust the stack. Cyclic values reach it, too.
const maxDepth = 10_000

// An encoder appends values to buf. Equal values have equal encodings, byte for byte.
//
// Streams, codecs and fingerprints differ only in how an interface value names its concrete
// type: a stream uses the registered name and the id of a type defined earlier, a codec
// uses the name alone, and a fingerprint uses the hash of the type.
//
// It reads values by their address instead of through [reflect.Value], which would take several
// times as long: a Raft that saves its whole log does little else. See memory.go.
type encoder struct {
	buf     []byte
	stream  *encStream // nil if not encoding to a stream
	names   *nameTable // nil unless the message is named
	hashing bool       // encoding for a fingerprint: never fails, except with errDepth

	entries []span // positions in buf of the entries of the maps being encoded
	scratch []byte // for sorting entries

	last concrete // the latest type in an interface: most logs have commands of one type
}

// A concrete is the type of an interface's value.
type concrete struct {
	typ reflect.Type
	ref *typeRef
	reg *registration // nil if the type is not registered, or has not been looked up yet
}

// In a fingerprint, these bytes stand for what cannot be sent. No encoded value begins with
// them.
const (
	markNil  = 0x80 + iota // a nil pointer where gob needs a value
	markDeep               // nested too deep; ends the fingerprint, as the value may be cyclic
	markFail               // the encoding method failed
	markNone               // a channel or function
	markText               // the result of MarshalText follows
)

var errNil = errors.New("labgob: cannot encode nil")

func (r *typeRef) nilPointerError() error {
	return fmt.Errorf("labgob: cannot encode nil pointer of type %v", reflect.PointerTo(r.typ))
}

//go:noinline
func (r *typeRef) insideInterfaceError() error {
	return fmt.Errorf("%w inside interface", r.nilPointerError())
}

//go:noinline
func (r *typeRef) unregisteredError() error {
	return fmt.Errorf("labgob: type not registered for interface: %v; call labgob.Register", r.typ)
}

// topLevel appends the value of a message or of an interface. A value other than a struct
// is preceded by a zero; gob calls it a singleton.
func (e *encoder) topLevel(t *typeInfo, p unsafe.Pointer, depth int) error {
	if t.encKind != kindStruct {
		e.buf = append(e.buf, 0)
	}
	return e.value(t, p, depth)
}

// element appends an array element, slice element, map key or map element. Unlike a struct
// field, it cannot be omitted.
func (e *encoder) element(r *typeRef, p unsafe.Pointer, depth int) error {
	if p = r.deref(p); p == nil {
		if e.hashing {
			e.buf = append(e.buf, markNil)
			return nil
		}
		return fmt.Errorf("labgob: cannot encode nil element of type %v", reflect.PointerTo(r.typ))
	}
	return e.value(r.typeInfo, p, depth)
}

// value appends the value at p, even if it is zero.
//
// It leaves values that contain no others to leaf, which keeps its own frame small. Calls of value
// are nested, often on the small stack of a new goroutine, and copying that stack to a larger one
// takes as long as encoding a message.
func (e *encoder) value(t *typeInfo, p unsafe.Pointer, depth int) error {
	if depth > maxDepth {
		return errDepth
	}
	switch t.encKind {
	case kindStruct:
		return e.structFields(t, p, depth+1)
	case kindInterface:
		return e.interfaceValue(t, p, depth+1)
	case kindArray:
		return e.elements(t, p, t.len, depth+1)
	case kindSlice:
		s := *(*[]byte)(p) // whatever its elements are
		first := unsafe.Pointer(unsafe.SliceData(s))
		return e.elements(t, first, len(s), depth+1)
	case kindMap:
		return e.mapEntries(t, reflect.NewAt(t.typ, p).Elem(), depth+1)
	default:
		return e.leaf(t, p)
	}
}

// leaf appends the value at p, which contains no others.
func (e *encoder) leaf(t *typeInfo, p unsafe.Pointer) error {
	switch t.encKind {
	case kindBool:
		e.buf = append(e.buf, *(*byte)(p))
	case kindInt:
		e.buf = appendInt(e.buf, t.loadInt(p))
	case kindUint:
		e.buf = appendUint(e.buf, loadUint(p, t.size))
	case kindFloat:
		e.buf = appendFloat(e.buf, t.loadFloat(p))
	case kindComplex:
		c := t.loadComplex(p)
		e.buf = appendFloat(e.buf, real(c))
		e.buf = appendFloat(e.buf, imag(c))
	case kindString:
		e.buf = appendText(e.buf, *(*string)(p))
	case kindBytes:
		e.buf = appendBytes(e.buf, *(*[]byte)(p))
	case kindOpaque:
		if t.embeddedEncoder != nil && !e.hashing {
			t.warnInheritedEncoder(p)
		}
		b, err := t.marshal(p)
		switch {
		case err == nil:
			e.buf = appendBytes(e.buf, b)
		case e.hashing:
			e.buf = append(e.buf, markFail)
		default:
			return err
		}
	default:
		if !e.hashing {
			return t.err
		}
		e.buf = append(e.buf, markNone)
	}
	return nil
}

// structFields appends the fields of the struct at p that are not zero, each preceded by the
// difference between its number and that of the previous one, and a final zero.
func (e *encoder) structFields(t *typeInfo, p unsafe.Pointer, depth int) error {
	if e.names != nil {
		return e.namedFields(t, p, depth)
	}
	if e.hashing && t.text && len(t.fields) == 0 {
		e.text(t, p)
		return nil
	}
	buf, fields, last := e.buf, t.fields, -1
	for i := range fields {
		f := &fields[i]
		x := unsafe.Add(p, f.offset)
		if size := f.intSize; size > 0 && depth <= maxDepth {
			if n := loadUint(x, size); n != 0 {
				buf = appendUint(buf, uint64(i-last))
				last = i
				if f.encKind == kindInt {
					buf = appendInt(buf, signed(n, size))
				} else {
					buf = appendUint(buf, n)
				}
			}
			continue
		}
		r := f.typeRef
		if x = r.deref(x); x == nil || r.omit(x, e.hashing) {
			continue
		}
		e.buf = appendUint(buf, uint64(i-last))
		last = i
		if err := e.value(r.typeInfo, x, depth); err != nil {
			return inField(t, f.name, err)
		}
		buf = e.buf
	}
	e.buf = append(buf, 0)
	return nil
}

// omit reports whether the encoder omits a field whose value is at p, because the receiver has
// the zero value already.
func (r *typeRef) omit(p unsafe.Pointer, hashing bool) bool {
	switch r.encKind {
	case kindBytes, kindSlice:
		return len(*(*[]byte)(p)) == 0
	case kindMap, kindInterface:
		// An empty map is sent, so that the receiver can write to it.
		return *(*unsafe.Pointer)(p) == nil
	case kindOpaque:
		// Like gob, omit a zero value only if the method does not need its address. A
		// fingerprint omits none: a non-zero value can have the same bytes as the zero
		// value and is decoded as that, so only the bytes count.
		return r.indir == 0 && !r.encPtr && !hashing && reflect.NewAt(r.typ, p).Elem().IsZero()
	case kindArray, kindStruct, kindNone:
		return false
	default:
		return r.isZero(p)
	}
}

// elements appends the n elements of an array or slice, the first of which is at p.
func (e *encoder) elements(t *typeInfo, p unsafe.Pointer, n, depth int) error {
	e.buf = appendUint(e.buf, uint64(n))
	if t.isBytes() {
		e.buf = appendUint8s(e.buf, unsafe.Slice((*byte)(p), n))
		return nil
	}
	structs := t.elem.indir == 0 && t.elem.encKind == kindStruct && depth <= maxDepth
	for i := range n {
		var err error
		if x := unsafe.Add(p, i*t.stride); structs { // as the entries of a log are
			err = e.structFields(t.elem.typeInfo, x, depth+1)
		} else {
			err = e.element(t.elem, x, depth)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// interfaceValue appends the concrete value of the interface at p, which is of type t.
func (e *encoder) interfaceValue(t *typeInfo, p unsafe.Pointer, depth int) error {
	v := t.loadInterface(p)
	if v == nil {
		e.buf = append(e.buf, 0)
		return nil
	}
	c := &e.last
	if typ := reflect.TypeOf(v); typ != c.typ {
		*c = concrete{typ: typ, ref: typeRefOf(typ)}
	}
	r := c.ref
	p = r.locate(v)
	if e.hashing {
		e.buf = append(e.buf, 1)
		e.buf = appendUint(e.buf, r.hash)
		if p == nil {
			e.buf = append(e.buf, markNil)
			return nil
		}
		return e.topLevel(r.typeInfo, p, depth)
	}
	if p == nil {
		return r.insideInterfaceError()
	}
	if err := e.concreteType(c); err != nil {
		return err
	}
	at := e.beginLength()
	if r.encKind == kindInt && depth <= maxDepth { // the commands of the course's tests
		e.buf = appendInt(append(e.buf, 0), r.loadInt(p))
	} else if err := e.topLevel(r.typeInfo, p, depth); err != nil {
		return err
	}
	e.endLength(at)
	return nil
}

// concreteType appends the name of an interface value's type, and its id or shape, if any.
//
//go:noinline
func (e *encoder) concreteType(c *concrete) error {
	r := c.ref
	if c.reg == nil {
		c.reg = r.registration()
	}
	if c.reg == nil {
		return r.unregisteredError()
	}
	if r.err != nil {
		return r.err
	}
	e.buf = appendText(e.buf, c.reg.name)
	if e.stream != nil {
		e.buf = appendInt(e.buf, int64(e.stream.id(r.wire)))
	} else if e.names != nil {
		e.buf = append(e.buf, r.wire.shape...)
	}
	return nil
}

// beginLength makes room for the length of what is appended next, up to endLength. One byte is
// usually enough.
func (e *encoder) beginLength() (at int) {
	e.buf = append(e.buf, 0)
	return len(e.buf) - 1
}

func (e *encoder) endLength(at int) {
	n := len(e.buf) - at - 1
	if n < 0x80 {
		e.buf[at] = byte(n)
		return
	}
	var b [9]byte
	e.buf = slices.Replace(e.buf, at, at+1, appendUint(b[:0], uint64(n))...)
}

// text appends the text form of a struct without exported fields to a fingerprint.
func (e *encoder) text(t *typeInfo, p unsafe.Pointer) {
	b, err := t.marshal(p)
	if err != nil {
		e.buf = append(e.buf, markFail)
		return
	}
	e.buf = appendBytes(append(e.buf, markText), b)
}
