package machinecheck

import (
	"math/big"
	"reflect"
	"time"
)

// equivalent compares two decoded values. It ignores the differences that a snapshot in JSON or
// gob may cause in a correct machine: a nil map or an empty one, the zone of a time, and the bytes
// of a type that encodes itself.
func equivalent(a, b reflect.Value) bool {
	if !a.IsValid() || !b.IsValid() {
		return a.IsValid() == b.IsValid()
	}
	if a.Type() != b.Type() {
		return false
	}
	if encodesItself(a.Type()) {
		return equivalentOpaque(a, b)
	}
	switch a.Kind() {
	case reflect.Pointer, reflect.Interface:
		return equivalent(a.Elem(), b.Elem())
	case reflect.Struct:
		for i := range a.NumField() {
			if a.Field(i).CanInterface() && !equivalent(a.Field(i), b.Field(i)) {
				return false
			}
		}
		return true
	case reflect.Slice, reflect.Array, reflect.Map:
		return a.Len() == b.Len() && equivalentElements(a, b)
	}
	return reflect.DeepEqual(a.Interface(), b.Interface())
}

func equivalentElements(a, b reflect.Value) bool {
	for key, element := range a.Seq2() {
		var other reflect.Value
		if a.Kind() == reflect.Map {
			other = b.MapIndex(key)
		} else {
			other = b.Index(int(key.Int()))
		}
		if !equivalent(element, other) {
			return false
		}
	}
	return true
}

// equivalentOpaque compares two values of a type that encodes itself.
func equivalentOpaque(a, b reflect.Value) bool {
	switch first := a.Interface().(type) {
	case time.Time:
		return first.Equal(b.Interface().(time.Time))
	case big.Rat:
		second := b.Interface().(big.Rat)
		return first.Cmp(&second) == 0
	}
	return reflect.DeepEqual(a.Interface(), b.Interface())
}
