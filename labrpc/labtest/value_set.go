package labtest

import (
	"fmt"
	"reflect"
	"strconv"
)

// A valueSet holds the numbers and strings that occur in a Go value, in printed form. It is used
// to recognize a client's answer inside a message of a different type.
type valueSet map[string]bool

// valuesOf returns the numbers and strings in x. It ignores booleans and zero values, because they
// occur in most messages and would cause false matches. For example, Reply{OK: true, Key: "x",
// Value: 7} yields `"x"` and `7`.
func valuesOf(x any) valueSet {
	const maxDepth = 8 // x may be cyclic
	values := valueSet{}
	values.collect(reflect.ValueOf(x), maxDepth)
	return values
}

// containsValues reports whether wanted is not empty and all its values occur in body.
func containsValues(body any, wanted valueSet) bool {
	present := valuesOf(body)
	for value := range wanted {
		if !present[value] {
			return false
		}
	}
	return len(wanted) > 0
}

// collect adds the non-zero numbers and strings in v, descending at most depth levels.
func (s valueSet) collect(v reflect.Value, depth int) {
	if depth == 0 || !v.IsValid() || v.IsZero() {
		return
	}
	if text, ok := formatScalar(v); ok {
		s[text] = true
		return
	}

	switch v.Kind() {
	case reflect.Pointer, reflect.Interface:
		s.collect(v.Elem(), depth-1)
	case reflect.Struct:
		for i := range v.NumField() {
			s.collect(v.Field(i), depth-1)
		}
	case reflect.Slice, reflect.Array:
		for i := range v.Len() {
			s.collect(v.Index(i), depth-1)
		}
	case reflect.Map:
		for key, item := range v.Seq2() {
			s.collect(key, depth-1)
			s.collect(item, depth-1)
		}
	}
}

// formatScalar formats a number, or quotes a string or byte slice. It returns false for other
// types.
func formatScalar(v reflect.Value) (string, bool) {
	switch {
	case v.CanInt():
		return fmt.Sprint(v.Int()), true
	case v.CanUint():
		return fmt.Sprint(v.Uint()), true
	case v.CanFloat():
		return fmt.Sprint(v.Float()), true
	case v.Kind() == reflect.String:
		return strconv.Quote(v.String()), true
	case v.Kind() == reflect.Slice && v.Type().Elem().Kind() == reflect.Uint8:
		return strconv.Quote(string(v.Bytes())), true
	}
	return "", false
}
