// Package stale finds old values in a reply. A sender omits zero fields, so a caller that reuses
// its variable may see what an earlier reply has left there.
package stale

import "reflect"

// Watch makes a new *labrpc.Network pass an error that wraps a [Field] to report, for each reply
// that has kept an old value. Package labrpc sets it. Such a call has succeeded, so it is no matter
// for Options.Mistaken.
var Watch func(network any, report func(error))

// A Field is the name of one that has kept its old value.
type Field string

func (f Field) Error() string { return "reply." + string(f) + " has kept an old value" }

// In returns a field that is set in the reply as its caller has it, and was not as it was sent. It
// returns "" if there is none.
func In(got, sent reflect.Value) Field {
	got, sent = reflect.Indirect(got), reflect.Indirect(sent)
	if got.Kind() != reflect.Struct || sent.Kind() != reflect.Struct {
		return ""
	}
	for field, is := range got.Fields() {
		twin, ok := sent.Type().FieldByName(field.Name)
		if !ok || len(twin.Index) > 1 || !field.IsExported() {
			continue
		}
		was := sent.Field(twin.Index[0])
		if inner := In(is, was); inner != "" {
			return Field(field.Name) + "." + inner
		} else if isOld(is, was) {
			return Field(field.Name)
		}
	}
	return ""
}

func isOld(is, was reflect.Value) bool {
	switch is.Kind() {
	case reflect.Struct, reflect.Pointer: // their fields decide
		return false
	case reflect.Map, reflect.Slice:
		return was.Kind() == is.Kind() && is.Len() > was.Len()
	}
	return was.IsZero() && !is.IsZero()
}
