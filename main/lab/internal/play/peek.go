package play

import "reflect"

// Peek returns a field of v by the names on its path, or the zero value if the path leads through
// nil. It also reads unexported fields, so that a picture shows a server's real state and the
// references need no methods for that. Servers may be read only while the world stands still.
func Peek[T any](v any, path ...string) (field T) {
	at := reflect.ValueOf(v)
	for _, name := range path {
		for at.Kind() == reflect.Pointer || at.Kind() == reflect.Interface {
			at = at.Elem()
		}
		if !at.IsValid() {
			return field
		}
		at = at.FieldByName(name)
		if at.CanAddr() {
			at = reflect.NewAt(at.Type(), at.Addr().UnsafePointer()).Elem()
		}
	}
	return at.Interface().(T)
}
