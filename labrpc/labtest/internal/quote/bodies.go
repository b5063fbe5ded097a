package quote

import (
	"fmt"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"6.824/labrpc"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/trace"
)

// This file reads the bodies of a key/value store's RPC messages. The message types are defined by
// the code under test, so fields are found by reflection, using the names that they usually have.

var (
	keyField   = regexp.MustCompile(`(?i)^k(ey)?$`)
	valueField = regexp.MustCompile(`(?i)^(v|val|value|result)$`)
	errField   = regexp.MustCompile(`(?i)^(err(or)?|status)$`)
)

// body returns the decoded body of a message. The result is invalid if e is nil or has no body.
func (j *journal) body(e *labrpc.Event) reflect.Value {
	if _, cached := j.bodies[e]; !cached && e != nil {
		j.bodies[e] = reflect.Indirect(reflect.ValueOf(e.Body()))
	}
	return j.bodies[e]
}

// keyOf returns the key in a call's request, or "".
func (j *journal) keyOf(c *call) string { return j.stringField(c.Event, keyField) }

// requestValue returns the value that a call's request writes, or "".
func (j *journal) requestValue(c *call) string { return j.stringField(c.Event, valueField) }

// replyValue returns the value in a call's reply, or "".
func (j *journal) replyValue(c *call) string { return j.stringField(c.reply, valueField) }

// stringField returns a message's first non-empty string field whose name matches, or "".
func (j *journal) stringField(e *labrpc.Event, names *regexp.Regexp) string {
	for _, f := range fieldsOf(j.body(e)) {
		if f.value.Kind() == reflect.String && f.value.Len() > 0 && names.MatchString(f.name) {
			return f.value.String()
		}
	}
	return ""
}

// A bodyField is a field of a decoded message.
type bodyField struct {
	name  string
	value reflect.Value
}

// fieldsOf returns the exported and embedded fields of a struct and of the structs within it. It
// returns nil if v is not a struct or a pointer to one.
func fieldsOf(v reflect.Value) []bodyField {
	v = reflect.Indirect(v)
	if v.Kind() != reflect.Struct {
		return nil
	}
	var fields []bodyField
	for field, value := range v.Fields() {
		if field.IsExported() || field.Anonymous {
			fields = append(fields, bodyField{name: field.Name, value: value})
			fields = append(fields, fieldsOf(value)...)
		}
	}
	return fields
}

// isAppend reports whether c requests an Append: either the RPC method is named Append, or a field
// of the request has the value "Append".
func (j *journal) isAppend(c *call) bool {
	return shortMethod(c.Method) == "Append" || slices.ContainsFunc(fieldsOf(j.body(c.Event)),
		func(f bodyField) bool { return strings.EqualFold(f.value.String(), "Append") })
}

// isRejectedPut reports whether a versioned store replied that it did not execute a Put.
func (j *journal) isRejectedPut(c *call) bool {
	err := j.stringField(c.reply, errField)
	return err == "ErrVersion" || err == "ErrNoKey"
}

// summarizeReply returns the error code of a call's reply or, if there is none, the reply's first
// fields, as in "OK=false Leader=2". An ellipsis stands for what is too long or too complex.
func (j *journal) summarizeReply(c *call) contract.Message {
	const maxLength = 44
	body := j.body(c.reply)
	if !body.IsValid() {
		return contract.Say("no reply")
	}
	if err := j.stringField(c.reply, errField); err != "" {
		return contract.Verbatim(joinWithin(strings.Fields(trace.Printable(err)), maxLength))
	}
	if body.Kind() != reflect.Struct {
		return contract.Verbatim(formatScalar(body))
	}

	var words []string
	for _, f := range fieldsOf(body) {
		isNested := reflect.Indirect(f.value).Kind() == reflect.Struct // Its fields follow.
		if !isNested {
			words = append(words, f.name+"="+formatScalar(f.value))
		}
	}
	if len(words) == 0 {
		return contract.Say("an empty reply")
	}
	return contract.Verbatim(joinWithin(words, maxLength))
}

// formatScalar formats a number, a bool, a short string or an empty collection, and returns an
// ellipsis for any other value. It calls no method of v, which would run the code under test.
func formatScalar(v reflect.Value) string {
	const maxStringLength = 24
	switch {
	case v.CanInt():
		return fmt.Sprint(v.Int())
	case v.CanUint():
		return fmt.Sprint(v.Uint())
	case v.CanFloat():
		return fmt.Sprint(v.Float())
	case (v.Kind() == reflect.Map || v.Kind() == reflect.Slice) && v.Len() == 0:
		return "{}"
	case v.Kind() == reflect.Bool:
		return fmt.Sprint(v.Bool())
	case v.Kind() == reflect.String && v.Len() <= maxStringLength:
		return fmt.Sprintf("%q", v.String())
	}
	return "…"
}

// joinWithin joins as many whole words as fit in maxLength characters. An ellipsis replaces the
// others. A first word that is too long is cut, since a text in Chinese has no spaces.
func joinWithin(words []string, maxLength int) string {
	length := 0
	for i, word := range words {
		length += utf8.RuneCountInString(word)
		if i == 0 && length > maxLength {
			return string([]rune(word)[:maxLength]) + "…"
		}
		if length+i > maxLength {
			return strings.Join(append(words[:i:i], "…"), " ")
		}
	}
	return strings.Join(words, " ")
}
