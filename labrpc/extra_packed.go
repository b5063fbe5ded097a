package labrpc

import (
	"errors"
	"reflect"
	"slices"
)

// A packed is a pointer to a message that encodes itself, as Raft's appends do. Unlike a message
// that labgob encodes, it can be received only by the same type.
type packed interface {
	// AppendPacked appends the encoding to b. Equal values have equal encodings.
	AppendPacked(b []byte) []byte
	// Unpack replaces the value. b is untrusted, may be from another build, and is not retained.
	Unpack(b []byte) error
}

// isPacked reports whether a pointer to t is a packed. A struct that embeds a packed has the
// methods of that, which would lose its other fields.
func isPacked(t reflect.Type) bool {
	hasMethods := func(t reflect.Type) bool {
		methods := reflect.TypeFor[packed]()
		return t.Implements(methods) || reflect.PointerTo(t).Implements(methods)
	}
	embedsOne := t.Kind() == reflect.Struct && slices.ContainsFunc(reflect.VisibleFields(t),
		func(f reflect.StructField) bool { return f.Anonymous && hasMethods(f.Type) })
	return !embedsOne && reflect.PointerTo(t).Implements(reflect.TypeFor[packed]())
}

// pack appends the encoding of v, whose type is packed or leads to one.
func (w *wire) pack(dst []byte, v any) ([]byte, error) {
	value := reflect.ValueOf(v)
	if p, ok := v.(packed); ok && w.pointer && !value.IsNil() {
		return p.AppendPacked(dst), nil
	}
	for value.Kind() == reflect.Pointer {
		value = value.Elem()
	}
	if !value.IsValid() {
		return dst, errors.New("a nil pointer")
	}
	copied := reflect.New(w.typ)
	copied.Elem().Set(value)
	return copied.Interface().(packed).AppendPacked(dst), nil
}

// unpack decodes what pack has appended into the value that v points to.
func (w *wire) unpack(b []byte, v any) error {
	if p, ok := v.(packed); ok && reflect.TypeOf(v).Elem() == w.typ {
		return p.Unpack(b)
	}
	return errors.New("only its own type can decode it")
}
