package stalls

import (
	"fmt"
	"reflect"
	"regexp"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"
)

// This file records what a line has compared, stored or returned.

// A Value is an operand as a report shows it. The zero Value is one that was not evaluated.
type Value struct {
	Text    string
	IsWhole bool // whether Text tells it from every other value, as a length does not
}

// Values holds the operands of one execution of a line.
type Values struct {
	// Operands are in the order of the note's pattern. For a write, they are the indices of the
	// target, followed by its new value.
	Operands []Value
	Old      Value // what a write has replaced, if that is known
}

// Unshown stands for an operand of a kind that reports don't show, or that was not evaluated.
const Unshown = "…"

// observe describes a number, a boolean, a string, the length of a slice, or whether a reference
// is nil. It calls no method of x, and reads no memory that another goroutine may be writing.
func observe(x any) Value {
	if d, ok := x.(time.Duration); ok {
		return Value{d.String(), true}
	}
	switch v := reflect.ValueOf(x); {
	case !v.IsValid():
		return Value{"nil", true}
	case v.CanInt():
		return Value{strconv.FormatInt(v.Int(), 10), true}
	case v.CanUint():
		return Value{strconv.FormatUint(v.Uint(), 10), true}
	case v.CanFloat():
		return Value{fmt.Sprintf("%.4g", v.Float()), false}
	default:
		return observeOther(v)
	}
}

// observeOther is [observe] for what is no number.
func observeOther(v reflect.Value) Value {
	switch v.Kind() {
	case reflect.Bool:
		return Value{strconv.FormatBool(v.Bool()), true}
	case reflect.String:
		return observeString(v.String())
	case reflect.Slice, reflect.Pointer, reflect.Map, reflect.Chan, reflect.Func:
		if v.IsNil() {
			return Value{"nil", true}
		}
		if v.Kind() == reflect.Slice {
			return Value{"len " + strconv.Itoa(v.Len()), false}
		}
		return Value{"non-nil", false}
	}
	return Value{Unshown, false}
}

// observeString quotes a string. Of a long one it keeps the ends, where appends differ.
func observeString(s string) Value {
	const longest, end = 24, 10 // in bytes
	if len(s) <= longest {
		return Value{strconv.Quote(s), true}
	}
	head, tail := end, len(s)-end
	for ; head > 0 && !utf8.RuneStart(s[head]); head-- {
	}
	for ; tail < len(s) && !utf8.RuneStart(s[tail]); tail++ {
	}
	return Value{strconv.Quote(s[:head] + Unshown + s[tail:]), false}
}

// In returns a note's pattern with the operands filled in, or "" if none is worth showing. In a
// pattern, the byte 0 stands for the next operand. The bytes 1 and 2 enclose a part that the short
// circuit of && or || may skip. v may be nil.
func (v *Values) In(pattern string) string {
	if v == nil {
		return ""
	}
	rest, showsAny := v.Operands, false
	fill := func(part string) string {
		pieces := strings.Split(strings.Trim(part, "\x01\x02"), "\x00")
		wasEvaluated := len(pieces) == 1
		for i := range pieces[1:] {
			text := Unshown
			if len(rest) > 0 {
				if rest[0].Text != "" {
					text, wasEvaluated = rest[0].Text, true
				}
				rest = rest[1:]
			}
			showsAny = showsAny || text != Unshown
			pieces[i] += text
		}
		if !wasEvaluated {
			return Unshown
		}
		return strings.Join(pieces, "")
	}
	text := regexp.MustCompile("\x01[^\x02]*\x02|\x00").ReplaceAllStringFunc(pattern, fill)
	if !showsAny {
		return ""
	}
	return text
}

// New returns the value that a write has stored. v may be nil.
func (v *Values) New() Value {
	if v == nil || len(v.Operands) == 0 {
		return Value{}
	}
	return v.Operands[len(v.Operands)-1]
}

// IsUnchanged reports whether a write is known to have stored the old value again. v may be nil.
func (v *Values) IsUnchanged() bool { return v.New().IsWhole && v.New() == v.Old }

// RecordOperand records an operand of a condition or of a return. slot is its position in the
// note's pattern.
func (o *Owner) RecordOperand(note *Note, slot int, operand any) {
	value := observe(operand)
	o.withValues(note, func(v *Values) {
		// Later operands are left over from an evaluation that was not recorded.
		v.Operands = append(v.Operands[:min(slot, len(v.Operands))],
			make([]Value, max(0, slot-len(v.Operands)))...)
		v.Operands = append(v.Operands, value)
	})
}

// RecordOld records the value that a write is about to replace: the last result of look.
func (o *Owner) RecordOld(note *Note, look func() []any) {
	seen := Values{Operands: observeAll(look)}
	o.withValues(note, func(v *Values) { v.Old = seen.New() })
}

// RecordWrite is [Owner.RecordStep] for a write. look returns its [Values.Operands].
func (o *Owner) RecordWrite(note *Note, look func() []any) {
	seen := observeAll(look)
	o.withValues(note, func(v *Values) { v.Operands = seen })
	o.RecordStep(note, true)
}

// observeAll returns the results of look, or nothing if that panics, as with an index that the
// write is about to panic on itself.
func observeAll(look func() []any) (values []Value) {
	defer func() { _ = recover() }()
	for _, operand := range look() {
		values = append(values, observe(operand))
	}
	return values
}

// withValues lets update change the values for the calling goroutine's execution of a line.
func (o *Owner) withValues(note *Note, update func(*Values)) {
	d := o.Director
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.journal != nil {
		update(d.currentTask(o).valuesOf(note))
	}
}

// valuesOf returns the values of the goroutine's unfinished execution of a line.
func (t *task) valuesOf(note *Note) *Values {
	if t.values == nil {
		t.values = map[*Note]*Values{}
	}
	if t.values[note] == nil {
		t.values[note] = new(Values)
	}
	return t.values[note]
}

// takeValues returns the values for a new step. A return is recorded before it evaluates its
// results, so its values are still to be filled in.
func (t *task) takeValues(note *Note) *Values {
	if note.Values == "" {
		return nil
	}
	values := t.values[note]
	delete(t.values, note)
	if note.Kind == Return {
		return t.valuesOf(note)
	}
	return values
}
