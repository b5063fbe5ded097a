package labgob

import (
	"errors"
	"fmt"
	"reflect"
	"unsafe"
)

// A Codec encodes and decodes values of one type T between ends that both know the type.
// Its messages contain no type definitions and do not depend on each other, so they can be
// lost, duplicated and reordered. It is safe for concurrent use.
type Codec struct {
	info   *typeInfo
	ptr    reflect.Type // *T
	ref    typeRef      // of *T
	value  *typeRef     // of T
	engine *engine      // decodes a T into a T
	err    error        // why there is no engine
}

// CodecFor returns the codec for type t. T and *T share one. CodecFor returns an error if
// values of the type cannot be sent, for example because it is a channel or has no exported
// fields.
func CodecFor(t reflect.Type) (*Codec, error) {
	if t == nil {
		return nil, errors.New("labgob: no codec for nil type")
	}
	ref := typeRefOf(t)
	if c := ref.codec.Load(); c != nil {
		return c, nil
	}
	if ref.err != nil {
		return nil, ref.err
	}
	warnLowerCase(t)
	c := &Codec{info: ref.typeInfo, ptr: reflect.PointerTo(ref.typ),
		ref: typeRef{typeInfo: ref.typeInfo, indir: 1}, value: typeRefOf(ref.typ)}
	c.engine, c.err = engineFor(ref.wire, ref.typeInfo)
	ref.codec.CompareAndSwap(nil, c)
	return ref.codec.Load(), nil
}

// Append appends the encoding of v, which is a T or points to one, to dst and returns the
// extended buffer. Equal values have equal encodings, in every process. If T is an
// interface type, v may also be any value that implements it.
func (c *Codec) Append(dst []byte, v any) ([]byte, error) {
	e := encoder{buf: dst}
	if err := c.encode(&e, v); err != nil {
		return dst, err
	}
	return e.buf, nil
}

func (c *Codec) encode(e *encoder, v any) error {
	t := reflect.TypeOf(v)
	if t != nil {
		ref := &c.ref
		switch t {
		case c.ptr:
		case c.info.typ:
			ref = c.value
		default:
			ref = typeRefOf(t)
		}
		if ref.typeInfo == c.info {
			p := ref.locate(v)
			if p == nil {
				return ref.nilPointerError()
			}
			return e.topLevel(c.info, p, 0)
		}
	}
	if c.info.kind == kindInterface && (t == nil || t.AssignableTo(c.info.typ)) {
		e.buf = append(e.buf, 0)
		x := v // a copy, so that v escapes to the heap only on this path
		return e.interfaceValue(typeRefOf(reflect.TypeFor[any]()).typeInfo, unsafe.Pointer(&x), 1)
	}
	return fmt.Errorf("labgob: codec for %v cannot encode %T", c.info.typ, v)
}

// Sum returns a hash of T's name and structure and of b, which [Codec.Append] returned.
// Like [Fingerprint] it is equal for equal values, in every process, but it costs a
// fraction. The two hashes of a value differ.
func (c *Codec) Sum(b []byte) uint64 {
	return hash(seed^c.info.hash, b)
}

// Decode decodes b, from [Codec.Append] or [Codec.AppendNamed], into the variable at v. The
// variable is a T or of another type that gob accepts for T: fields are matched by name,
// integers by signedness, and so on. It should be zero, as for [LabDecoder.Decode], but
// Decode logs no warning; see [CheckDefault].
//
// Like a [LabDecoder], Decode accepts untrusted input. The decoded value shares no memory
// with b.
func (c *Codec) Decode(b []byte, v any) error { return c.decode(b, v, false) }

// DecodeShared is like Decode, but a []byte in the value that makes up most of b is not copied.
func (c *Codec) DecodeShared(b []byte, v any) error { return c.decode(b, v, true) }

// AppendLength appends the number that precedes the elements of a slice or a string. It is for
// callers that write a large value in pieces.
func AppendLength(dst []byte, n int) []byte { return appendUint(dst, uint64(n)) }

func (c *Codec) decode(b []byte, v any, share bool) error {
	eng, r, err := c.engine, c.value, c.err
	p := unsafe.Pointer(nil)
	if reflect.TypeOf(v) == c.ptr {
		p = reflect.ValueOf(v).UnsafePointer()
	}
	if p == nil {
		if r, p, err = destination(v); err != nil {
			return err
		}
		eng, err = engineFor(c.info.wire, r.typeInfo)
	}
	if err != nil {
		return err
	}
	return eng.decodeMessage(b, r.alloc(p), share)
}

// decodeMessage decodes a codec's message into the variable at p.
func (eng *engine) decodeMessage(b []byte, p unsafe.Pointer, share bool) error {
	d := newDecoder(b, nil)
	d.share = share
	if isNamed(b) {
		d.names = nameTables.Get().(*nameTable)
		defer d.names.release()
		if err := d.shape(eng.wire); err != nil {
			return err
		}
	}
	if err := d.topLevel(eng, p, 0); err != nil {
		return err
	}
	return d.end()
}
