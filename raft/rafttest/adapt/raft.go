package adapt

import (
	"reflect"
	"unsafe"

	"6.824/labrpc/labtest/sim"
)

// Services returns what has RPC handlers in a server of the course's later labs: the server and
// its Raft, which is the field, usually rf, whose type has the method GetState.
func Services(p *sim.Process, server any) []any {
	services := Handlers(server)
	for _, rf := range services[1:] {
		Tell(p, rf)
	}
	return services
}

// Handlers is [Services] outside a simulation.
func Handlers(server any) []any {
	services := []any{server}
	v := reflect.ValueOf(server)
	if v.Kind() != reflect.Pointer || v.IsNil() || v.Elem().Kind() != reflect.Struct {
		return services
	}
	v = v.Elem()
	for _, f := range v.Fields() {
		if !f.Type().Implements(reflect.TypeFor[interface{ GetState() (int, bool) }]()) {
			continue
		}
		// an unexported field can be read only through its address
		f = reflect.NewAt(f.Type(), unsafe.Pointer(f.UnsafeAddr())).Elem()
		if !f.IsNil() {
			return append(services, f.Interface())
		}
	}
	return services
}
