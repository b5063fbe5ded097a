package play

import "reflect"

// Peek reads a nested, possibly unexported field by reflection. For example,
// Peek[int](server, "config", "Num") returns server.config.Num. The result is the zero value if
// the path leads through a nil pointer.
//
// Peek lets the page show a server's real state without adding accessors to the reference
// implementations. It takes no locks, so a server may only be read while the simulation is paused.
func Peek[T any](root any, path ...string) T {
	value := reflect.ValueOf(root)
	for _, name := range path {
		for value.Kind() == reflect.Pointer || value.Kind() == reflect.Interface {
			value = value.Elem()
		}
		if !value.IsValid() {
			var zero T
			return zero
		}

		value = value.FieldByName(name)
		if value.CanAddr() {
			// Package reflect refuses to return unexported fields. A Value rebuilt from the
			// field's address has no such restriction.
			value = reflect.NewAt(value.Type(), value.Addr().UnsafePointer()).Elem()
		}
	}
	return value.Interface().(T)
}
