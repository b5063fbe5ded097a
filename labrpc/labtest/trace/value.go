package trace

import (
	"bytes"
	"fmt"
	"math"
	"reflect"
	"slices"
	"strconv"
	"unicode/utf8"
)

// AppendValue appends v to dst as JSON that is meant for human readers:
//
//   - A struct is shown by its exported fields, or by the result of a method TraceValue() any.
//     Other values use their String method, if any.
//   - A struct inside an interface also gets the field "_", with the name of its type.
//   - Bytes that hold a labgob-encoded command are shown decoded. Other bytes are shown as text
//     or in hexadecimal.
//   - A number that JavaScript cannot represent exactly becomes a string.
//   - Lists, maps, strings and bytes are truncated after maxItems elements. A suffix then gives
//     the full length.
func AppendValue(dst []byte, v any, maxItems int) []byte {
	e := valueEncoder{maxItems: maxItems}
	return e.appendValue(dst, reflect.ValueOf(v), 0)
}

const (
	// maxDepth limits the nesting, since values may be cyclic.
	maxDepth = 24
	// maxSafeInteger is JavaScript's Number.MAX_SAFE_INTEGER.
	maxSafeInteger = 1<<53 - 1
)

// A valueEncoder implements [AppendValue].
type valueEncoder struct{ maxItems int }

// appendValue appends v, which is nested at the given depth.
func (e *valueEncoder) appendValue(dst []byte, v reflect.Value, depth int) []byte {
	if !v.IsValid() {
		return append(dst, "null"...)
	}
	if depth > maxDepth {
		return append(dst, `"…"`...)
	}
	return e.appendWithInfo(dst, v, typeInfoOf(v.Type()), depth)
}

// appendWithInfo is like appendValue, for a caller that already has the typeInfo of v.
func (e *valueEncoder) appendWithInfo(dst []byte, v reflect.Value, info *typeInfo,
	depth int) []byte {
	if info.useStringer {
		if text, ok := callString(v); ok {
			return e.appendText(dst, text)
		}
	}
	if info.isPacked {
		return e.appendValue(dst, reflect.ValueOf(v.Interface().(packed).TraceValue()), depth+1)
	}
	if v.CanInt() || v.CanUint() || v.CanFloat() {
		return appendNumber(dst, v)
	}
	switch v.Kind() {
	case reflect.Bool:
		return strconv.AppendBool(dst, v.Bool())
	case reflect.String:
		return e.appendText(dst, v.String())
	case reflect.Interface:
		return e.appendDynamic(dst, v.Elem(), depth)
	case reflect.Pointer:
		return e.appendValue(dst, v.Elem(), depth+1)
	case reflect.Struct:
		dst = append(dst, '{')
		dst = e.appendFields(dst, v, info, depth)
		return append(dst, '}')
	case reflect.Map:
		return e.appendMap(dst, v, depth)
	case reflect.Slice, reflect.Array:
		return e.appendList(dst, v, depth)
	default: // For channels, functions and the like, show only the type.
		return e.appendText(dst, v.Type().String())
	}
}

// callString calls the String method of v. ok is false if the method panics.
func callString(v reflect.Value) (text string, ok bool) {
	defer func() {
		if recover() != nil {
			text, ok = "", false
		}
	}()
	return v.Interface().(fmt.Stringer).String(), true
}

// appendNumber appends an integer or a float, in quotes unless JavaScript can read it exactly.
func appendNumber(dst []byte, v reflect.Value) []byte {
	var text string
	var isExact bool
	switch {
	case v.CanInt():
		text = strconv.FormatInt(v.Int(), 10)
		isExact = -maxSafeInteger <= v.Int() && v.Int() <= maxSafeInteger
	case v.CanUint():
		text = strconv.FormatUint(v.Uint(), 10)
		isExact = v.Uint() <= maxSafeInteger
	default:
		text = strconv.FormatFloat(v.Float(), 'g', -1, 64)
		isExact = !math.IsNaN(v.Float()) && !math.IsInf(v.Float(), 0)
	}
	if !isExact {
		return appendString(dst, text)
	}
	return append(dst, text...)
}

