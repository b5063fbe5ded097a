package labgob

import (
	"errors"
	"fmt"
	"reflect"
	"strings"
	"sync"
	"sync/atomic"
	"unicode"
	"unicode/utf8"
)

// A kind is a way in which gob encodes values. Named messages store these numbers.
type kind uint8

const (
	kindNone      kind = iota // cannot be sent: chan, func, unsafe.Pointer
	kindBool                  // an unsigned integer, 0 or 1
	kindInt                   // a signed integer of any width
	kindUint                  // an unsigned integer of any width
	kindFloat                 // a float64
	kindComplex               // two floats
	kindString                // length, bytes
	kindBytes                 // length, bytes
	kindInterface             // name of the concrete type, its id if in a stream, length, value
	kindArray                 // length, elements
	kindSlice                 // length, elements
	kindMap                   // length, alternating keys and elements
	kindStruct                // (field delta, value)..., 0
	kindOpaque                // length, bytes from the type's own encoding method
)

// kindNames are part of every type's hash: a change changes all fingerprints.
var kindNames = [...]string{
	"nothing", "bool", "int", "uint", "float", "complex", "string", "[]byte", "interface",
	"array", "slice", "map", "struct", "opaque",
}

func (k kind) String() string { return kindNames[k] }

// A typeInfo describes a Go type as gob sees it: without pointers, unexported fields,
// channels and functions. It is computed once per type and drives everything in this
// package: encoding, decoding, fingerprints and warnings.
//
// Every type has one. If gob cannot send the type, err says why.
type typeInfo struct {
	typ     reflect.Type // not a pointer
	kind    kind         // from the structure of typ
	encKind kind         // how values are sent: kind, or kindOpaque if typ encodes itself
	enc     marshaler    // how typ encodes itself, if it does
	dec     marshaler    // how typ decodes itself, if it does
	encPtr  bool         // only *typ has the encoding method
	text    bool         // implements encoding.TextMarshaler, for fingerprints of unsendable types
	dynamic bool         // values may contain interfaces
	fields  []field      // of a struct: those that are sent, in order
	key     *typeRef     // of a map
	elem    *typeRef     // of an array, slice or map
	len     int          // of an array
	size    int          // of a value's own memory, in bytes
	stride  int          // between the elements of an array or slice
	direct  bool         // an interface holds the value itself: see typeRef.locate
	methods bool         // of an interface: its type has methods
	mutable bool         // a method may change the value, or a part of it, to encode it
	bad     string       // why gob cannot send the type itself, or ""
	err     error        // why gob cannot send the type or one of its components, or nil
	wire    *wireType    // the type as the receiver sees it
	hash    uint64       // of the name and structure; the same in every process
	lower   []string     // names of lower-case fields, which are not sent

	// For a LossCheck.
	unsent          []int  // indexes of lower-case fields, channels and functions
	embeddedEncoder *field // of a struct that encodes itself: where it may inherit that from
	lossy           bool   // a value may have a field that is not sent, at any depth

	reg     atomic.Pointer[registration] // set once the type is known to be registered
	codec   atomic.Pointer[Codec]        // set on first use
	warned  atomic.Bool                  // the fields that are not sent have been reported
	checked atomic.Bool                  // warned is true for this type and all its components
}

// A typeRef is a typeInfo behind any number of pointers, which gob flattens.
type typeRef struct {
	*typeInfo
	indir int // number of pointers
}

// A field is a struct field that is sent.
type field struct {
	*typeRef
	name   string
	index  int
	offset int

	// intSize is the size in bytes of an integer or a boolean that is not behind a pointer, and 0
	// for any other field. Most fields are of that sort, and are read without a look at their type.
	intSize int
}

// newField describes f, which is of type r.
func newField(f reflect.StructField, r *typeRef) field {
	x := field{typeRef: r, name: f.Name, index: f.Index[0], offset: int(f.Offset)}
	isInteger := r.encKind == kindInt || r.encKind == kindUint || r.encKind == kindBool
	if isInteger && r.indir == 0 {
		x.intSize = r.size
	}
	return x
}

