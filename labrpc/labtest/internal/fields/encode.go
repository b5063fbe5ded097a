package fields

import (
	"cmp"
	"fmt"
	"math"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"

	"6.824/labrpc/labtest/trace"
)

// Limits on the JSON for one field of a server.
const (
	maxDepth       = 8   // levels of nesting
	maxValues      = 600 // values in total, including nested ones
	maxItems       = 32  // elements shown per list or map, taken from the end
	maxMapSize     = 512 // size of the largest map whose entries are sorted and shown
	maxStringBytes = 96  // length of the longest string that is shown in full, in bytes
)

// An encoder writes one field of a server as abbreviated JSON.
type encoder struct {
	out        []byte
	serverPkg  string         // import path of the server's package
	rootTypes  []reflect.Type // the server's top-level structs; pointers to them are not followed
	start      time.Time      // times are written relative to start
	valuesLeft int            // number of values to write before the rest is elided
}

// writeValue writes v, which is nested at the given depth.
func (e *encoder) writeValue(v reflect.Value, depth int) {
	e.valuesLeft--
	if e.valuesLeft < 0 || depth > maxDepth {
		e.writeString("…")
		return
	}
	switch {
	case !v.IsValid():
		e.out = append(e.out, "null"...)
	case v.Type() == reflect.TypeFor[time.Duration]():
		e.writeString(time.Duration(v.Int()).String())
	case v.Kind() == reflect.Bool:
		e.out = strconv.AppendBool(e.out, v.Bool())
	case v.CanInt():
		e.writeInt(v.Int())
	case v.CanUint():
		e.out = trace.AppendValue(e.out, v.Uint(), maxStringBytes)
	case v.CanFloat():
		e.out = trace.AppendValue(e.out, v.Float(), maxStringBytes)
	case v.Kind() == reflect.String:
		e.writeString(v.String())
	default:
		e.writeComposite(v, depth)
	}
}

// writeInt writes n. Small numbers take a fast path. Large numbers go through trace.AppendValue,
// which quotes them if JavaScript could not represent them exactly.
func (e *encoder) writeInt(n int64) {
	if math.MinInt32 <= n && n <= math.MaxInt32 {
		e.out = strconv.AppendInt(e.out, n, 10)
		return
	}
	e.out = trace.AppendValue(e.out, n, maxStringBytes)
}

// writeString writes s. It elides the middle of a long string and keeps the end, because stored
// values often grow by appending.
func (e *encoder) writeString(s string) {
	const headBytes, tailBytes = maxStringBytes / 3, maxStringBytes / 2
	if len(s) > maxStringBytes {
		s = fmt.Sprintf("%s…%s (%d bytes)", s[:headBytes], s[len(s)-tailBytes:], len(s))
		s = strings.ToValidUTF8(s, "") // The cuts may have split characters.
	}
	e.out = appendString(e.out, s)
}

// appendString appends all of s to dst as a JSON string.
func appendString(dst []byte, s string) []byte { return trace.AppendValue(dst, s, len(s)) }

// writeKey begins the next member of the JSON object that is being written.
func (e *encoder) writeKey(name string) {
	if e.out[len(e.out)-1] != '{' {
		e.out = append(e.out, ',')
	}
	e.writeString(name)
	e.out = append(e.out, ':')
}

// writeComposite writes a pointer, interface, struct, map or list. For some values it writes only
// the name of the type: values that are not server state, such as locks and channels, pointers to
// the server's top-level structs, and complex numbers.
func (e *encoder) writeComposite(v reflect.Value, depth int) {
	t := v.Type()
	pointsToRoot := t.Kind() == reflect.Pointer && slices.Contains(e.rootTypes, t.Elem())
	if !isServerState(t, e.serverPkg) || pointsToRoot || v.CanComplex() {
		e.writeString(t.String())
		return
	}
	switch t.Kind() {
	case reflect.Pointer, reflect.Interface:
		e.writeValue(v.Elem(), depth+1)
	case reflect.Struct:
		e.writeStruct(v, depth)
	case reflect.Map:
		e.writeMap(v, depth)
	default:
		e.writeList(v, depth)
	}
}

