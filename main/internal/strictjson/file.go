package strictjson

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"reflect"
	"slices"
	"strings"

	"6.824/labgob/format"
	"6.824/labrpc/labtest/textfile"
	"6.824/labrpc/labtest/words"
)

// DecodeFile decodes the contents of a file, as any editor may have saved it, into the struct that
// to points to, all of whose fields need tags. A field that is repeated, misspelt or null is an
// error, and so is a "version" that is not from 1 to latest. Other fields, such as a comment, are
// ignored. what names the kind of file, as for [format.Check].
//
// The result lists the fields that the file lacks and [json.Marshal] would write, as in
// "entries.s0.addr".
func DecodeFile(what string, text []byte, latest int, to any) (missing []string, err error) {
	text, _ = io.ReadAll(textfile.Decode(bytes.NewReader(text))) // memory does not fail
	if _, err := Members(text); err != nil {
		if e, ok := errors.AsType[*json.SyntaxError](err); ok {
			line := 1 + bytes.Count(text[:e.Offset], []byte("\n"))
			return nil, fmt.Errorf("line %d: %w", line, err)
		}
		return nil, err
	}
	if err := checkVersion(what, text, latest); err != nil {
		return nil, err
	}
	if err := json.Unmarshal(text, to); err != nil {
		if e, ok := errors.AsType[*json.UnmarshalTypeError](err); ok {
			return nil, fmt.Errorf("%q can't be this %s", e.Field, e.Value)
		}
		return nil, err
	}
	kept, err := json.Marshal(to)
	if err != nil {
		return nil, err
	}
	return compare("", text, kept, reflect.TypeOf(to).Elem())
}

func checkVersion(what string, object []byte, latest int) error {
	head := struct{ Version int }{latest}
	if json.Unmarshal(object, &head) != nil || head.Version < 1 {
		return fmt.Errorf(`"version" is damaged: this release writes %d`, latest)
	}
	return format.Check(what, head.Version, latest)
}

// compare compares the value that a file has at a path with what its type t has kept of it.
func compare(path string, read, kept []byte, t reflect.Type) (missing []string, err error) {
	if string(read) == "null" && string(kept) != "null" {
		return nil, fmt.Errorf("%q is null", path)
	}
	have, err := parts(path, read)
	if err != nil {
		return nil, err
	}
	fields := fieldsOf(t)
	absent := slices.DeleteFunc(slices.Sorted(maps.Keys(fields)),
		func(name string) bool { return have[name] != nil })
	for _, name := range slices.Sorted(maps.Keys(have)) {
		if near := words.Near(name, absent); fields[name] == nil && len(near) > 0 {
			return nil, fmt.Errorf("unknown field %.80q; did you mean %q?", join(path, name),
				near[0])
		}
	}
	want, _ := parts(path, kept) // Marshal repeats nothing
	for _, name := range slices.Sorted(maps.Keys(want)) {
		if have[name] == nil {
			missing = append(missing, join(path, name))
			continue
		}
		inner := fields[name]
		if inner == nil { // t is a slice or a map
			inner = t.Elem()
		}
		more, err := compare(join(path, name), have[name], want[name], inner)
		if err != nil {
			return nil, err
		}
		missing = append(missing, more...)
	}
	return missing, nil
}

func join(path, name string) string { return strings.TrimPrefix(path+"."+name, ".") }

// parts returns the elements of an array by index, or the members of an object by name. The names
// are in lower case, since package json ignores case.
func parts(path string, value []byte) (map[string][]byte, error) {
	all := map[string][]byte{}
	var elements []json.RawMessage
	_ = json.Unmarshal(value, &elements) // any other value has none
	for i, element := range elements {
		all[fmt.Sprint(i)] = element
	}
	members, _ := Members(value) // likewise
	for _, m := range members {
		name := strings.ToLower(m.Name)
		if all[name] != nil {
			return nil, fmt.Errorf("%.80q is there twice", join(path, m.Name))
		}
		all[name] = m.Value
	}
	return all, nil
}

// fieldsOf returns the types of a struct's fields, by the names in their tags, in lower case.
func fieldsOf(t reflect.Type) map[string]reflect.Type {
	fields := map[string]reflect.Type{}
	if t.Kind() == reflect.Struct {
		for _, field := range reflect.VisibleFields(t) {
			if name, _, _ := strings.Cut(field.Tag.Get("json"), ","); name != "" {
				fields[strings.ToLower(name)] = field.Type
			}
		}
	}
	return fields
}
