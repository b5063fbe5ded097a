package labgob

import (
	"io"
)

// Marshal encodes v, or the value that v points to, as a stream of its own, for
// [Unmarshal]. Equal values have equal encodings, in every process.
func Marshal(v any) ([]byte, error) {
	var s encStream
	return s.append(nil, v)
}

// Unmarshal decodes b, which [Marshal] returned, into the variable that v points to. It
// returns an error if b holds more than one value. Like a [LabDecoder], it accepts
// untrusted input. The decoded value shares no memory with b.
func Unmarshal(b []byte, v any) error {
	r, p, err := destination(v)
	if err != nil {
		return err
	}
	s := decStream{next: func() ([]byte, error) {
		if len(b) == 0 {
			return nil, io.EOF
		}
		x, n := readUint(b)
		switch {
		case n < 0:
			return nil, errInteger
		case n == 0 || x > uint64(len(b)-n):
			return nil, io.ErrUnexpectedEOF
		}
		end := n + int(x)
		msg := b[n:end]
		b = b[end:]
		return msg, nil
	}}
	if err := s.decode(r, p); err != nil {
		return err
	}
	if len(b) > 0 {
		return errExtra
	}
	return nil
}
