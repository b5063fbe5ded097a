package fault

import (
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"6.824/labrpc"
)

// The Byzantine faults are "lie" and "twin". A lie changes little of what a machine says, since
// protocols ignore nonsense and fall for what is almost right (Winter et al., "Randomized Testing
// of Byzantine Fault Tolerant Algorithms", OOPSLA 2023). A twin makes a machine contradict itself
// (Bano et al., "Twins: BFT Systems Made Robust", OPODIS 2021).

// TwinOf returns the name of a machine's twin.
func TwinOf(name string) string { return name + twinSuffix }

const twinSuffix = "'"

// Liar reports whether f makes a machine, or its twin, a Byzantine one.
func (f *Fault) Liar(name string) bool {
	k := kinds[f.Kind]
	name = strings.TrimSuffix(name, twinSuffix)
	return k != nil && k.byzantine && (Among(f.Nodes, name) || Among(f.From, name))
}

// memory is how many messages of a kind a liar remembers.
const memory = 8

// Lie applies the active lies to a message that a hook sees. It says what has changed, "" if
// nothing has.
func (a *Active) Lie(m *labrpc.Message) (changed string) {
	from, to := m.From, m.To
	if m.Reply {
		from, to = to, from
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	kind := fmt.Sprint(from, " ", m.Method, " ", m.Reply)
	for _, f := range a.faults {
		if f.Kind == KindLie && f.onLink(from, to) && changed == "" {
			changed = lie(m.Body, f.N, a.said[kind])
		}
	}
	if changed == "" {
		a.said[kind] = append(a.said[kind], m.Body)
		if len(a.said[kind]) > memory {
			a.said[kind] = slices.Delete(a.said[kind], 0, 1)
		}
	}
	return changed
}

// lie changes the message that body points to in one place. N, from 1, chooses the place and what
// it becomes: three lies in a row are about one place. A number is one too high, one too low, or
// what it was in an earlier message. A truth value is wrong. Anything else is as it was earlier.
func lie(body any, n int, earlier []any) (changed string) {
	places := placesIn(body)
	if len(places) == 0 {
		return ""
	}
	p := places[(n-1)/3%len(places)]
	how := (n - 1) % 3
	before := text(p.value)
	switch {
	case p.value.Kind() == reflect.Bool:
		p.value.SetBool(!p.value.Bool())
	case how < 2 && p.value.CanInt():
		p.value.SetInt(p.value.Int() + int64(1-2*how))
	case how < 2 && p.value.CanUint():
		p.value.SetUint(p.value.Uint() + uint64(1-2*how))
	case !p.recall(earlier):
		return ""
	}
	return fmt.Sprintf("%s is %s, not %s", strings.TrimPrefix(p.name, "."), text(p.value), before)
}

// recall sets a place to the latest other value that it had in an earlier message. It reports
// whether there is one.
func (p place) recall(earlier []any) bool {
	for _, m := range slices.Backward(earlier) {
		for _, old := range placesIn(m) {
			if old.name == p.name && old.value.Type() == p.value.Type() &&
				!reflect.DeepEqual(old.value.Interface(), p.value.Interface()) {
				p.value.Set(old.value)
				return true
			}
		}
	}
	return false
}

// text describes a value in a few words, which are the same in every run.
func text(v reflect.Value) string {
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

// A place is a part of a message that a lie can change.
type place struct {
	name  string // its path in the message
	value reflect.Value
}

// placesIn lists the places in the message that body points to.
func placesIn(body any) (all []place) {
	var walk func(name string, v reflect.Value)
	walk = func(name string, v reflect.Value) {
		switch v.Kind() {
		case reflect.Pointer:
			if !v.IsNil() {
				walk(name, v.Elem())
			}
			return
		case reflect.Struct:
			for i := range v.NumField() {
				if f := v.Type().Field(i); f.IsExported() {
					walk(name+"."+f.Name, v.Field(i))
				}
			}
			return
		case reflect.Slice, reflect.Array:
			if v.Type().Elem().Kind() != reflect.Uint8 { // such as a digest: one value
				for i := range v.Len() {
					walk(fmt.Sprintf("%s[%d]", name, i), v.Index(i))
				}
			}
		}
		if v.CanSet() {
			all = append(all, place{name, v})
		}
	}
	walk("", reflect.ValueOf(body))
	return all
}
