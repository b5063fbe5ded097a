package trace

import (
	"encoding/hex"
	"reflect"
	"strconv"
	"sync"
	"unicode"
	"unicode/utf8"

	"6.824/labgob"
)

// appendBytes appends a slice or array of bytes as JSON. If the bytes are the encoded command of a
// Raft log entry, it appends the decoded command. Otherwise it appends them as a string.
func (e *valueEncoder) appendBytes(dst []byte, v reflect.Value, depth int) []byte {
	var data []byte
	if v.Kind() == reflect.Slice {
		data = v.Bytes()
	} else {
		data = make([]byte, v.Len())
		reflect.Copy(reflect.ValueOf(data), v)
	}

	if command, ok := decodeCommand(data); ok {
		return e.appendDynamic(dst, reflect.ValueOf(command), depth)
	}
	prefix, note := e.truncate(string(data))
	return appendString(dst, formatBinary(prefix)+note)
}

// formatBinary makes data readable. Printable data is returned unchanged. If at least half of the
// bytes are printable, the others are escaped as in a Go string. Any other data is shown in
// hexadecimal.
func formatBinary(data string) string {
	printableBytes := 0
	for _, r := range data {
		if r != utf8.RuneError && unicode.IsPrint(r) {
			printableBytes += utf8.RuneLen(r)
		}
	}
	switch {
	case printableBytes == len(data):
		return data
	case 2*printableBytes >= len(data):
		quoted := strconv.Quote(data)
		return quoted[1 : len(quoted)-1]
	default:
		return "0x" + hex.EncodeToString([]byte(data))
	}
}

// boxed mirrors the struct in which Raft wraps the command of a log entry before encoding it with
// labgob. The name of the field must match Raft's.
type boxed struct{ C any }

// boxedCodec returns the labgob codec for the type boxed.
var boxedCodec = sync.OnceValue(func() *labgob.Codec {
	codec, err := labgob.CodecFor(reflect.TypeFor[boxed]())
	if err != nil {
		panic(err) // Unreachable: labgob supports this type.
	}
	return codec
})

// decodeCommand returns the command in data, if data is the encoding of a [boxed]. False positives
// are very unlikely, because such an encoding begins with the name of a registered type.
func decodeCommand(data []byte) (any, bool) {
	const minEncodedSize = 4
	if len(data) < minEncodedSize {
		return nil, false
	}
	var box boxed
	if err := boxedCodec().Decode(data, &box); err != nil {
		return nil, false
	}
	return box.C, box.C != nil
}
