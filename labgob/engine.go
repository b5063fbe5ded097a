package labgob

import (
	"fmt"
	"reflect"
	"sync"
)

// An engine decodes values of one wire type into one Go type.
type engine struct {
	info            *typeInfo
	wire            *wireType
	kind            kind          // of wire
	fields          []fieldEngine // of a struct, in the sender's order
	omittedWhenZero []fieldEngine // see typeRef.omittedWhenZero
	key             *engine       // of a map
	elem            *engine       // of an array, slice or map
	matched         bool          // of a struct: some field has a destination, or needs none
}

// A fieldEngine decodes a struct field.
type fieldEngine struct {
	engine *engine // nil: skip the field
	wire   *wireType
	path   []hop // to the destination
}

// A hop is one step of the path to a field of a struct. Each hop but the last leads to an embedded
// struct, or to a pointer to an embedded struct.
type hop struct {
	offset  int
	pointer *typeRef // the field's type if that is a pointer, or else nil
}

// An engineKey identifies an engine.
type engineKey struct {
	wire *wireType
	info *typeInfo
}

// A compiler builds engines. By gob's rules, a field is decoded into the field of the same
// name, promoted ones included, or skipped if there is none. A signed integer can be
// decoded into a signed integer of any width that holds the value; the same goes for
// unsigned integers, floats and complex numbers. Kinds never mix, and pointers do not
// matter.
type compiler struct {
	engines map[engineKey]*engine // complete or under construction, as types can be recursive
	depth   int
}

func (c *compiler) engine(w *wireType, t *typeInfo) (*engine, error) {
	key := engineKey{w, t}
	if eng := c.engines[key]; eng != nil {
		return eng, nil
	}
	if c.depth++; c.depth > maxDepth {
		return nil, errDepth
	}
	defer func() { c.depth-- }()
	eng := &engine{info: t, wire: w, kind: w.kind}
	c.engines[key] = eng
	if err := c.build(eng); err != nil {
		delete(c.engines, key)
		return nil, err
	}
	return eng, nil
}

func (c *compiler) build(eng *engine) (err error) {
	w, t := eng.wire, eng.info
	want := t.kind
	if t.dec != marshalerNone {
		want = kindOpaque
	}
	switch {
	case w.kind == kindNone:
		return fmt.Errorf("%w for %v", errUndefined, t.typ)
	case w.kind != want,
		w.kind == kindOpaque && w.via != t.dec,
		w.kind == kindArray && w.len != t.len:
		return fmt.Errorf("labgob: cannot decode %v into %v", w, t.typ)
	}
	switch w.kind {
	case kindMap:
		if eng.key, err = c.engine(w.key, t.key.typeInfo); err != nil {
			return err
		}
		eng.elem, err = c.engine(w.elem, t.elem.typeInfo)
	case kindArray, kindSlice:
		eng.elem, err = c.engine(w.elem, t.elem.typeInfo)
	case kindStruct:
		eng.fields = make([]fieldEngine, len(w.fields))
		eng.matched = len(w.fields) == 0 || t.typ.NumField() == 0
		for i, f := range w.fields {
			eng.fields[i].wire = f.typ
			dst, ok := t.typ.FieldByName(f.name)
			if !ok || !isExported(f.name) {
				continue
			}
			if err := checkSettable(t.typ, dst.Index); err != nil {
				return inField(t, f.name, err)
			}
			eng.matched = true
			to := &eng.fields[i]
			to.engine, err = c.engine(f.typ, typeRefOf(dst.Type).typeInfo)
			if err != nil {
				return inField(t, f.name, err)
			}
			in := t.typ
			for _, k := range dst.Index {
				x := in.Field(k)
				h := hop{offset: int(x.Offset)}
				if in = x.Type; in.Kind() == reflect.Pointer {
					h.pointer = typeRefOf(in)
					in = in.Elem()
				}
				to.path = append(to.path, h)
			}
			if f.omittedWhenZero {
				eng.omittedWhenZero = append(eng.omittedWhenZero, *to)
			}
		}
	}
	return err
}

// checkSettable returns an error if reflection cannot allocate an embedded pointer on the
// path to a promoted field.
func checkSettable(t reflect.Type, index []int) error {
	for _, i := range index[:len(index)-1] {
		if t.Kind() == reflect.Pointer {
			t = t.Elem()
		}
		f := t.Field(i)
		if f.Type.Kind() == reflect.Pointer && !f.IsExported() {
			return fmt.Errorf("labgob: cannot set embedded pointer to unexported type %v", f.Type)
		}
		t = f.Type
	}
	return nil
}

// compile returns the engine for key together with all engines that it uses. If one of them
// fails, it returns none.
func compile(key engineKey) (map[engineKey]*engine, error) {
	c := compiler{engines: map[engineKey]*engine{}}
	if _, err := c.engine(key.wire, key.info); err != nil {
		return nil, err
	}
	return c.engines, nil
}

// engines caches the engines of all codecs: it maps an engineKey to an *engine.
var engines sync.Map

// engineFor returns the engine that decodes w, the wire type of a Go type, into t. It compiles
// each engine once.
func engineFor(w *wireType, t *typeInfo) (*engine, error) {
	key := engineKey{w, t}
	if eng, ok := engines.Load(key); ok {
		return eng.(*engine), nil
	}
	all, err := compile(key)
	if err != nil {
		return nil, err
	}
	for k, eng := range all {
		engines.LoadOrStore(k, eng)
	}
	return all[key], nil
}
