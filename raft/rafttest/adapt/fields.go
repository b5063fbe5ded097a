package adapt

import (
	"fmt"
	"reflect"
	"strings"
)

// Fields returns a function that converts a struct of type From to a To, by the names of the
// fields. It returns an error if From lacks one of those that are needed, or if that has another
// type. Other fields may be missing on either side.
func Fields[From, To any](needed ...string) (convert func(From) To, err error) {
	from := reflect.TypeFor[From]()
	to := reflect.TypeFor[To]()
	if from == to {
		return func(v From) To { return any(v).(To) }, nil
	}
	if from.Kind() != reflect.Struct {
		return nil, fmt.Errorf("%v is not a struct", from)
	}
	type indexPair struct{ from, to int }
	var pairs []indexPair
	found := map[string]bool{}
	for i := range from.NumField() {
		f := from.Field(i)
		name := f.Name
		if later, ok := formerNames[name]; ok {
			name = later
		}
		ours, ok := to.FieldByName(name)
		if !ok || !f.IsExported() || found[name] {
			continue
		}
		if f.Type.ConvertibleTo(ours.Type) && f.Type.Kind() == ours.Type.Kind() {
			found[name] = true
			pairs = append(pairs, indexPair{from: i, to: ours.Index[0]})
		}
	}
	for _, name := range needed {
		if !found[name] {
			ours, _ := to.FieldByName(name)
			return nil, fmt.Errorf("%v has no field %s %v, as the course's %s has", from, name,
				strings.ReplaceAll(ours.Type.String(), "interface {}", "any"), to.Name())
		}
	}
	return func(v From) (w To) {
		source := reflect.ValueOf(v)
		target := reflect.ValueOf(&w).Elem()
		for _, p := range pairs {
			f := target.Field(p.to)
			f.Set(source.Field(p.from).Convert(f.Type()))
		}
		return w
	}, nil
}

// formerNames are names that fields had in the course until 2017.
var formerNames = map[string]string{"Index": "CommandIndex", "UseSnapshot": "SnapshotValid"}
