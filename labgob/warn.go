package labgob

import (
	"log/slog"
	"reflect"
	"slices"
	"sync"
	"unsafe"
)

// errorCount counts the mistakes that the warnings are about. The course's tests read it.
var errorCount int

var (
	warnMu        sync.Mutex          // guards errorCount and the variables below
	warnedNonZero = map[string]bool{} // types and fields that CheckDefault has reported
	warnings      []Warning
)

// A Warning is about a type or a variable that loses fields.
type Warning struct {
	Name string // of the field or the variable
	Text string // what is wrong; it is the same for all mistakes of one kind
}

// reused is the text of a warning about a variable.
const reused = "decoding into a non-zero variable; zero values will not overwrite it"

// OfType reports whether a warning is about a type, which always loses the field. A variable that
// is reused may lose nothing.
func (w Warning) OfType() bool { return w.Text != reused }

// Warned returns the warnings that this process has logged. After a failure, they are a likely
// cause.
func Warned() []Warning {
	warnMu.Lock()
	defer warnMu.Unlock()
	return slices.Clone(warnings)
}

// Warnings is [Warned] with a line of text for each.
func Warnings() (lines []string) {
	for _, w := range Warned() {
		lines = append(lines, w.Name+": "+w.Text)
	}
	return lines
}

// warn logs a warning about a field or variable, with attributes for the log.
func warn(name, text string, attrs ...any) {
	slog.Warn("labgob: "+text, attrs...)
	warnMu.Lock()
	defer warnMu.Unlock()
	warnings = append(warnings, Warning{name, text})
}

func countError() {
	warnMu.Lock()
	errorCount++
	warnMu.Unlock()
}

// warnLowerCase logs a warning for each lower-case field in t and its components, once per
// process. Gob omits these fields silently.
func warnLowerCase(t reflect.Type) {
	if t == nil {
		return
	}
	typeRefOf(t).warnLowerCase()
}

func (t *typeInfo) warnLowerCase() {
	if !t.checked.Load() {
		t.warnLowerCaseIn(map[*typeInfo]bool{})
		t.checked.Store(true)
	}
}

func (t *typeInfo) warnLowerCaseIn(seen map[*typeInfo]bool) {
	if seen[t] || t.checked.Load() {
		return
	}
	seen[t] = true
	if len(t.lower) > 0 && t.warned.CompareAndSwap(false, true) {
		for _, name := range t.lower {
			countError()
			warn(t.typ.String()+"."+name,
				"lower-case field is not sent or saved: begin its name with a capital letter",
				"field", name, "type", t.typ)
		}
	}
	t.components(func(c *typeRef) { c.warnLowerCaseIn(seen) })
}

// warnInheritedEncoder logs a warning if the struct at p loses a field because it has inherited its
// encoding method, once per type.
func (t *typeInfo) warnInheritedEncoder(p unsafe.Pointer) {
	if t.warned.Load() {
		return
	}
	if name := t.lostBesideEncoder(p); name != "" && t.warned.CompareAndSwap(false, true) {
		warn(name, "field is not sent or saved: "+inheritsEncoder, "field", name)
	}
}

// CheckDefault logs a warning if the variable that v points to is not zero. It should be
// zero before a value is decoded into it: the sender omits zero fields, so the variable
// keeps whatever these fields held. CheckDefault examines numbers, strings and booleans,
// also in nested structs, and reports each type and field once per process.
//
// [LabDecoder.Decode] calls CheckDefault. Users of a [Codec] call it themselves.
func CheckDefault(v any) {
	if v == nil {
		return
	}
	r := typeRefOf(reflect.TypeOf(v))
	if r.indir == 0 {
		return
	}
	p := r.locate(v)
	if p == nil || isCleared(p, r.size) {
		return
	}
	path, found := r.findNonZero(p, 0)
	if !found {
		return
	}
	countError()
	variable := r.typ.String() + path
	warnMu.Lock()
	warned := warnedNonZero[variable]
	warnedNonZero[variable] = true
	warnMu.Unlock()
	switch {
	case warned:
	case path == "": // not a field, so its zero value is sent: keep it out of Warnings
		slog.Warn("labgob: decoding into a non-zero variable", "variable", variable)
	default:
		warn(variable, reused, "variable", variable)
	}
}

// zeros is as large as most replies.
var zeros [512]byte

// isCleared reports whether the variable at p is small, and all its bytes are zero. That is so for
// a new variable, and takes far less time to find out than a look at each field.
func isCleared(p unsafe.Pointer, size int) bool {
	return size <= len(zeros) && string(unsafe.Slice((*byte)(p), size)) == string(zeros[:size])
}

// findNonZero reports whether the value at p is, or contains, a number, string or boolean that is
// not zero. The path leads to it, as in ".Field.Field".
func (t *typeInfo) findNonZero(p unsafe.Pointer, depth int) (path string, found bool) {
	switch t.kind {
	case kindBool, kindInt, kindUint, kindFloat, kindComplex, kindString:
		return "", !t.isZero(p)
	case kindStruct:
		if depth == 4 { // enough in practice; values can be cyclic
			return "", false
		}
		for i := range t.fields {
			f := &t.fields[i]
			x := f.deref(unsafe.Add(p, f.offset))
			if x == nil {
				continue
			}
			if path, found := f.findNonZero(x, depth+1); found {
				return "." + f.name + path, true
			}
		}
	}
	return "", false
}
