package labgob

import (
	"bytes"
	"reflect"
	"slices"
	"unsafe"
)

// Go iterates over a map in random order, and encoding/gob sends the entries in that order.
// This encoder sorts them by their encodings, so that equal maps have equal encodings.

// A span is a part of a buffer.
type span struct{ from, to int }

// mapEntries appends the entries of m in canonical order.
func (e *encoder) mapEntries(t *typeInfo, m reflect.Value, depth int) error {
	n := m.Len()
	e.buf = appendUint(e.buf, uint64(n))
	if n == 0 {
		return nil
	}
	numbersTypes := e.stream != nil && (t.key.dynamic || t.elem.dynamic)
	numbersFields := e.names != nil && max(t.key.encKind, t.elem.encKind) >= kindInterface
	if n > 1 && (numbersTypes || numbersFields) {
		return e.dynamicMapEntries(t, m, depth)
	}
	start, outer := len(e.buf), len(e.entries)
	key, elem := reflect.New(t.typ.Key()), reflect.New(t.typ.Elem())
	for it := m.MapRange(); it.Next(); {
		key.Elem().SetIterKey(it)
		elem.Elem().SetIterValue(it)
		from := len(e.buf)
		err := e.mapEntry(t, key.UnsafePointer(), elem.UnsafePointer(), depth)
		if err != nil {
			// A fingerprint hashes the bytes written before an error. Drop this map's entries,
			// since which of them came before the error depends on the order of iteration.
			e.buf = e.buf[:start]
			return err
		}
		e.entries = append(e.entries, span{from, len(e.buf)})
	}
	entries := e.entries[outer:]
	if len(entries) > 1 {
		// Nested maps are complete, so scratch is free.
		e.scratch = append(e.scratch[:0], e.buf[start:]...)
		unsorted := e.scratch
		slices.SortFunc(entries, func(x, y span) int {
			return bytes.Compare(
				unsorted[x.from-start:x.to-start], unsorted[y.from-start:y.to-start])
		})
		e.buf = e.buf[:start]
		for _, x := range entries {
			e.buf = append(e.buf, unsorted[x.from-start:x.to-start]...)
		}
	}
	e.entries = e.entries[:outer]
	if len(entries) != n {
		return errMapChanged
	}
	return nil
}

// dynamicMapEntries appends the entries of a map that may use types that are new to a stream, or
// fields that are new to a named message. Both are numbered in the order of first use, so the
// entries must be sorted before any of them is encoded. They are sorted by the encodings that
// [Codec.Append] would give them, which contain no such numbers.
func (e *encoder) dynamicMapEntries(t *typeInfo, m reflect.Value, depth int) error {
	type entry struct {
		key, elem unsafe.Pointer
		encoding  []byte
	}
	var entries []entry
	var codec encoder
	for it := m.MapRange(); it.Next(); {
		key, elem := reflect.New(t.typ.Key()), reflect.New(t.typ.Elem())
		key.Elem().SetIterKey(it)
		elem.Elem().SetIterValue(it)
		x := entry{key: key.UnsafePointer(), elem: elem.UnsafePointer()}
		codec.buf = nil
		if err := codec.mapEntry(t, x.key, x.elem, depth); err != nil {
			return err
		}
		x.encoding = codec.buf
		entries = append(entries, x)
	}
	if len(entries) != m.Len() {
		return errMapChanged
	}
	slices.SortFunc(entries, func(x, y entry) int { return bytes.Compare(x.encoding, y.encoding) })
	for _, x := range entries {
		if err := e.mapEntry(t, x.key, x.elem, depth); err != nil {
			return err
		}
	}
	return nil
}

func (e *encoder) mapEntry(t *typeInfo, key, elem unsafe.Pointer, depth int) error {
	if err := e.element(t.key, key, depth); err != nil {
		return err
	}
	return e.element(t.elem, elem, depth)
}
