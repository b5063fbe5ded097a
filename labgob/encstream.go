package labgob

import (
	"fmt"
	"reflect"
	"sync"
	"unsafe"
)

// An encStream is the sending half of a stream: it remembers which types the stream has
// defined. It numbers types in the order of their first use, so equal values make equal
// streams in every process.
type encStream struct {
	ids     map[*wireType]int32
	types   []*wireType // in the order of their ids
	defined int         // how many of types have been defined
}

// buffers holds buffers between encodings. An encoder can't keep its own: a Raft usually makes a
// new encoder each time that it saves its log.
var buffers = sync.Pool{New: func() any { return new([]byte) }}

// maxPooled is the capacity above which a buffer does not return to the pool.
const maxPooled = 1 << 20

func release(b *[]byte) {
	if cap(*b) <= maxPooled {
		buffers.Put(b)
	}
}

// append appends v, or the value that v points to, preceded by definitions of the types
// that are new to the stream.
func (s *encStream) append(dst []byte, v any) ([]byte, error) {
	if v == nil {
		return dst, errNil
	}
	ref := typeRefOf(reflect.TypeOf(v))
	ref.warnLowerCase()
	if ref.err != nil {
		return dst, ref.err
	}
	p := ref.locate(v)
	if p == nil {
		return dst, ref.nilPointerError()
	}

	known := len(s.types)
	value := buffers.Get().(*[]byte)
	defer release(value)
	e := encoder{buf: (*value)[:0], stream: s}
	e.buf = appendInt(e.buf, int64(s.id(ref.wire)))
	err := e.topLevel(ref.typeInfo, p, 0)
	*value = e.buf
	if err == nil && len(e.buf) > maxMessage {
		err = fmt.Errorf("labgob: message of %d bytes is too large", len(e.buf))
	}
	if err != nil {
		s.rollback(known)
		return dst, err
	}
	if dst, err = s.appendDefinitions(dst); err != nil {
		return dst, err
	}
	return appendBytes(dst, e.buf), nil
}

// id returns the id of w, assigning one on first use.
func (s *encStream) id(w *wireType) int32 {
	if id := basicIDs[w.kind]; id != 0 {
		return id
	}
	id, ok := s.ids[w]
	if !ok {
		if s.ids == nil {
			s.ids = map[*wireType]int32{}
		}
		s.types = append(s.types, w)
		id = firstID + int32(len(s.types)) // from 65, as in the examples of gob's documentation
		s.ids[w] = id
	}
	return id
}

// appendDefinitions appends a message for each type not yet defined.
func (s *encStream) appendDefinitions(dst []byte) ([]byte, error) {
	e := encoder{buf: dst}
	for ; s.defined < len(s.types); s.defined++ { // a definition can add types
		w := s.types[s.defined]
		id := s.ids[w]
		def := w.definition(id, s.id)
		at := e.beginLength()
		e.buf = appendInt(e.buf, -int64(id))
		if err := e.value(definitionEngine().info, unsafe.Pointer(&def), 0); err != nil {
			return nil, err
		}
		e.endLength(at)
	}
	return e.buf, nil
}

// rollback forgets all but the first n types. After a value that could not be encoded, the
// stream continues as if nobody had tried.
func (s *encStream) rollback(n int) {
	for _, w := range s.types[n:] {
		delete(s.ids, w)
	}
	s.types, s.defined = s.types[:n], n
}

// definitionEngine returns the engine that decodes type definitions.
var definitionEngine = sync.OnceValue(func() *engine {
	info := typeRefOf(reflect.TypeFor[definition]()).typeInfo
	eng, err := engineFor(info.wire, info)
	if err != nil {
		panic(err) // does not depend on input
	}
	return eng
})
