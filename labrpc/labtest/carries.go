package labtest

import (
	"fmt"
	"reflect"
	"strconv"
)

// carries reports whether a message has all the values of an answer, and there is at least one.
func carries(body any, answer map[string]bool) bool {
	has := valuesOf(body)
	for v := range answer {
		if !has[v] {
			return false
		}
	}
	return len(answer) > 0
}

// valuesOf returns the set of the numbers and texts in x, whatever their types. Zeros and flags
// don't count, because most messages have some.
func valuesOf(x any) map[string]bool {
	const deepest = 8 // x may point to itself
	values := map[string]bool{}
	eachValue(reflect.ValueOf(x), deepest, func(v string) { values[v] = true })
	return values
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
