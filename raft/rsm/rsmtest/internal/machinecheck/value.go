package machinecheck

import (
	"bytes"
	"encoding"
	"encoding/gob"
	"encoding/json"
	"fmt"
	"reflect"
	"strings"

	"6.824/labgob"
)

// A Value is an operation or a result as it arrives over the network. It shares no memory with a
// machine.
type Value struct {
	codec   codec
	encoded []byte
}

// encodeValue returns a copy of v.
func encodeValue(c codec, v any) (Value, error) {
	encoded, err := c.encode(v)
	return Value{c, encoded}, err
}

// newValue is encodeValue, but also returns an error if a part of v would not arrive.
func newValue(c codec, v any) (Value, error) {
	value, err := encodeValue(c, v)
	if err != nil {
		return Value{}, err
	}
	if err := c.checkLoss(v); err != nil {
		return Value{}, err
	}
	_, err = c.decode(value.encoded)
	return value, err
}

// decoded returns a new copy of the value, or the error of its decoding.
func (v Value) decoded() any {
	if v.codec == nil { // the value of a call that has failed
		return nil
	}
	decoded, err := v.codec.decode(v.encoded)
	if err != nil {
		return err.Error()
	}
	return decoded
}

// Encoded returns the value's bytes.
func (v Value) Encoded() []byte { return v.encoded }

// Equal reports whether two values mean the same to a client.
func (v Value) Equal(other Value) bool {
	return bytes.Equal(v.encoded, other.encoded) ||
		equivalent(reflect.ValueOf(v.decoded()), reflect.ValueOf(other.decoded()))
}

func (v Value) String() string { return describe(v.decoded()) }

// describe formats an operation or a result for a report.
func describe(v any) string {
	const limit = 400 // characters
	text := withTypes(reflect.ValueOf(&v).Elem())
	if _, isString := v.(string); isString {
		text = fmt.Sprintf("%q", v)
	} else if hasAddress := strings.Contains(text, "0x"); hasAddress {
		if b, err := json.Marshal(v); err == nil {
			text = typeName(v) + string(b)
		}
	}
	if runes := []rune(text); len(runes) > limit {
		return string(runes[:limit]) + "…"
	}
	return text
}

// withTypes is like %+v, but names the type of a value in an interface, also in a struct's fields.
func withTypes(v reflect.Value) string {
	if v.Kind() == reflect.Interface && !v.IsNil() && v.CanInterface() {
		name, text := typeName(v.Interface()), withTypes(v.Elem())
		if name != "" && !strings.HasPrefix(text, "{") {
			text = "(" + text + ")"
		}
		return name + text
	}
	if v.Kind() != reflect.Struct || v.Type().Implements(reflect.TypeFor[fmt.Stringer]()) {
		return fmt.Sprintf("%+v", v)
	}
	var fields []string
	for i := range v.NumField() {
		fields = append(fields, v.Type().Field(i).Name+":"+withTypes(v.Field(i)))
	}
	return "{" + strings.Join(fields, " ") + "}"
}

// typeName returns the name of the type that v has or points to, or "" if no package declares it.
func typeName(v any) string {
	value := reflect.Indirect(reflect.ValueOf(v))
	if value.IsValid() && value.Type().PkgPath() != "" {
		return value.Type().Name()
	}
	return ""
}

// A codec encodes the values of one type, and decodes them.
type codec interface {
	encode(v any) ([]byte, error)
	decode(b []byte) (any, error)
	checkLoss(v any) error
}

type codecOf[T any] struct{}

// A message has a value in a field, as the messages of a service do, so that it may be nil.
type message[T any] struct{ Value T }

func (codecOf[T]) encode(v any) ([]byte, error) {
	c, err := labgob.CodecFor(reflect.TypeFor[message[T]]())
	if err != nil {
		return nil, err
	}
	return c.AppendNamed(nil, &message[T]{as[T](v)})
}

func (codecOf[T]) decode(b []byte) (any, error) {
	c, err := labgob.CodecFor(reflect.TypeFor[message[T]]())
	if err != nil {
		return nil, err
	}
	var m message[T]
	err = c.Decode(b, &m)
	return m.Value, err
}

func (codecOf[T]) checkLoss(v any) error { return labgob.NewLossCheck[T]().Check(new(as[T](v))) }

// as returns the T in v. If T is an interface, v may be nil.
func as[T any](v any) T {
	t, _ := v.(T)
	return t
}

func encodesItself(t reflect.Type) bool {
	p := reflect.PointerTo(t)
	return p.Implements(reflect.TypeFor[gob.GobEncoder]()) ||
		p.Implements(reflect.TypeFor[encoding.BinaryMarshaler]())
}
