package labgob

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"sync"
	"unsafe"
)

// A named message is a codec's message with three differences:
//
//   - The value, and each value in an interface, follows the shape of its type.
//   - A field begins with its name, or with a number for that name, instead of its position.
//   - Structs and arrays are omitted if they are zero, as other fields are. Gob always sends them,
//     so the decoder acts as if they had been sent: a used variable's arrays are cleared.
//
// So it describes only the fields that it has, and each of them once:
//
//	field = 2*len(name) name shape value  the first time in a message
//	      | 2*n+1 value                   later, for the n-th field that was named, from 0

// shapeBase plus a kind is the first byte of a shape. No other message begins with such a byte.
const shapeBase = 0x90

func isNamed(b []byte) bool { return len(b) > 0 && b[0]&0xf0 == shapeBase }

// appendShape appends the kind of w, and those of its keys and elements. outer has the types that
// contain w. No shape is a prefix of another.
func (w *wireType) appendShape(b []byte, outer []*wireType) []byte {
	if i := slices.Index(outer, w); i >= 0 { // such as type T []T
		return appendUint(b, uint64(i))
	}
	b = append(b, shapeBase+byte(w.kind))
	switch w.kind {
	case kindOpaque:
		b = append(b, byte(w.via))
	case kindMap:
		b = w.key.appendShape(b, append(outer, w))
		fallthrough
	case kindArray, kindSlice:
		b = w.elem.appendShape(b, append(outer, w))
	}
	return b
}

// A nameTable lists the fields that a message has named so far.
type nameTable struct{ fields []*wireField }

var nameTables = sync.Pool{New: func() any { return new(nameTable) }}

func (t *nameTable) release() {
	t.fields = t.fields[:0]
	nameTables.Put(t)
}

// AppendNamed is like [Codec.Append], for a value that is stored, or that another build may read.
// It adds the names of the fields that are not zero, and [Codec.Decode] matches fields by those
// names. So fields may be added and reordered, at any depth. Unlike gob, Decode drops no data: if
// such a field was removed, renamed or given another kind of type, its error names the field.
func (c *Codec) AppendNamed(dst []byte, v any) ([]byte, error) {
	e := encoder{buf: append(dst, c.info.wire.shape...), names: nameTables.Get().(*nameTable)}
	defer e.names.release()
	if err := c.encode(&e, v); err != nil {
		return dst, err
	}
	return e.buf, nil
}

// namedFields is structFields for a named message.
func (e *encoder) namedFields(t *typeInfo, p unsafe.Pointer, depth int) error {
	for i := range t.fields {
		f, w := &t.fields[i], &t.wire.fields[i]
		x := unsafe.Add(p, f.offset)
		if f.isOmitted(x) {
			continue
		}
		if n := slices.Index(e.names.fields, w); n >= 0 {
			e.buf = appendUint(e.buf, uint64(2*n+1))
		} else {
			e.names.fields = append(e.names.fields, w)
			e.buf = append(appendUint(e.buf, uint64(2*len(w.name))), w.name...)
			e.buf = append(e.buf, w.typ.shape...)
		}
		if err := e.value(f.typeInfo, f.deref(x), depth); err != nil {
			return inField(t, f.name, err)
		}
	}
	e.buf = append(e.buf, 0)
	return nil
}

// omittedWhenZero reports whether a named message may omit a field of this type although gob sends
// it.
func (r *typeRef) omittedWhenZero() bool {
	switch {
	case r.indir > 0:
		return false
	case r.encKind != kindArray:
		return r.encKind == kindStruct
	case r.len == 0:
		return true
	case r.elem.encKind == kindArray:
		return r.elem.omittedWhenZero()
	}
	// An element never arrives as nil, and a type that encodes itself has its own zero.
	return r.elem.indir == 0 && r.elem.encKind != kindMap && r.elem.encKind != kindOpaque
}

// isOmitted reports whether a named message omits the field at p.
func (r *typeRef) isOmitted(p unsafe.Pointer) bool {
	switch {
	case !r.omittedWhenZero():
		p = r.deref(p)
		return p == nil || r.omit(p, false)
	case r.encKind == kindStruct:
		return !slices.ContainsFunc(r.fields, func(f field) bool {
			return !f.isOmitted(unsafe.Add(p, f.offset))
		})
	case r.len > 0 && r.elem.encKind <= kindComplex: // as an element, -0.0 keeps its sign
		memory := unsafe.Slice((*byte)(p), r.size)
		return !slices.ContainsFunc(memory, func(b byte) bool { return b != 0 })
	}
	for i := range r.len {
		if !r.elem.isOmitted(unsafe.Add(p, i*r.stride)) {
			return false
		}
	}
	return true
}

