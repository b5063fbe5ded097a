package labgob

import (
	"bytes"
	"encoding/gob"
	"maps"
	"reflect"
	"sync"
	"sync/atomic"
)

// A registration gives a type the name by which interface values refer to it.
type registration struct {
	name   string
	typ    reflect.Type // as registered, perhaps a pointer: what a decoded interface holds
	ref    *typeRef
	engine *engine // decodes a value sent by a Codec
	err    error   // why there is no engine
}

// registry mirrors the registry of encoding/gob, which that package does not export. It is
// copied on write.
var (
	registry   atomic.Pointer[map[string]*registration]
	registryMu sync.Mutex // held by writers
)

func init() {
	// The types that encoding/gob registers.
	for _, v := range []any{
		0, int8(0), int16(0), int32(0), int64(0),
		uint(0), uint8(0), uint16(0), uint32(0), uint64(0), uintptr(0),
		float32(0), float64(0), complex64(0), complex128(0), false, "",
		[]int(nil), []int8(nil), []int16(nil), []int32(nil), []int64(nil),
		[]uint(nil), []uint8(nil), []uint16(nil), []uint32(nil), []uint64(nil), []uintptr(nil),
		[]float32(nil), []float64(nil), []complex64(nil), []complex128(nil),
		[]bool(nil), []string(nil),
	} {
		t := reflect.TypeOf(v)
		addRegistration(defaultName(t), t)
	}
}

// Register records the type of value, so that values of the type can be sent in interfaces.
// Basic types and slices of them are registered already.
//
// Register also calls [gob.Register]. Like that function, it panics if the type is already
// registered under another name, and it is best called from an init function.
func Register(value any) {
	t := reflect.TypeOf(value)
	warnLowerCase(t)
	gob.Register(value)
	addRegistration(defaultName(t), t)
}

// RegisterName is like [Register] but uses the given name for the type.
func RegisterName(name string, value any) {
	t := reflect.TypeOf(value)
	warnLowerCase(t)
	gob.RegisterName(name, value)
	addRegistration(name, t)
}

// defaultName returns the name under which gob.Register records t.
func defaultName(t reflect.Type) string {
	if t.Name() == "" || t.PkgPath() == "" {
		return t.String()
	}
	return t.PkgPath() + "." + t.Name()
}

// addRegistration records a type that encoding/gob has accepted.
func addRegistration(name string, t reflect.Type) *registration {
	ref := typeRefOf(t)
	info := ref.typeInfo
	r := &registration{name: name, typ: t, ref: ref, err: info.err}
	if r.err == nil {
		r.engine, r.err = engineFor(info.wire, info)
	}
	registryMu.Lock()
	defer registryMu.Unlock()
	if old := info.reg.Load(); old != nil {
		return old // gob has checked that names and types are unique
	}
	names := map[string]*registration{}
	if old := registry.Load(); old != nil {
		maps.Copy(names, *old)
	}
	names[name] = r
	registry.Store(&names)
	info.reg.Store(r)
	return r
}

// registrationByName returns the registration of the given name, or nil.
func registrationByName(name []byte) *registration {
	if r := (*registry.Load())[string(name)]; r != nil {
		return r
	}
	if t := gobType(name); t != nil {
		return addRegistration(string(name), t)
	}
	for _, r := range *registry.Load() { // releases up to 3be58358 ignored gob.RegisterName
		if defaultName(r.typ) == string(name) {
			return r
		}
	}
	return nil
}

// registration returns the registration of t, or nil. It finds a type that only gob knows by its
// name, as a decoder will, so that nothing is written that the next process can't read.
func (t *typeInfo) registration() *registration {
	if r := t.reg.Load(); r != nil {
		return r
	}
	return registrationByName(gobName(t.typ))
}

// gobInterface begins a message of gob that is an interface value. The type's name follows.
const gobInterface = "\x10\x00"

// gobName returns the name under which encoding/gob sends t in an interface, or nil.
func gobName(t reflect.Type) (name []byte) {
	defer func() { _ = recover() }() // an encoding method may panic for a zero value
	var buf bytes.Buffer
	if v := reflect.New(t).Interface(); gob.NewEncoder(&buf).Encode(&v) == nil {
		_, length := readUint(buf.Bytes())
		d := decoder{b: buf.Bytes(), off: length + len(gobInterface)}
		name, _ = d.bytes()
	}
	return name
}

// gobType returns the type that encoding/gob has registered under name, or nil. Gob returns a
// value of that type only for input that fits it. But its decoder lists each type that it has
// tried, so gobType offers it a bool under that name, and reads the unexported list.
func gobType(name []byte) reflect.Type {
	const aBool = "\x02\x02\x00\x00" // the type's id, a length, and false
	message := append(appendBytes([]byte(gobInterface), name), aBool...)
	dec := gob.NewDecoder(bytes.NewReader(appendBytes(nil, message)))
	_ = dec.Decode(new(any))
	if tried := reflect.ValueOf(dec).Elem().FieldByName("decoderCache"); tried.IsValid() {
		for key := range reflect.NewAt(tried.Type(), tried.Addr().UnsafePointer()).Elem().Seq() {
			if t, _ := key.Interface().(reflect.Type); t != reflect.TypeFor[*any]() {
				return t
			}
		}
	}
	return nil
}
