package raft

import (
	"bytes"
	"reflect"
	"sync"

	"6.824/labgob"
)

// Raw is a command that is already encoded, and is stored in the log as it is. A Raw in an
// [ApplyMsg] aliases the log, and must not be modified.
type Raw []byte

// The first byte of a command in the log, unless labgob has encoded it without names.
const (
	rawTag   = 0xff // Raw
	bytesTag = 0xfe // []byte
	namedTag = 0x9c // labgob's own, for a struct with the names of its fields
)

// command wraps any other command for encoding, so that it may be nil.
type command struct{ C any }

// commandCodec encodes and decodes values of type command.
var commandCodec = func() *labgob.Codec {
	codec, err := labgob.CodecFor(reflect.TypeFor[command]())
	if err != nil {
		panic(err) // impossible: labgob can encode this type
	}
	return codec
}()

// scratch has buffers for commands of unknown size.
var scratch = sync.Pool{New: func() any { return new([]byte) }}

// encodeCommand returns the log's representation of a command.
func encodeCommand(c any) ([]byte, error) {
	encode := commandCodec.AppendNamed
	switch c := c.(type) {
	case nil, int, string: // types that can't change
		encode = commandCodec.Append
	case Raw:
		return tagged(rawTag, c), nil
	case []byte: // a common command that needs no encoding
		return tagged(bytesTag, c), nil
	}
	buf := scratch.Get().(*[]byte)
	defer scratch.Put(buf)
	b, err := encode((*buf)[:0], &command{c})
	if err != nil {
		return nil, err
	}
	*buf = b
	return bytes.Clone(b), nil // exactly as long as needed, since the log keeps it
}

func tagged(tag byte, b []byte) []byte {
	return append(append(make([]byte, 0, 1+len(b)), tag), b...)
}

func decodeCommand(b []byte) (any, error) {
	if len(b) > 0 {
		switch b[0] {
		case rawTag:
			return Raw(b[1:len(b):len(b)]), nil
		case bytesTag:
			return bytes.Clone(b[1:]), nil
		}
	}
	var c command
	err := commandCodec.Decode(b, &c)
	return c.C, err
}
