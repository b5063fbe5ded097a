package quote

import (
	"reflect"
	"regexp"
	"slices"
	"strings"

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

// summarizeReply returns the error code of a call's reply or, if there is none, the beginning of
// the formatted reply.
func (j *journal) summarizeReply(c *call) contract.Message {
	const maxRunes = 44
	body := j.body(c.reply)
	if !body.IsValid() {
		return contract.Say("no reply")
	}
	text := j.stringField(c.reply, errField)
	if text == "" {
		text = string(trace.AppendValue(nil, body.Interface(), maxRunes))
	}
	if runes := []rune(text); len(runes) > maxRunes {
		text = string(runes[:maxRunes]) + "…"
	}
	return contract.Verbatim(trace.Printable(text))
}
