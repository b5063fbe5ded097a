package format

import (
	"fmt"
	"os"
	"reflect"
	"slices"
	"strings"
)

// Layout describes how a labgob.Codec stores the types of values: the names, order and kinds of
// their exported fields, a line each. A codec identifies fields by position, so data of one layout
// is misread with another. A test that compares the result with a copy for each version fails when
// a stored type changes without a new version.
//
// Layout does not see the concrete types in an interface, which the caller must list, or the
// encoding of a type that encodes itself.
func Layout(values ...any) string {
	var b strings.Builder
	for _, v := range values {
		b.WriteString(layout(reflect.TypeOf(v), "\n", nil) + "\n")
	}
	return b.String()
}

// layout describes t. newline begins a line at its depth, and outer has the types that contain it.
func layout(t reflect.Type, newline string, outer []reflect.Type) string {
	if t == nil {
		return "nil"
	}
	if slices.Contains(outer, t) {
		return t.String()
	}
	outer = append(outer, t)
	switch t.Kind() {
	case reflect.Pointer:
		return layout(t.Elem(), newline, outer)
	case reflect.Slice:
		return "[]" + layout(t.Elem(), newline, outer)
	case reflect.Array:
		return fmt.Sprintf("[%d]%s", t.Len(), layout(t.Elem(), newline, outer))
	case reflect.Map:
		return "map[" + layout(t.Key(), newline, outer) + "]" + layout(t.Elem(), newline, outer)
	case reflect.Struct:
		var text strings.Builder
		text.WriteString("struct")
		for f := range t.Fields() {
			if f.IsExported() {
				indent := newline + "\t"
				text.WriteString(indent + f.Name + " " + layout(f.Type, indent, outer))
			}
		}
		return text.String()
	}
	return t.Kind().String()
}

// CheckLayout returns an error unless the file testdata/layout-vN.txt, where N is version, has the
// [Layout] of values. It is for tests. If there is no such file, the error has its content.
func CheckLayout(version int, values ...any) error {
	path, got := fmt.Sprintf("testdata/layout-v%d.txt", version), Layout(values...)
	want, err := os.ReadFile(path)
	if err != nil {
		return fmt.Errorf("%w; for a new version, create it with:\n%s", err, got)
	}
	if got != strings.ReplaceAll(string(want), "\r\n", "\n") {
		return fmt.Errorf("the stored types differ from %s, so stored data would be misread: "+
			"keep the old types and that file, and add a version. They are now:\n%s", path, got)
	}
	return nil
}
