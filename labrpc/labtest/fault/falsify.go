package fault

import (
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"
)

// A mutationKind is a way in which [falsify] can change an integer.
type mutationKind int

const (
	addOne mutationKind = iota
	subtractOne
	useEarlierValue

	mutationCount = 3
)

// falsify changes one part of the message that body points to, and returns a description such as
// "Term is 4, not 3". It returns "" if it can't make the change.
//
// n selects the change: 1 to 3 change the first part, 4 to 6 the second, and so on, cyclically.
// The three changes of an integer add one, subtract one, or reuse a value from an earlier message.
// A boolean is always negated, and a part of any other type always gets the value that it had in
// one of the earlier messages.
func falsify(body any, n int, earlier []any) string {
	parts := partsOf(body)
	if len(parts) == 0 {
		return ""
	}
	part := parts[(n-1)/mutationCount%len(parts)]
	mutation := mutationKind((n - 1) % mutationCount)
	delta := int64(1)
	if mutation == subtractOne {
		delta = -1
	}

	value := part.value
	before := describeValue(value)
	switch {
	case value.Kind() == reflect.Bool:
		value.SetBool(!value.Bool())
	case value.CanInt() && mutation != useEarlierValue:
		value.SetInt(value.Int() + delta)
	case value.CanUint() && mutation != useEarlierValue:
		value.SetUint(value.Uint() + uint64(delta))
	default:
		old, found := part.earlierValue(earlier)
		if !found {
			return ""
		}
		value.Set(old)
	}
	if part.store != nil {
		part.store()
	}
	name := strings.TrimPrefix(part.path, ".")
	return fmt.Sprintf("%s is %s, not %s", name, describeValue(value), before)
}

// A messagePart is a value inside a message that can be changed.
type messagePart struct {
	path  string // the selectors that lead to the value, such as ".Entries[0].Term"
	value reflect.Value
	store func() // encodes the value again if it is a part of an encoded field; otherwise nil
}

// An encoded is a pointer to a field that holds an encoding, such as the entries of Raft's appends.
type encoded interface {
	TraceValue() any
	SetTraceValue(any)
}

// appendEncodedParts appends the parts of the value that an encoded field stands for.
func appendEncodedParts(parts []messagePart, path string, field encoded) []messagePart {
	decoded := reflect.ValueOf(field.TraceValue())
	value := reflect.New(decoded.Type()).Elem()
	value.Set(decoded)
	for _, part := range appendParts(nil, path, value) {
		part.store = func() { field.SetTraceValue(value.Interface()) }
		parts = append(parts, part)
	}
	return parts
}

// earlierValue searches the earlier messages, newest first, for a value of this part that differs
// from the current value. It returns that value, and whether it found one.
func (p messagePart) earlierValue(earlier []any) (reflect.Value, bool) {
	for _, body := range slices.Backward(earlier) {
		for _, old := range partsOf(body) {
			isSamePart := old.path == p.path && old.value.Type() == p.value.Type()
			if isSamePart && !reflect.DeepEqual(old.value.Interface(), p.value.Interface()) {
				return old.value, true
			}
		}
	}
	return reflect.Value{}, false
}

// partsOf returns the parts of the message that body points to.
func partsOf(body any) []messagePart { return appendParts(nil, "", reflect.ValueOf(body)) }

// appendParts appends the parts of v, which is found at path. A struct contributes its exported
// fields. A slice or an array contributes its elements, and then counts as one more part as a
// whole.
func appendParts(parts []messagePart, path string, v reflect.Value) []messagePart {
	switch v.Kind() {
	case reflect.Pointer:
		if v.IsNil() {
			return parts
		}
		return appendParts(parts, path, v.Elem())
	case reflect.Struct:
		if v.CanSet() {
			if field, ok := reflect.TypeAssert[encoded](v.Addr()); ok {
				return appendEncodedParts(parts, path, field)
			}
		}
		for i := range v.NumField() {
			if member := v.Type().Field(i); member.IsExported() {
				parts = appendParts(parts, path+"."+member.Name, v.Field(i))
			}
		}
		return parts
	case reflect.Slice, reflect.Array:
		// A sequence of bytes, such as a hash, counts as a single value.
		if v.Type().Elem().Kind() != reflect.Uint8 {
			for i := range v.Len() {
				parts = appendParts(parts, fmt.Sprintf("%s[%d]", path, i), v.Index(i))
			}
		}
	}
	if v.CanSet() {
		parts = append(parts, messagePart{path: path, value: v})
	}
	return parts
}

// describeValue returns a short description of v. It includes no addresses, so that it is the same
// in every run.
func describeValue(v reflect.Value) string {
	switch v.Kind() {
	case reflect.Slice, reflect.Array, reflect.Map:
		if v.Type().Elem().Kind() == reflect.Uint8 {
			return fmt.Sprintf("%.8x", v)
		}
		return fmt.Sprintf("%d long", v.Len())
	case reflect.String:
		return strconv.Quote(v.String())
	case reflect.Interface:
		return "another one"
	}
	return fmt.Sprint(v)
}
