package trace

import (
	"encoding/json"
	"strconv"
	"unicode/utf8"
)

// AppendEvent appends e to dst as a line of JSON. It is equivalent to encoding/json but several
// times as fast, so that recording does not slow down the simulation.
func AppendEvent(dst []byte, e *Event) []byte {
	dst = append(dst, `{"seq":`...)
	dst = strconv.AppendInt(dst, int64(e.Seq), 10)
	dst = append(dst, `,"at":`...)
	dst = strconv.AppendInt(dst, int64(e.At), 10)
	dst = appendStringField(dst, `,"kind":`, e.Kind)
	dst = appendStringField(dst, `,"node":`, e.Node)
	dst = appendStringField(dst, `,"to":`, e.To)
	dst = appendStringField(dst, `,"method":`, e.Method)
	dst = appendUintField(dst, `,"n":`, e.N)
	dst = appendUintField(dst, `,"copy":`, uint64(e.Copy))
	dst = appendUintField(dst, `,"bytes":`, uint64(e.Bytes))
	dst = appendUintField(dst, `,"sum":`, e.Sum)
	dst = appendStringField(dst, `,"text":`, e.Text)
	if len(e.State) > 0 {
		dst = append(dst, `,"state":`...)
		dst = append(dst, e.State...)
	}
	if e.Words != nil {
		words, _ := json.Marshal(e.Words) // A message holds only strings, so this cannot fail.
		dst = append(dst, `,"words":`...)
		dst = append(dst, words...)
	}
	dst = appendStringField(dst, `,"finding":`, e.Finding)
	return append(dst, "}\n"...)
}

// AppendLine appends v to dst as a line of JSON. Use it for all records other than events.
func AppendLine(dst []byte, v any) ([]byte, error) {
	line, err := json.Marshal(v)
	if err != nil {
		return dst, err
	}
	dst = append(dst, line...)
	return append(dst, '\n'), nil
}

// appendStringField appends one member of a JSON object, or nothing if value is empty. prefix
// holds the comma and the key, as in `,"node":`.
func appendStringField(dst []byte, prefix, value string) []byte {
	if value == "" {
		return dst
	}
	return appendString(append(dst, prefix...), value)
}

// appendUintField appends one member of a JSON object, or nothing if value is 0. prefix holds the
// comma and the key, as in `,"bytes":`.
func appendUintField(dst []byte, prefix string, value uint64) []byte {
	if value == 0 {
		return dst
	}
	return strconv.AppendUint(append(dst, prefix...), value, 10)
}

// appendString appends s as a JSON string. Invalid UTF-8 becomes U+FFFD.
func appendString(dst []byte, s string) []byte {
	dst = append(dst, '"')
	start := 0 // s[start:i] needs no escaping, and has not been appended yet
	for i := 0; i < len(s); {
		if isSafeASCII(s[i]) {
			i++
			continue
		}
		r, size := utf8.DecodeRuneInString(s[i:])
		isJavaScriptNewline := r == '\u2028' || r == '\u2029'
		// A size of 1 means an unsafe ASCII character or an invalid byte.
		if size == 1 || isJavaScriptNewline {
			dst = append(dst, s[start:i]...)
			dst = appendEscape(dst, r)
			start = i + size
		}
		i += size
	}
	dst = append(dst, s[start:]...)
	return append(dst, '"')
}

// isSafeASCII reports whether c is an ASCII character that needs no escaping. "<" is escaped so
// that the JSON can be embedded in HTML.
func isSafeASCII(c byte) bool {
	if c < ' ' || c >= utf8.RuneSelf {
		return false
	}
	return c != '"' && c != '\\' && c != '<'
}

// appendEscape appends the JSON escape sequence for r, which must be at most U+FFFF.
func appendEscape(dst []byte, r rune) []byte {
	switch r {
	case '"', '\\':
		return append(dst, '\\', byte(r))
	case '\n':
		return append(dst, `\n`...)
	case '\t':
		return append(dst, `\t`...)
	default:
		const hex = "0123456789abcdef"
		return append(dst, '\\', 'u', hex[r>>12&0xf], hex[r>>8&0xf], hex[r>>4&0xf], hex[r&0xf])
	}
}