// typeRefs maps every reflect.Type seen so far to its *typeRef. Types that differ only in
// pointers share one typeInfo.
var typeRefs sync.Map

// buildMu serializes the construction of typeInfos. Readers do not need it.
var buildMu sync.Mutex

// typeRefOf returns the typeRef for t.
func typeRefOf(t reflect.Type) *typeRef {
	if r, ok := typeRefs.Load(t); ok {
		return r.(*typeRef)
	}
	buildMu.Lock()
	defer buildMu.Unlock()
	b := typeBuilder{}
	r := b.ref(t)
	b.finish()
	// Publish only after everything is complete, because types can refer to each other.
	for typ, info := range b {
		typeRefs.Store(typ, &typeRef{typeInfo: info})
	}
	typeRefs.Store(t, r)
	return r
}

// A typeBuilder holds the typeInfos under construction. They may refer to each other in
// cycles.
type typeBuilder map[reflect.Type]*typeInfo

// ref returns the typeRef for t, which may still be under construction.
func (b typeBuilder) ref(t reflect.Type) *typeRef {
	if r, ok := typeRefs.Load(t); ok {
		return r.(*typeRef)
	}
	base, indir := t, 0
	for base.Kind() == reflect.Pointer {
		base = base.Elem()
		if indir++; indir > 100 { // such as type T *T
			bad := fmt.Sprintf("recursive pointer type %v", t)
			err := errors.New("labgob: " + bad)
			return &typeRef{typeInfo: &typeInfo{typ: base, wire: &wireType{}, bad: bad, err: err}}
		}
	}
	if r, ok := typeRefs.Load(base); ok {
		return &typeRef{r.(*typeRef).typeInfo, indir}
	}
	info := b[base]
	if info == nil {
		info = &typeInfo{typ: base}
		b[base] = info
		b.build(info)
	}
	return &typeRef{info, indir}
}

// build fills in all of info that does not depend on its components being complete.
func (b typeBuilder) build(info *typeInfo) {
	t := info.typ
	info.enc, info.encPtr = encodingMarshaler(t)
	info.dec = decodingMarshaler(t)
	info.text, _ = implements(t, textMarshalerType)
	info.kind = kindOf(t)
	info.encKind = info.kind
	info.size = int(t.Size())
	if info.kind == kindArray {
		info.len = t.Len()
	}
	if info.enc != marshalerNone {
		info.encKind = kindOpaque
		if info.kind == kindStruct {
			info.embeddedEncoder = b.findEmbeddedEncoder(info)
		}
		if info.dec != marshalerNone {
			info.kind = kindOpaque
			return // the components do not matter
		}
	}
	switch info.kind {
	case kindNone:
		info.bad = fmt.Sprintf("cannot encode type %v", t)
	case kindArray, kindSlice:
		info.elem, info.stride = b.ref(t.Elem()), int(t.Elem().Size())
	case kindMap:
		info.key, info.elem = b.ref(t.Key()), b.ref(t.Elem())
	case kindStruct:
		for i := range t.NumField() {
			f := t.Field(i)
			switch {
			case !isExported(f.Name):
				if f.Name != "_" {
					info.lower, info.unsent = append(info.lower, f.Name), append(info.unsent, i)
				}
			case isChanOrFunc(f.Type):
				info.unsent = append(info.unsent, i)
			default:
				info.fields = append(info.fields, newField(f, b.ref(f.Type)))
			}
		}
		if len(info.fields) == 0 && t.NumField() > 0 {
			info.bad = fmt.Sprintf("type %v has no exported fields", t)
		}
	}
	if info.encKind == kindOpaque {
		info.bad = ""
	}
}

