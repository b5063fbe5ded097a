package trace

import (
	"encoding/hex"
	"fmt"
	"math"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"sync"
	"unicode"
	"unicode/utf8"

	"6.824/labgob"
)

// AppendValue appends v to dst as readable JSON:
//   - structs by their exported fields, and other types with a String method as its result
//   - bytes as the value that labgob encoded in them, or as text if they are printable
//   - a struct in an interface with its type name as the field "_"
//   - numbers that JavaScript would round as strings
//   - lists, strings and bytes cut after most items, with a note
func AppendValue(dst []byte, v any, most int) []byte {
	p := printer{most: most}
	return p.value(dst, reflect.ValueOf(v), 0)
}

// deepest limits the nesting, since values may be cyclic.
const deepest = 24

type printer struct{ most int }

var (
	stringer = reflect.TypeFor[fmt.Stringer]()
	byteType = reflect.TypeFor[byte]()
)

func (p *printer) value(dst []byte, v reflect.Value, depth int) []byte {
	if !v.IsValid() {
		return append(dst, "null"...)
	}
	if depth > deepest {
		return append(dst, `"…"`...)
	}
	return p.planned(dst, v, planOf(v.Type()), depth)
}

func (p *printer) planned(dst []byte, v reflect.Value, plan *plan, depth int) []byte {
	if plan.says {
		if text, ok := says(v); ok {
			return p.text(dst, text)
		}
	}
	switch v.Kind() {
	case reflect.Bool:
		return strconv.AppendBool(dst, v.Bool())
	case reflect.Int, reflect.Int8, reflect.Int16, reflect.Int32, reflect.Int64:
		return safely(dst, strconv.FormatInt(v.Int(), 10), v.Int() < 1<<53 && v.Int() > -1<<53)
	case reflect.Uint, reflect.Uint8, reflect.Uint16, reflect.Uint32, reflect.Uint64,
		reflect.Uintptr:
		return safely(dst, strconv.FormatUint(v.Uint(), 10), v.Uint() < 1<<53)
	case reflect.Float32, reflect.Float64:
		f := v.Float()
		return safely(dst, strconv.FormatFloat(f, 'g', -1, 64),
			!math.IsNaN(f) && !math.IsInf(f, 0))
	case reflect.String:
		return p.text(dst, v.String())
	case reflect.Interface:
		return p.inside(dst, v.Elem(), depth)
	case reflect.Pointer:
		return p.value(dst, v.Elem(), depth+1)
	case reflect.Struct:
		return p.fields(append(dst, '{'), v, plan, depth)
	case reflect.Map:
		return p.pairs(dst, v, depth)
	case reflect.Slice, reflect.Array:
		if v.Kind() == reflect.Slice && v.IsNil() {
			return append(dst, "null"...)
		}
		if v.Type().Elem() == byteType {
			return p.bytes(dst, v, depth)
		}
		return p.list(dst, v, depth)
	}
	return p.text(dst, v.Type().String()) // a channel, a function
}

// safely appends a number, as a string unless JavaScript represents it exactly.
func safely(dst []byte, number string, exact bool) []byte {
	if exact {
		return append(dst, number...)
	}
	return append(append(append(dst, '"'), number...), '"')
}

// text appends a string.
func (p *printer) text(dst []byte, s string) []byte {
	return appendString(dst, s[:p.cut(s)]+p.rest(s))
}

// cut returns how many bytes of s to show, without splitting a rune.
func (p *printer) cut(s string) int {
	if len(s) <= p.most {
		return len(s)
	}
	cut := p.most
	for cut > 0 && cut > p.most-utf8.UTFMax && !utf8.RuneStart(s[cut]) {
		cut--
	}
	return cut
}

// rest returns a note if s is cut.
func (p *printer) rest(s string) string {
	if len(s) <= p.most {
		return ""
	}
	return fmt.Sprintf("… (%d bytes)", len(s))
}

// inside appends the value in an interface.
func (p *printer) inside(dst []byte, v reflect.Value, depth int) []byte {
	for v.IsValid() && v.Kind() == reflect.Pointer && !v.IsNil() && !planOf(v.Type()).says {
		v = v.Elem()
	}
	if !v.IsValid() || v.Kind() != reflect.Struct || v.Type().Name() == "" {
		return p.value(dst, v, depth+1)
	}
	dst = appendString(append(dst, `{"_":`...), v.Type().Name())
	return p.fields(dst, v, planOf(v.Type()), depth+1)
}

// fields appends a struct's fields and the closing brace. dst ends in the opening brace or a
// field.
func (p *printer) fields(dst []byte, v reflect.Value, plan *plan, depth int) []byte {
	for _, f := range plan.fields {
		if dst[len(dst)-1] != '{' {
			dst = append(dst, ',')
		}
		dst = append(dst, f.name...)
		if f.plan != nil {
			dst = p.planned(dst, v.FieldByIndex(f.index), f.plan, depth+1)
		} else {
			dst = p.value(dst, v.FieldByIndex(f.index), depth+1)
		}
	}
	return append(dst, '}')
}

