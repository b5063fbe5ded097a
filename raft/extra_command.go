package raft

import (
	"bytes"
	"reflect"
	"sync"

	"6.824/labgob"
	"6.824/raft/consensus"
	"6.824/raft/internal/sizelimit"
)

// ErrTooLarge means that a command exceeds [Config].MaxTransferBytes.
var ErrTooLarge = sizelimit.ErrTooLarge

// Raw is a command that is already encoded, and is stored in the log as it is. A Raw in an
// [ApplyMsg] may alias the log, and must not be modified.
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

// An encodedCommand is the log's representation of a command, in two parts. The body of a command
// with a tag is the caller's memory.
type encodedCommand struct {
	tag  byte // 0 if there is none
	body []byte
}

func (c encodedCommand) size() int { return min(int(c.tag), 1) + len(c.body) }

func (c encodedCommand) appendTo(b []byte) []byte {
	if c.tag != 0 {
		b = append(b, c.tag)
	}
	return append(b, c.body...)
}

// joined returns the command in memory that its caller no longer has.
func (c encodedCommand) joined() []byte {
	if c.tag == 0 {
		return c.body
	}
	return c.appendTo(make([]byte, 0, c.size()))
}

// encode encodes a command, unless it is too large.
func (rf *Raft) encode(command any) (encodedCommand, error) {
	data, err := encodeCommand(command)
	if err != nil {
		return data, err
	}
	return data, sizelimit.Check(rf.config.MaxTransferBytes, data.size())
}

func encodeCommand(c any) (encodedCommand, error) {
	encode := commandCodec.AppendNamed
	switch c := c.(type) {
	case nil, int, string: // types that can't change
		encode = commandCodec.Append
	case Raw:
		return encodedCommand{rawTag, c}, nil
	case []byte: // a common command that needs no encoding
		return encodedCommand{bytesTag, c}, nil
	}
	buf := scratch.Get().(*[]byte)
	defer scratch.Put(buf)
	b, err := encode((*buf)[:0], &command{c})
	if err != nil {
		return encodedCommand{}, err
	}
	*buf = b
	return encodedCommand{body: bytes.Clone(b)}, nil
}

// rawOf returns the command of an entry, uncopied, or nil unless that is of type Raw.
func rawOf(e consensus.Entry) Raw {
	if e.NoOp || len(e.Data) == 0 || e.Data[0] != rawTag {
		return nil
	}
	return e.Data[1:]
}

// keepable returns a command of the log for a service that may keep it. A small one is copied,
// since it must not keep a whole batch of the log alive.
func keepable(raw Raw) Raw {
	const large = consensus.DefaultMaxBatchBytes / 2
	if len(raw) >= large {
		return raw
	}
	return bytes.Clone(raw)
}

// decodeCommand returns a command that shares no memory with its encoding, unless it is a [Raw].
func decodeCommand(b []byte) (any, error) {
	if len(b) > 0 {
		switch b[0] {
		case rawTag:
			return keepable(b[1:]), nil
		case bytesTag:
			return bytes.Clone(b[1:]), nil
		}
	}
	var c command
	err := commandCodec.Decode(b, &c)
	return c.C, err
}
