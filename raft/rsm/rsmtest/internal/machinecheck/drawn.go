package machinecheck

import (
	"cmp"
	"reflect"
)

// changedField returns the path of the first place at which a decoded value differs from the drawn
// one, or "" if there is none. The path of the two values themselves is at.
func changedField(drawn, decoded reflect.Value, at string) string {
	switch {
	case !drawn.IsValid() || !decoded.IsValid():
		if drawn.IsValid() == decoded.IsValid() {
			return ""
		}
		return at
	case reflect.DeepEqual(drawn.Interface(), decoded.Interface()):
		return ""
	case drawn.Type() != decoded.Type() || encodesItself(drawn.Type()):
		return at
	}
	inner := ""
	switch drawn.Kind() {
	case reflect.Pointer, reflect.Interface:
		inner = changedField(drawn.Elem(), decoded.Elem(), at)
	case reflect.Struct:
		for f, value := range drawn.Fields() {
			if f.IsExported() && inner == "" {
				inner = changedField(value, decoded.FieldByIndex(f.Index), at+"."+f.Name)
			}
		}
	case reflect.Slice, reflect.Array:
		for i := 0; i < min(drawn.Len(), decoded.Len()) && inner == ""; i++ {
			inner = changedField(drawn.Index(i), decoded.Index(i), at)
		}
	}
	return cmp.Or(inner, at)
}

// copyAsDrawn returns an exact copy of an operation. A machine may keep an operation's memory and
// change it, and draw may return that memory again.
func copyAsDrawn(op any) any {
	pointerCopies{}.unshare(reflect.ValueOf(&op).Elem(), true)
	return op
}

// pointerCopies maps each pointer to its copy.
type pointerCopies map[any]reflect.Value

// unshare replaces the memory that the variable v refers to with a copy. Unless v is exported, its
// pointers stay: types such as time.Time and netip.Addr compare them.
func (copies pointerCopies) unshare(v reflect.Value, exported bool) {
	if v.IsZero() {
		return
	}
	switch v.Kind() {
	case reflect.Pointer:
		if exported {
			v.Set(copies.ofPointer(v))
		}
	case reflect.Interface:
		v.Set(copies.of(v.Elem(), exported))
	case reflect.Struct:
		for f, field := range v.Fields() {
			settable := reflect.NewAt(f.Type, field.Addr().UnsafePointer()).Elem()
			copies.unshare(settable, exported && f.IsExported())
		}
	case reflect.Map:
		own := reflect.MakeMap(v.Type())
		for key, element := range v.Seq2() {
			own.SetMapIndex(key, copies.of(element, exported))
		}
		v.Set(own)
	case reflect.Slice:
		v.Set(reflect.AppendSlice(reflect.MakeSlice(v.Type(), 0, v.Len()), v))
		fallthrough
	case reflect.Array:
		for i := range v.Len() {
			copies.unshare(v.Index(i), exported)
		}
	}
}

func (copies pointerCopies) of(v reflect.Value, exported bool) reflect.Value {
	own := reflect.New(v.Type()).Elem()
	own.Set(v)
	copies.unshare(own, exported)
	return own
}

func (copies pointerCopies) ofPointer(p reflect.Value) reflect.Value {
	own, copied := copies[p.Interface()]
	if !copied {
		own = reflect.New(p.Type().Elem())
		copies[p.Interface()] = own
		own.Elem().Set(p.Elem())
		copies.unshare(own.Elem(), true)
	}
	return own
}