func kindOf(t reflect.Type) kind {
	switch t.Kind() {
	case reflect.Bool:
		return kindBool
	case reflect.Int, reflect.Int8, reflect.Int16, reflect.Int32, reflect.Int64:
		return kindInt
	case reflect.Uint, reflect.Uint8, reflect.Uint16, reflect.Uint32, reflect.Uint64,
		reflect.Uintptr:
		return kindUint
	case reflect.Float32, reflect.Float64:
		return kindFloat
	case reflect.Complex64, reflect.Complex128:
		return kindComplex
	case reflect.String:
		return kindString
	case reflect.Interface:
		return kindInterface
	case reflect.Array:
		return kindArray
	case reflect.Slice:
		if t.Elem().Kind() == reflect.Uint8 {
			return kindBytes
		}
		return kindSlice
	case reflect.Map:
		return kindMap
	case reflect.Struct:
		return kindStruct
	default:
		return kindNone
	}
}

// isBytes reports whether t is an array of bytes, such as a hash.
func (t *typeInfo) isBytes() bool {
	return t.kind == kindArray && t.stride == 1 && t.elem.encKind == kindUint
}

// components calls f for the type of each field, key and element of t.
func (t *typeInfo) components(f func(*typeRef)) {
	for i := range t.fields {
		f(t.fields[i].typeRef)
	}
	if t.key != nil {
		f(t.key)
	}
	if t.elem != nil {
		f(t.elem)
	}
}

// walk calls f for t and for all types that values of type t can contain when they are sent,
// depth first and once each.
func (t *typeInfo) walk(seen map[*typeInfo]bool, f func(*typeInfo)) {
	if seen[t] {
		return
	}
	seen[t] = true
	f(t)
	if t.encKind != kindOpaque {
		t.components(func(c *typeRef) { c.walk(seen, f) })
	}
}

// finish computes what depends on all typeInfos under construction.
func (b typeBuilder) finish() {
	for _, t := range b {
		t.walk(map[*typeInfo]bool{}, func(c *typeInfo) {
			t.dynamic = t.dynamic || c.kind == kindInterface
			t.lossy = t.lossy || c.mayLose()
			t.mutable = t.mutable || c.encPtr || c.text
			switch {
			case t.err != nil || c.bad == "":
			case c == t:
				t.err = fmt.Errorf("labgob: %s", c.bad)
			default:
				t.err = fmt.Errorf("labgob: in type %v: %s", t.typ, c.bad)
			}
		})
	}
	for _, t := range b {
		t.direct = t.isDirect()
		t.methods = t.kind == kindInterface && t.typ.NumMethod() > 0
		t.wire = &wireType{kind: t.encKind, via: t.enc, name: t.typ.Name(), len: t.len}
	}
	for _, t := range b {
		t.wire.link(t)
		var d strings.Builder
		t.describe(&d, map[*typeInfo]bool{})
		t.hash = hash(seed, []byte(d.String()))
	}
	for _, t := range b {
		t.wire.shape = string(t.wire.appendShape(nil, nil))
	}
}

// describe writes the name and the structure of t. The text is the same in every process.
func (t *typeInfo) describe(b *strings.Builder, seen map[*typeInfo]bool) {
	if t.typ.Name() != "" {
		fmt.Fprintf(b, "%s.%s ", t.typ.PkgPath(), t.typ.Name())
	}
	if seen[t] {
		b.WriteString("again ")
		return
	}
	seen[t] = true
	fmt.Fprintf(b, "%v %v %d", t.typ.Kind(), t.encKind, t.len)
	if t.encKind == kindOpaque {
		return
	}
	for i := range t.fields {
		fmt.Fprintf(b, " %s:", t.fields[i].name)
		t.fields[i].describe(b, seen)
	}
	if t.key != nil {
		b.WriteString(" key:")
		t.key.describe(b, seen)
	}
	if t.elem != nil {
		b.WriteString(" elem:")
		t.elem.describe(b, seen)
	}
	b.WriteString(";")
}

// isExported reports whether gob considers a field of this name exported.
func isExported(name string) bool {
	r, _ := utf8.DecodeRuneInString(name)
	return unicode.IsUpper(r)
}

// isChanOrFunc reports whether t is a channel, a function or a pointer to one. Gob ignores
// such fields.
func isChanOrFunc(t reflect.Type) bool {
	for range 100 { // type T *T has no end
		if t.Kind() != reflect.Pointer {
			break
		}
		t = t.Elem()
	}
	return t.Kind() == reflect.Chan || t.Kind() == reflect.Func
}