// appendText appends s as a JSON string, truncated if necessary.
func (e *valueEncoder) appendText(dst []byte, s string) []byte {
	prefix, note := e.truncate(s)
	return appendString(dst, prefix+note)
}

// truncate returns up to e.maxItems bytes of s, without splitting a rune. If that is not all of s,
// it also returns a note with the full length.
func (e *valueEncoder) truncate(s string) (prefix, note string) {
	if len(s) <= e.maxItems {
		return s, ""
	}
	end := e.maxItems
	minEnd := max(0, end-utf8.UTFMax)
	for end > minEnd && !utf8.RuneStart(s[end]) {
		end--
	}
	return s[:end], fmt.Sprintf("… (%d bytes)", len(s))
}

// appendDynamic appends the dynamic value of an interface. A named struct gets its type name as
// the first field, as in {"_":"PutArgs","Key":"k"}.
func (e *valueEncoder) appendDynamic(dst []byte, v reflect.Value, depth int) []byte {
	for v.Kind() == reflect.Pointer && !v.IsNil() && !typeInfoOf(v.Type()).useStringer {
		v = v.Elem()
	}
	if v.Kind() != reflect.Struct || v.Type().Name() == "" {
		return e.appendValue(dst, v, depth+1)
	}
	dst = append(dst, `{"_":`...)
	dst = appendString(dst, v.Type().Name())
	dst = e.appendFields(dst, v, typeInfoOf(v.Type()), depth+1)
	return append(dst, '}')
}

// appendFields appends the fields of the struct v to the unfinished JSON object at the end of dst.
func (e *valueEncoder) appendFields(dst []byte, v reflect.Value, info *typeInfo,
	depth int) []byte {
	for _, field := range info.fields {
		if dst[len(dst)-1] != '{' {
			dst = append(dst, ',')
		}
		dst = append(dst, field.jsonPrefix...)
		value := v.FieldByIndex(field.index)
		if field.scalarInfo != nil {
			dst = e.appendWithInfo(dst, value, field.scalarInfo, depth+1)
		} else {
			dst = e.appendValue(dst, value, depth+1)
		}
	}
	return dst
}

// appendMap appends a map as a JSON object, sorted by the text of its keys.
func (e *valueEncoder) appendMap(dst []byte, v reflect.Value, depth int) []byte {
	type member struct{ key, value []byte }
	var members []member
	for it := v.MapRange(); it.Next(); {
		key := e.appendValue(nil, it.Key(), depth+1)
		if key[0] != '"' { // JSON requires keys to be strings.
			key = appendString(nil, string(key))
		}
		members = append(members, member{key: key, value: e.appendValue(nil, it.Value(), depth+1)})
	}
	slices.SortFunc(members, func(a, b member) int { return bytes.Compare(a.key, b.key) })

	dst = append(dst, '{')
	for i, m := range members {
		if i > 0 {
			dst = append(dst, ',')
		}
		if i == e.maxItems {
			dst = fmt.Appendf(dst, `"…":"%d in all"`, len(members))
			break
		}
		dst = append(dst, m.key...)
		dst = append(dst, ':')
		dst = append(dst, m.value...)
	}
	return append(dst, '}')
}

// appendList appends a slice or an array.
func (e *valueEncoder) appendList(dst []byte, v reflect.Value, depth int) []byte {
	if v.Kind() == reflect.Slice && v.IsNil() {
		return append(dst, "null"...)
	}
	if v.Type().Elem() == reflect.TypeFor[byte]() {
		return e.appendBytes(dst, v, depth)
	}

	dst = append(dst, '[')
	for i := range v.Len() {
		if i > 0 {
			dst = append(dst, ',')
		}
		if i == e.maxItems {
			dst = fmt.Appendf(dst, `"… (%d in all)"`, v.Len())
			break
		}
		dst = e.appendValue(dst, v.Index(i), depth+1)
	}
	return append(dst, ']')
}