// decodeEmpty changes the variable at p as gob's encoding of an empty value would. It has no effect
// on the outcome of decoding another value into p afterwards.
func (eng *engine) decodeEmpty(p unsafe.Pointer) {
	t := eng.info
	switch {
	case eng.kind == kindStruct:
		for _, f := range eng.omittedWhenZero {
			f.engine.decodeEmpty(f.locate(p))
		}
	case eng.kind == kindBytes || eng.kind == kindSlice:
		reflect.NewAt(t.typ, p).Elem().SetLen(0)
	case eng.kind != kindArray:
		reflect.NewAt(t.typ, p).Elem().SetZero()
	case t.elem.indir == 0 && eng.elem.kind <= kindComplex: // numbers, such as those of a hash
		clear(unsafe.Slice((*byte)(p), t.size))
	default:
		for i := range t.len {
			eng.elem.decodeEmpty(t.elem.alloc(unsafe.Add(p, i*t.stride)))
		}
	}
}

// shape reads a shape, and returns an error unless it is that of w.
func (d *decoder) shape(w *wireType) error {
	end := d.off + len(w.shape)
	if end > len(d.b) || string(d.b[d.off:end]) != w.shape {
		return fmt.Errorf("labgob: the data has another type than %v", w)
	}
	d.off = end
	return nil
}

// anyShape reads a shape, and returns a type that has it. That type is good only for skipping: it
// has neither the fields of structs nor the lengths of arrays.
func (d *decoder) anyShape() (*wireType, error) {
	start := d.off
	w, err := d.innerShape(nil)
	if err == nil {
		w.shape = string(d.b[start:d.off])
	}
	return w, err
}

// innerShape is the inverse of appendShape.
func (d *decoder) innerShape(outer []*wireType) (w *wireType, err error) {
	if len(outer) > maxDepth {
		return nil, errDepth
	}
	if !isNamed(d.b[d.off:]) {
		i, err := d.uint()
		if err != nil || i >= uint64(len(outer)) {
			return nil, cmp.Or(err, errUndefined)
		}
		return outer[i], nil
	}
	w = &wireType{kind: kind(d.b[d.off] - shapeBase)}
	d.off++
	switch w.kind {
	case kindOpaque:
		_, err = d.uint() // the method that has encoded the value
	case kindMap:
		w.key, err = d.innerShape(append(outer, w))
		if err != nil {
			return nil, err
		}
		fallthrough
	case kindArray, kindSlice:
		w.elem, err = d.innerShape(append(outer, w))
	}
	return w, err
}

// fieldName reads the name of the field that begins with the number tag. The name may alias d.b.
// If the message has named the field before, known is that field. Otherwise its shape follows.
func (d *decoder) fieldName(tag uint64) (name string, known *wireField, err error) {
	switch n := tag / 2; {
	case tag%2 == 1 && n < uint64(len(d.names.fields)):
		known = d.names.fields[n]
		return known.name, known, nil
	case tag%2 == 0 && n <= uint64(len(d.b)-d.off):
		name = unsafe.String(&d.b[d.off], n)
		d.off += int(n)
		return name, nil, nil
	}
	return "", nil, errField
}

// skipNamedFields discards the fields of a struct, whose Go type need not exist any more.
func (d *decoder) skipNamedFields(depth int) error {
	for {
		tag, err := d.uint()
		if err != nil || tag == 0 {
			return err
		}
		name, f, err := d.fieldName(tag)
		if err == nil && f == nil {
			f = &wireField{name: strings.Clone(name)}
			f.typ, err = d.anyShape()
			d.names.fields = append(d.names.fields, f)
		}
		if err == nil {
			err = d.skip(f.typ, depth)
		}
		if err != nil {
			return err
		}
	}
}

// namedField returns the index in w of the field that begins with the number tag.
func (d *decoder) namedField(w *wireType, tag uint64) (int, error) {
	name, known, err := d.fieldName(tag)
	if err != nil {
		return 0, err
	}
	i := slices.IndexFunc(w.fields, func(f wireField) bool { return f.name == name })
	switch {
	case i < 0:
		return 0, fmt.Errorf("labgob: the data has a field %.100q, which %v lacks", name, w)
	case known == nil && d.shape(w.fields[i].typ) == nil:
		d.names.fields = append(d.names.fields, &w.fields[i])
	case known == nil || known.typ.shape != w.fields[i].typ.shape:
		return 0, fmt.Errorf("labgob: field %q of %v has another type in the data", name, w)
	}
	return i, nil
}