// writeStruct writes a struct as a JSON object. A time.Time is written as an offset from e.start,
// and a type of sync/atomic as the value that it holds.
func (e *encoder) writeStruct(v reflect.Value, depth int) {
	t := v.Type()
	if !v.CanAddr() {
		addressable := reflect.New(t).Elem()
		addressable.Set(v)
		v = addressable
	}
	switch {
	case t == reflect.TypeFor[time.Time]() && v.IsZero():
		e.writeString("never")
	case t == reflect.TypeFor[time.Time]():
		e.writeString(trace.Stamp(v.Interface().(time.Time).Sub(e.start)))
	case t.PkgPath() == "sync/atomic":
		e.writeValue(v.Addr().MethodByName("Load").Call(nil)[0], depth+1)
	default:
		e.out = append(e.out, '{')
		for i, f := range structInfoOf(t).fields {
			if f.Name != "_" && isServerState(f.Type, e.serverPkg) {
				e.writeKey(f.Name)
				e.writeValue(makeReadable(v.Field(i)), depth+1)
			}
		}
		e.out = append(e.out, '}')
	}
}

// writeList writes a slice or an array. A long list becomes an object with the length and the last
// elements by index, as in {"…":"100 in all","68":1,"69":1,...}.
func (e *encoder) writeList(v reflect.Value, depth int) {
	if v.Type().Elem() == reflect.TypeFor[byte]() {
		e.writeBytes(v)
		return
	}

	length := v.Len()
	if length > maxItems {
		e.out = fmt.Appendf(e.out, `{"…":"%d in all"`, length)
		for i := length - maxItems; i < length; i++ {
			e.writeKey(strconv.Itoa(i))
			e.writeValue(v.Index(i), depth+1)
		}
		e.out = append(e.out, '}')
		return
	}

	e.out = append(e.out, '[')
	for i := range length {
		if i > 0 {
			e.out = append(e.out, ',')
		}
		e.writeValue(v.Index(i), depth+1)
	}
	e.out = append(e.out, ']')
}

// writeBytes writes a short byte array, which is probably a hash, in hexadecimal. For byte slices
// and long arrays it writes only the length.
func (e *encoder) writeBytes(v reflect.Value) {
	if v.Kind() != reflect.Array || v.Len() > maxStringBytes {
		e.writeString(fmt.Sprintf("%d bytes", v.Len()))
		return
	}
	data := make([]byte, v.Len())
	reflect.Copy(reflect.ValueOf(data), v)
	e.writeString(fmt.Sprintf("%x", data))
}

// writeMap writes the last entries of a map, in the order of their keys. If it omits entries, it
// adds the size of the map under the key "…".
func (e *encoder) writeMap(v reflect.Value, depth int) {
	type entry struct {
		key   string
		value reflect.Value
	}
	var entries []entry
	if v.Len() <= maxMapSize && depth < maxDepth {
		for it := v.MapRange(); it.Next(); {
			entries = append(entries, entry{key: e.formatMapKey(it.Key()), value: it.Value()})
		}
	}
	// Shorter keys come first, so that numbers are sorted by value.
	slices.SortFunc(entries, func(a, b entry) int {
		return cmp.Or(cmp.Compare(len(a.key), len(b.key)), cmp.Compare(a.key, b.key))
	})
	entries = entries[max(0, len(entries)-maxItems):]

	e.out = append(e.out, '{')
	if len(entries) < v.Len() {
		e.out = fmt.Appendf(e.out, `"…":"%d in all"`, v.Len())
	}
	for _, entry := range entries {
		e.writeKey(entry.key)
		e.writeValue(entry.value, depth+1)
	}
	e.out = append(e.out, '}')
}

// formatMapKey returns the key of a map entry as plain text.
func (e *encoder) formatMapKey(key reflect.Value) string {
	if key.Kind() == reflect.String {
		return key.String()
	}
	keyEncoder := *e
	keyEncoder.out = nil
	keyEncoder.valuesLeft = maxItems
	// Allow only one level of nesting, because a key may point back to the map.
	keyEncoder.writeValue(key, maxDepth-1)
	return strings.ReplaceAll(string(keyEncoder.out), `"`, "")
}
