package labgob

import (
	"fmt"
	"math"
)

// A wireType is a type as the receiver sees it. It comes from a definition in the stream
// or, for a [Codec], from the sender's Go type.
type wireType struct {
	kind   kind        // kindNone: referred to, but not yet defined
	via    marshaler   // of kindOpaque
	name   string      // for error messages; may be empty
	fields []wireField // of kindStruct
	key    *wireType   // of kindMap
	elem   *wireType   // of kindArray, kindSlice and kindMap
	len    int         // of kindArray
	shape  string      // of a Go type: see named.go
}

type wireField struct {
	name            string
	typ             *wireType
	omittedWhenZero bool // see typeRef.omittedWhenZero; false in a stream
}

// link sets the component types of w, the wire type of t.
func (w *wireType) link(t *typeInfo) {
	switch w.kind {
	case kindStruct:
		for _, f := range t.fields {
			w.fields = append(w.fields, wireField{f.name, f.wire, f.omittedWhenZero()})
		}
	case kindMap:
		w.key, w.elem = t.key.wire, t.elem.wire
	case kindArray, kindSlice:
		w.elem = t.elem.wire
	}
}

func (w *wireType) String() string {
	if w.name != "" {
		return w.name
	}
	return w.kind.String()
}

// basicTypes are the types that need no definition, by id.
var basicTypes = [...]*wireType{
	1: {kind: kindBool},
	2: {kind: kindInt},
	3: {kind: kindUint},
	4: {kind: kindFloat},
	5: {kind: kindBytes},
	6: {kind: kindString},
	7: {kind: kindComplex},
	8: {kind: kindInterface},
}

// basicIDs is the inverse of basicTypes. It is 0 for kinds whose types need definitions.
var basicIDs = [...]int32{
	kindBool: 1, kindInt: 2, kindUint: 3, kindFloat: 4, kindBytes: 5, kindString: 6,
	kindComplex: 7, kindInterface: 8, kindOpaque: 0,
}

// maxMessage is the size in bytes of the largest message in a stream.
const maxMessage = 1 << 30

const (
	firstID = 64            // the first id that a stream may define
	maxID   = math.MaxInt32 // encoding/gob uses int32
)

// A definition describes a type in a stream; exactly one of its fields is set. It is
// encoded like any gob value, and both ends know its type. The names and the order of the
// fields, here and below, are those of encoding/gob.
type definition struct {
	ArrayT           *arrayType
	SliceT           *sliceType
	StructT          *structType
	MapT             *mapType
	GobEncoderT      *opaqueType
	BinaryMarshalerT *opaqueType
	TextMarshalerT   *opaqueType
}

type commonType struct {
	Name string
	Id   int32
}

type arrayType struct {
	CommonType commonType
	Elem       int32
	Len        int
}

type sliceType struct {
	CommonType commonType
	Elem       int32
}

type structType struct {
	CommonType commonType
	Field      []fieldType
}

type fieldType struct {
	Name string
	Id   int32
}

type mapType struct {
	CommonType commonType
	Key        int32
	Elem       int32
}

type opaqueType struct{ CommonType commonType }

// definition returns the definition of w under the given id. idOf returns the ids of its
// components.
func (w *wireType) definition(id int32, idOf func(*wireType) int32) definition {
	var d definition
	common := commonType{w.name, id}
	switch w.kind {
	case kindArray:
		d.ArrayT = &arrayType{common, idOf(w.elem), w.len}
	case kindSlice:
		d.SliceT = &sliceType{common, idOf(w.elem)}
	case kindMap:
		d.MapT = &mapType{common, idOf(w.key), idOf(w.elem)}
	case kindStruct:
		d.StructT = &structType{CommonType: common}
		for _, f := range w.fields {
			d.StructT.Field = append(d.StructT.Field, fieldType{f.name, idOf(f.typ)})
		}
	case kindOpaque:
		if w.via == marshalerBinary {
			d.BinaryMarshalerT = &opaqueType{common}
		} else {
			d.GobEncoderT = &opaqueType{common}
		}
	}
	return d
}

// wireType returns the type that d defines. byID returns its components, which may still be
// undefined.
func (d *definition) wireType(byID func(int32) *wireType) (*wireType, error) {
	var w wireType
	n := 0
	if t := d.ArrayT; t != nil {
		n++
		w = wireType{kind: kindArray, name: t.CommonType.Name, elem: byID(t.Elem), len: t.Len}
		if w.len < 0 {
			return nil, fmt.Errorf("labgob: array type with negative length %d", w.len)
		}
	}
	if t := d.SliceT; t != nil {
		n++
		w = wireType{kind: kindSlice, name: t.CommonType.Name, elem: byID(t.Elem)}
	}
	if t := d.MapT; t != nil {
		n++
		w = wireType{kind: kindMap, name: t.CommonType.Name, key: byID(t.Key), elem: byID(t.Elem)}
	}
	if t := d.StructT; t != nil {
		n++
		w = wireType{kind: kindStruct, name: t.CommonType.Name}
		w.fields = make([]wireField, len(t.Field))
		for i, f := range t.Field {
			if f.Name == "" {
				return nil, fmt.Errorf("labgob: empty field name in type %v", &w)
			}
			w.fields[i] = wireField{name: f.Name, typ: byID(f.Id)}
		}
	}
	if t := d.GobEncoderT; t != nil {
		n++
		w = wireType{kind: kindOpaque, name: t.CommonType.Name, via: marshalerGob}
	}
	if t := d.BinaryMarshalerT; t != nil {
		n++
		w = wireType{kind: kindOpaque, name: t.CommonType.Name, via: marshalerBinary}
	}
	if n != 1 {
		return nil, fmt.Errorf("labgob: type definition has %d kinds, want 1", n)
	}
	return &w, nil
}
