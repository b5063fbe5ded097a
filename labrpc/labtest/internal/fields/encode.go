package fields

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"

	"6.824/labrpc/labtest/trace"
)

// Bounds on one field.
const (
	maxDepth  = 8
	maxValues = 600
	maxItems  = 32  // of a list or a map: the last ones
	maxSorted = 512 // of a larger map only the size is shown
	maxText   = 96  // bytes
)

// An encoder writes a value as JSON. A list that is too long becomes an object with the last items
// by index. Such a list and a map that is too large have their size under the key "…".
type encoder struct {
	out   []byte
	home  string
	roots []reflect.Type // are shown on their own
	start time.Time
	room  int // values left
}

func (e *encoder) value(v reflect.Value, depth int) {
	e.room--
	if e.room < 0 || depth > maxDepth {
		e.text("…")
		return
	}
	switch kind := v.Kind(); {
	case !v.IsValid():
		e.out = append(e.out, "null"...)
	case v.Type() == reflect.TypeFor[time.Duration]():
		e.text(time.Duration(v.Int()).String())
	case kind == reflect.Bool:
		e.out = strconv.AppendBool(e.out, v.Bool())
	case v.CanInt() && int64(int32(v.Int())) == v.Int():
		e.out = strconv.AppendInt(e.out, v.Int(), 10)
	case v.CanInt():
		e.out = trace.AppendValue(e.out, v.Int(), maxText)
	case v.CanUint():
		e.out = trace.AppendValue(e.out, v.Uint(), maxText)
	case v.CanFloat():
		e.out = trace.AppendValue(e.out, v.Float(), maxText)
	case kind == reflect.String:
		e.text(v.String())
	case !isData(v.Type(), e.home), v.CanComplex(),
		kind == reflect.Pointer && slices.Contains(e.roots, v.Type().Elem()):
		e.text(v.Type().String())
	case kind == reflect.Pointer, kind == reflect.Interface:
		e.value(v.Elem(), depth+1)
	case kind == reflect.Struct:
		e.object(v, depth)
	case kind == reflect.Map:
		e.pairs(v, depth)
	default:
		e.list(v, depth)
	}
}

// text writes a string. Of a long one it keeps both ends, since values grow by appending.
func (e *encoder) text(s string) {
	if len(s) > maxText {
		s = strings.ToValidUTF8(fmt.Sprintf("%s…%s (%d bytes)", s[:maxText/3],
			s[len(s)-maxText/2:], len(s)), "")
	}
	e.out = appendString(e.out, s)
}

func appendString(dst []byte, s string) []byte { return trace.AppendValue(dst, s, len(s)) }

// key begins the next member of an object.
func (e *encoder) key(name string) {
	if e.out[len(e.out)-1] != '{' {
		e.out = append(e.out, ',')
	}
	e.text(name)
	e.out = append(e.out, ':')
}

func (e *encoder) object(v reflect.Value, depth int) {
	t := v.Type()
	if !v.CanAddr() {
		addressable := reflect.New(t).Elem()
		addressable.Set(v)
		v = addressable
	}
	switch {
	case t == reflect.TypeFor[time.Time]() && v.IsZero():
		e.text("never")
	case t == reflect.TypeFor[time.Time]():
		e.text(trace.Stamp(v.Interface().(time.Time).Sub(e.start)))
	case t.PkgPath() == "sync/atomic":
		e.value(v.Addr().MethodByName("Load").Call(nil)[0], depth+1)
	default:
		e.out = append(e.out, '{')
		for i, f := range structOf(t).fields {
			if f.Name != "_" && isData(f.Type, e.home) {
				e.key(f.Name)
				e.value(readable(v.Field(i)), depth+1)
			}
		}
		e.out = append(e.out, '}')
	}
}

func (e *encoder) list(v reflect.Value, depth int) {
	switch n, bytes := v.Len(), v.Type().Elem() == reflect.TypeFor[byte](); {
	case bytes && v.Kind() == reflect.Array && n <= maxText: // a hash
		b := make([]byte, n)
		reflect.Copy(reflect.ValueOf(b), v)
		e.text(fmt.Sprintf("%x", b))
	case bytes:
		e.text(fmt.Sprintf("%d bytes", n))
	case n > maxItems:
		e.out = fmt.Appendf(e.out, `{"…":"%d in all"`, n)
		for i := n - maxItems; i < n; i++ {
			e.key(strconv.Itoa(i))
			e.value(v.Index(i), depth+1)
		}
		e.out = append(e.out, '}')
	default:
		e.out = append(e.out, '[')
		for i := range n {
			if i > 0 {
				e.out = append(e.out, ',')
			}
			e.value(v.Index(i), depth+1)
		}
		e.out = append(e.out, ']')
	}
}

// pairs writes a map, sorted by its keys. Shorter keys come first, which sorts numbers by value.
func (e *encoder) pairs(v reflect.Value, depth int) {
	type pair struct {
		key   string
		value reflect.Value
	}
	var all []pair
	for it := v.MapRange(); v.Len() <= maxSorted && depth < maxDepth && it.Next(); {
		all = append(all, pair{e.keyOf(it.Key()), it.Value()})
	}
	slices.SortFunc(all, func(a, b pair) int {
		return cmp.Or(cmp.Compare(len(a.key), len(b.key)), cmp.Compare(a.key, b.key))
	})
	e.out = append(e.out, '{')
	if v.Len() > min(maxItems, len(all)) {
		e.out = fmt.Appendf(e.out, `"…":"%d in all"`, v.Len())
	}
	for _, p := range all[max(0, len(all)-maxItems):] {
		e.key(p.key)
		e.value(p.value, depth+1)
	}
	e.out = append(e.out, '}')
}

// keyOf returns a map's key as text.
func (e *encoder) keyOf(v reflect.Value) string {
	if v.Kind() == reflect.String {
		return v.String()
	}
	key := encoder{home: e.home, roots: e.roots, start: e.start, room: maxItems}
	key.value(v, maxDepth-1) // what a pointer leads to may contain the map
	return strings.ReplaceAll(string(key.out), `"`, "")
}
