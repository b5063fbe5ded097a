package trace

import (
	"fmt"
	"reflect"
	"sync"
)

// A typeInfo caches what [AppendValue] needs to know about a type, since reflection is slow.
type typeInfo struct {
	useStringer bool        // whether values are shown by their String method
	isPacked    bool        // whether the type is a packed
	fields      []fieldInfo // exported fields, if the type is a struct
}

// A packed is a struct that holds an encoding, and is shown by the value that this stands for.
type packed interface{ TraceValue() any }

// A fieldInfo describes an exported field of a struct.
type fieldInfo struct {
	index      []int  // argument for reflect.Value.FieldByIndex
	jsonPrefix string // quoted name and colon, such as `"Term":`
	// scalarInfo describes the field's type if that is a boolean, number or string. For other
	// types it is nil. They may be recursive, so their typeInfo is looked up only when a value is
	// encoded.
	scalarInfo *typeInfo
}

var typeInfoCache sync.Map // map[reflect.Type]*typeInfo

// typeInfoOf returns the cached typeInfo for t, computing it if necessary.
func typeInfoOf(t reflect.Type) *typeInfo {
	if info, ok := typeInfoCache.Load(t); ok {
		return info.(*typeInfo)
	}
	info := &typeInfo{useStringer: shouldUseStringer(t)}
	if t.Kind() == reflect.Struct {
		info.isPacked = t.Implements(reflect.TypeFor[packed]())
		info.fields = exportedFields(t)
	}
	typeInfoCache.Store(t, info)
	return info
}

// shouldUseStringer reports whether values of type t are shown by their String method. For a
// struct or a pointer to one, that is the case only if all fields are unexported, as in time.Time.
func shouldUseStringer(t reflect.Type) bool {
	if t.Kind() == reflect.Interface || !t.Implements(reflect.TypeFor[fmt.Stringer]()) {
		return false
	}
	for t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	if t.Kind() != reflect.Struct {
		return true
	}
	return t.NumField() > 0 && len(exportedFields(t)) == 0
}

// exportedFields lists the exported fields of the struct type t. The fields of embedded structs
// are promoted, as in encoding/json.
func exportedFields(t reflect.Type) []fieldInfo {
	var fields []fieldInfo
	for _, field := range reflect.VisibleFields(t) {
		kind := field.Type.Kind()
		isEmbeddedStruct := field.Anonymous && kind == reflect.Struct
		if !field.IsExported() || isEmbeddedStruct || isBehindPointer(t, field.Index) {
			continue
		}
		info := fieldInfo{
			index:      field.Index,
			jsonPrefix: string(appendString(nil, field.Name)) + ":",
		}
		isBoolOrNumber := kind <= reflect.Complex128
		if isBoolOrNumber || kind == reflect.String {
			info.scalarInfo = typeInfoOf(field.Type)
		}
		fields = append(fields, info)
	}
	return fields
}

// isBehindPointer reports whether the field of t at index is promoted through an embedded pointer.
// Such a field cannot always be read, because the pointer may be nil.
func isBehindPointer(t reflect.Type, index []int) bool {
	for _, i := range index[:len(index)-1] {
		t = t.Field(i).Type
		if t.Kind() != reflect.Struct {
			return true
		}
	}
	return false
}