// pairs appends a map, sorted by its keys as text.
func (p *printer) pairs(dst []byte, v reflect.Value, depth int) []byte {
	type pair struct{ key, value string }
	var all []pair
	for it := v.MapRange(); it.Next(); {
		key := string(p.value(nil, it.Key(), depth+1))
		if key[0] != '"' {
			key = string(appendString(nil, key))
		}
		all = append(all, pair{key, string(p.value(nil, it.Value(), depth+1))})
	}
	slices.SortFunc(all, func(a, b pair) int { return strings.Compare(a.key, b.key) })
	dst = append(dst, '{')
	for i, x := range all {
		if i == p.most {
			dst = append(dst, fmt.Sprintf(`,"…":"%d in all"`, len(all))...)
			break
		}
		if i > 0 {
			dst = append(dst, ',')
		}
		dst = append(append(append(dst, x.key...), ':'), x.value...)
	}
	return append(dst, '}')
}

func (p *printer) list(dst []byte, v reflect.Value, depth int) []byte {
	dst = append(dst, '[')
	for i := range v.Len() {
		if i > 0 {
			dst = append(dst, ',')
		}
		if i == p.most {
			dst = append(dst, fmt.Sprintf(`"… (%d in all)"`, v.Len())...)
			break
		}
		dst = p.value(dst, v.Index(i), depth+1)
	}
	return append(dst, ']')
}

// bytes appends bytes as an encoded value, text or hexadecimal digits, whichever fits.
func (p *printer) bytes(dst []byte, v reflect.Value, depth int) []byte {
	var b []byte
	if v.Kind() == reflect.Slice {
		b = v.Bytes()
	} else {
		b = make([]byte, v.Len())
		reflect.Copy(reflect.ValueOf(b), v)
	}
	if x, ok := decoded(b); ok {
		return p.inside(dst, reflect.ValueOf(x), depth)
	}
	all := string(b)
	shown := all[:p.cut(all)]
	printable := 0
	for _, r := range shown {
		if r != utf8.RuneError && unicode.IsPrint(r) {
			printable += utf8.RuneLen(r)
		}
	}
	switch {
	case printable == len(shown):
	case 2*printable >= len(shown): // text with some binary data
		quoted := strconv.Quote(shown)
		shown = quoted[1 : len(quoted)-1]
	default:
		shown = "0x" + hex.EncodeToString([]byte(shown))
	}
	return appendString(dst, shown+p.rest(all))
}

// boxed is labgob's encoding of an interface. Raft's log names the field, so it must match.
type boxed struct{ C any }

var boxes = sync.OnceValue(func() *labgob.Codec {
	c, err := labgob.CodecFor(reflect.TypeFor[boxed]())
	if err != nil {
		panic(err) // the type is constant
	}
	return c
})

// decoded returns the value in b if b encodes a struct with a single interface, such as the
// command of a log entry. That encoding begins with the name of a registered type, so other data
// hardly ever looks like it.
func decoded(b []byte) (any, bool) {
	var x boxed
	if len(b) < 4 || boxes().Decode(b, &x) != nil || x.C == nil {
		return nil, false
	}
	return x.C, true
}

// says calls a String method and recovers from its panics.
func says(v reflect.Value) (text string, ok bool) {
	defer func() {
		if recover() != nil {
			text, ok = "", false
		}
	}()
	return v.Interface().(fmt.Stringer).String(), true
}

// plan describes how to print values of a type.
type plan struct {
	says   bool // use the String method
	fields []field
}

type field struct {
	index []int  // for reflect.Value.FieldByIndex
	name  string // as JSON, with the colon
	plan  *plan  // nil if the type may be recursive
}

var plans sync.Map // reflect.Type → *plan

func planOf(t reflect.Type) *plan {
	if p, ok := plans.Load(t); ok {
		return p.(*plan)
	}
	p := &plan{}
	base := t
	for base.Kind() == reflect.Pointer {
		base = base.Elem()
	}
	p.says = t.Implements(stringer) && t.Kind() != reflect.Interface &&
		(base.Kind() != reflect.Struct || (base.NumField() > 0 && len(exported(base)) == 0))
	if t.Kind() == reflect.Struct {
		p.fields = exported(t)
	}
	plans.Store(t, p)
	return p
}

// exported lists the exported fields of a struct. Those of embedded structs are promoted, as in
// encoding/json.
func exported(t reflect.Type) (fields []field) {
	for _, f := range reflect.VisibleFields(t) {
		embedded := f.Anonymous && f.Type.Kind() == reflect.Struct
		if !f.IsExported() || embedded || !direct(t, f.Index) {
			continue
		}
		x := field{index: f.Index, name: string(appendString(nil, f.Name)) + ":"}
		if k := f.Type.Kind(); k <= reflect.Complex128 || k == reflect.String {
			x.plan = planOf(f.Type)
		}
		fields = append(fields, x)
	}
	return fields
}

// direct reports whether no pointer leads to the field at index, which might be nil.
func direct(t reflect.Type, index []int) bool {
	for _, i := range index[:len(index)-1] {
		t = t.Field(i).Type
		if t.Kind() != reflect.Struct {
			return false
		}
	}
	return true
}
