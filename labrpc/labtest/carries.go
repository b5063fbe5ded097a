package labtest

import (
	"fmt"
	"reflect"
	"strconv"
)

// carries reports whether a message has all the numbers and texts of an answer, whatever their
// types. Zeros and flags don't count, because most messages have some.
func carries(body, answer any) bool {
	const deepest = 8 // an answer may point to itself
	missing := map[string]bool{}
	eachValue(reflect.ValueOf(answer), deepest, func(v string) { missing[v] = true })
	if len(missing) == 0 {
		return false
	}
	eachValue(reflect.ValueOf(body), deepest, func(v string) { delete(missing, v) })
	return len(missing) == 0
}

// eachValue visits the numbers and texts in v that are not zero, down to a depth.
func eachValue(v reflect.Value, depth int, visit func(string)) {
	switch kind := v.Kind(); {
	case depth == 0 || !v.IsValid() || v.IsZero():
	case v.CanInt():
		visit(fmt.Sprint(v.Int()))
	case v.CanUint():
		visit(fmt.Sprint(v.Uint()))
	case v.CanFloat():
		visit(fmt.Sprint(v.Float()))
	case kind == reflect.String:
		visit(strconv.Quote(v.String()))
	case kind == reflect.Slice && v.Type().Elem().Kind() == reflect.Uint8:
		visit(strconv.Quote(string(v.Bytes())))
	case kind == reflect.Pointer, kind == reflect.Interface:
		eachValue(v.Elem(), depth-1, visit)
	case kind == reflect.Struct:
		for i := range v.NumField() {
			eachValue(v.Field(i), depth-1, visit)
		}
	case kind == reflect.Slice, kind == reflect.Array, kind == reflect.Map:
		for key, item := range v.Seq2() {
			if kind == reflect.Map {
				eachValue(key, depth-1, visit)
			}
			eachValue(item, depth-1, visit)
		}
	}
}
