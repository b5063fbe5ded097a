package tester

import (
	"bytes"
	"fmt"
	"reflect"
	"strings"
	"sync"

	"6.5840/labgob"
)

// local are services that are called without a network. Arguments and replies are copied, as if
// they came from another process.
type local struct {
	mu       sync.Mutex
	services []any
	stop     func()       // the goroutines of a server, in a simulation
	within   func(func()) // calls a function with a server's variables; may be nil
}

func (l *local) get() []any {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.services
}

func (l *local) set(services []any) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.services = services
}

// call calls a method, "rfsrv.GetStateRPC" say, and reports whether there is a service of that
// name. It panics if the service has no such method.
func (l *local) call(name string, args, reply any) bool {
	service, method, _ := strings.Cut(name, ".")
	for _, s := range l.get() {
		if reflect.Indirect(reflect.ValueOf(s)).Type().Name() != service {
			continue
		}
		f := reflect.ValueOf(s).MethodByName(method)
		if !f.IsValid() || f.Type().NumIn() != 2 || f.Type().In(1).Kind() != reflect.Pointer {
			panic(fmt.Sprintf("tester: %T has no method %s(args, *reply)", s, method))
		}
		to := f.Type().In(0)
		if to.Kind() == reflect.Pointer {
			to = to.Elem()
		}
		in, out := reflect.New(to), reflect.New(f.Type().In(1).Elem())
		copyTo(in.Interface(), args)
		if f.Type().In(0).Kind() != reflect.Pointer {
			in = in.Elem()
		}
		call := func() { f.Call([]reflect.Value{in, out}) }
		if l.within != nil {
			l.within(call)
		} else {
			call()
		}
		copyTo(reply, out.Interface())
		return true
	}
	return false
}

// copyTo copies a value by encoding it.
func copyTo(to, from any) {
	var b bytes.Buffer
	if err := labgob.NewEncoder(&b).Encode(from); err != nil {
		panic(fmt.Sprintf("tester: %T: %v", from, err))
	}
	if err := labgob.NewDecoder(&b).Decode(to); err != nil {
		panic(fmt.Sprintf("tester: %T: %v", to, err))
	}
}
