package rsm

import (
	"reflect"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"6.824/labgob"
)

// JSON and gob skip a field that they don't know, so a renamed field of a state would restart as
// zero. So each snapshot lists the fields of the machine's type. This file makes that list, and
// extra_lostfields.go compares it with the type of the machine that is to restore the snapshot.

// A Dropper is a [Machine] that has renamed or removed exported fields of its state on purpose.
// Any other machine stops at a snapshot that has such a field, unless it has a new version: see
// [Versioned].
type Dropper interface {
	// MayDrop returns the former names of those fields, as in "Sum" or "Accounts.Balance". The name
	// "*" stands for all fields. It is for a machine whose snapshots don't depend on their names.
	MayDrop() []string
}

// envelopeWithFields is the version of a snapshot that lists the fields of a state.
const envelopeWithFields = 6

// A stateField is a field of a struct in a machine's state.
type stateField struct {
	Name     string
	Tag      string // its name in JSON, if a tag sets that
	Embedded bool   // JSON treats the fields of its struct as those of the outer one
	Holds    []int  // indexes in stateFields, one for each of the structsIn its type
}

func (f stateField) isExported() bool {
	first, _ := utf8.DecodeRuneInString(f.Name)
	return unicode.IsUpper(first)
}

// stateFields has the fields of each struct in a machine's state, if they are exported or lead to
// exported ones. The first element has only one field, without a name, for the machine itself.
type stateFields [][]stateField

// machineType describes the Go type of a machine.
type machineType struct {
	hash    uint64      // of the type, with its exported fields at any depth
	fields  stateFields // nil if there are none, or all may be dropped
	typ     reflect.Type
	mayDrop []string
}

func machineTypeOf(machine any) machineType {
	t := reflect.TypeOf(machine)
	m := machineType{typ: t,
		hash: labgob.Fingerprint(reflect.Zero(reflect.PointerTo(t)).Interface())}
	if d, ok := machine.(Dropper); ok {
		m.mayDrop = d.MayDrop()
	}
	if !slices.Contains(m.mayDrop, "*") {
		m.fields = listFields(t)
	}
	return m
}

// A fieldLister builds a stateFields.
type fieldLister struct {
	list    stateFields
	indexes map[reflect.Type]int // in list
	// packages has those that declare the machine and what it embeds. Unexported fields of other
	// packages lead to loggers, connections and the like.
	packages map[string]bool
}

func listFields(machine reflect.Type) stateFields {
	l := fieldLister{stateFields{nil}, map[reflect.Type]int{}, map[string]bool{}}
	for _, t := range structsIn(machine) {
		l.packages[t.PkgPath()] = true
		for _, f := range reflect.VisibleFields(t) {
			l.packages[f.PkgPath] = true
		}
	}
	roots := l.add(machine)
	if roots == nil {
		return nil
	}
	l.list[0] = []stateField{{Holds: roots}}
	return l.list
}

// add lists the structs in t, and returns their indexes, or nil if they lead to no exported field.
func (l *fieldLister) add(t reflect.Type) (indexes []int) {
	if !l.leadsToExported(t, map[reflect.Type]bool{}) {
		return nil
	}
	for _, s := range structsIn(t) {
		if _, listed := l.indexes[s]; !listed {
			l.addStruct(s)
		}
		indexes = append(indexes, l.indexes[s])
	}
	return indexes
}

func (l *fieldLister) addStruct(t reflect.Type) {
	index := len(l.list)
	l.indexes[t], l.list = index, append(l.list, nil)
	for f := range t.Fields() {
		if !l.mayBeState(f) {
			continue
		}
		field := describeField(f)
		field.Holds = l.add(f.Type)
		if f.IsExported() || field.Holds != nil {
			l.list[index] = append(l.list[index], field)
		}
	}
}

func (l *fieldLister) leadsToExported(t reflect.Type, seen map[reflect.Type]bool) bool {
	for _, s := range structsIn(t) {
		if seen[s] {
			continue
		}
		seen[s] = true
		for f := range s.Fields() {
			if l.mayBeState(f) && (f.IsExported() || l.leadsToExported(f.Type, seen)) {
				return true
			}
		}
	}
	return false
}

func (l *fieldLister) mayBeState(f reflect.StructField) bool {
	kind := f.Type.Kind()
	reachable := f.IsExported() || f.Anonymous || l.packages[f.PkgPath]
	return reachable && kind != reflect.Func && kind != reflect.Chan
}

// describeField returns a field without its Holds.
func describeField(f reflect.StructField) stateField {
	tag, _, _ := strings.Cut(f.Tag.Get("json"), ",")
	t := f.Type
	if t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	embedded := f.Anonymous && tag == "" && t.Kind() == reflect.Struct
	return stateField{Name: f.Name, Tag: tag, Embedded: embedded}
}

// structsIn returns t if it is a struct, and otherwise the structs that it points to or contains as
// keys and elements.
func structsIn(t reflect.Type, outer ...reflect.Type) []reflect.Type {
	if slices.Contains(outer, t) { // such as type T []T
		return nil
	}
	switch outer = append(outer, t); t.Kind() {
	case reflect.Struct:
		return []reflect.Type{t}
	case reflect.Pointer, reflect.Slice, reflect.Array:
		return structsIn(t.Elem(), outer...)
	case reflect.Map:
		return append(structsIn(t.Elem(), outer...), structsIn(t.Key(), outer...)...)
	}
	return nil
}
