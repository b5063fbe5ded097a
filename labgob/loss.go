package labgob

import (
	"fmt"
	"reflect"
	"unsafe"
)

// A LossCheck finds the fields that an encoding of a T would leave out although they are not zero:
// unexported fields, channels, functions, and the fields of a struct that inherits its encoding
// method from an embedded type, such as [time.Time]. It trusts any other type that encodes itself.
//
// An empty slice and a field that points to a zero value don't count, though they arrive as nil.
type LossCheck[T any] struct {
	ref *typeRef // nil if no T can lose a field
}

// NewLossCheck returns the check for T. It costs nothing if no T can lose a field.
func NewLossCheck[T any]() LossCheck[T] {
	if ref := typeRefOf(reflect.TypeFor[T]()); ref.lossy {
		return LossCheck[T]{ref}
	}
	return LossCheck[T]{}
}

// Check returns an error that names a field which the encoding of *v would lose, or nil.
func (c LossCheck[T]) Check(v *T) error {
	if c.ref == nil {
		return nil
	}
	return c.ref.checkLoss(reflect.ValueOf(*v), 0) // only this copy escapes to the heap
}

// mayLose reports whether a value of type t can lose a field of its own, or hold any type.
func (t *typeInfo) mayLose() bool {
	if t.encKind == kindOpaque {
		return t.embeddedEncoder != nil
	}
	return len(t.unsent) > 0 || t.kind == kindInterface
}

// checkLoss is [LossCheck.Check] for v, which is of type t behind any number of pointers. If t is
// an interface type, v may also be the value in it.
func (t *typeInfo) checkLoss(v reflect.Value, depth int) error {
	if depth > maxDepth {
		return errDepth
	}
	if !t.lossy {
		return nil
	}
	for v.Kind() == reflect.Pointer {
		v = v.Elem()
	}
	switch {
	case !v.IsValid():
	case v.Kind() == reflect.Interface:
		return t.checkLoss(v.Elem(), depth+1)
	case t.kind == kindInterface:
		return typeRefOf(v.Type()).checkLoss(v, depth+1)
	case t.encKind == kindOpaque:
		own := reflect.New(t.typ) // the encoding method may need an address
		own.Elem().Set(v)
		if name := t.lostBesideEncoder(own.UnsafePointer()); name != "" {
			return fmt.Errorf("labgob leaves out the field %s: %s", name, inheritsEncoder)
		}
	case t.kind == kindStruct:
		return t.checkLossInFields(v, depth+1)
	default:
		return t.checkLossInElements(v, depth+1)
	}
	return nil
}

func (t *typeInfo) checkLossInFields(v reflect.Value, depth int) error {
	for _, i := range t.unsent {
		if !v.Field(i).IsZero() {
			return fmt.Errorf("labgob leaves out the field %v.%s", t.typ, t.typ.Field(i).Name)
		}
	}
	for _, f := range t.fields {
		if err := f.checkLoss(v.Field(f.index), depth); err != nil {
			return err
		}
	}
	return nil
}

func (t *typeInfo) checkLossInElements(v reflect.Value, depth int) error {
	for key, element := range v.Seq2() {
		if t.kind == kindMap {
			if err := t.key.checkLoss(key, depth); err != nil {
				return err
			}
		}
		if err := t.elem.checkLoss(element, depth); err != nil {
			return err
		}
	}
	return nil
}

const inheritsEncoder = "its struct is encoded by the method of an embedded type; " +
	"give the embedded field a name"

// findEmbeddedEncoder returns the embedded field from which the struct t may have inherited its
// encoding method, or nil.
func (b typeBuilder) findEmbeddedEncoder(t *typeInfo) *field {
	method := gobEncoderType
	if t.enc == marshalerBinary {
		method = binaryMarshalerType
	}
	for f := range t.typ.Fields() {
		if !f.Anonymous {
			continue
		}
		ref := b.ref(f.Type)
		if has, _ := implements(ref.typ, method); has {
			return new(newField(f, ref))
		}
	}
	return nil
}

// lostBesideEncoder returns the name of a nonzero field that the struct at p does not encode, since
// its method encodes only an embedded field. It returns "" if there is none.
//
// Reflection does not say whether a method is inherited, so this compares what the two write.
func (t *typeInfo) lostBesideEncoder(p unsafe.Pointer) string {
	embedded := t.embeddedEncoder
	if embedded == nil {
		return ""
	}
	inner := embedded.deref(unsafe.Add(p, embedded.offset))
	if inner == nil {
		return ""
	}
	whole, err := t.marshal(p)
	part, _ := (&typeInfo{typ: embedded.typ, enc: t.enc}).marshal(inner)
	if err != nil || !sameBytesInAnyOrder(whole, part) {
		return ""
	}
	for f, value := range reflect.NewAt(t.typ, p).Elem().Fields() {
		if f.Index[0] != embedded.index && !value.IsZero() {
			return fmt.Sprint(t.typ, ".", f.Name)
		}
	}
	return embedded.lostBesideEncoder(inner)
}

// sameBytesInAnyOrder allows for a method that encodes a map in its random order.
func sameBytesInAnyOrder(a, b []byte) bool {
	if len(a) != len(b) {
		return false
	}
	var surplus [256]int // of each byte, in a over b
	for i := range a {
		surplus[a[i]]++
		surplus[b[i]]--
	}
	return surplus == [256]int{}
}
