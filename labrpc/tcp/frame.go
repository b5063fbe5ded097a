package tcp

import (
	"bufio"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"math/bits"
	"slices"
	"strings"
	"sync"
	"unicode"

	"6.824/labrpc"
)

const (
	frameHeader = 13  // bytes
	maxMethod   = 256 // bytes of a method's name
)

// A frame is a request, a reply or a ping.
type frame struct {
	call    uint64 // 0 if no reply is wanted
	code    byte   // of a reply: 0, or 1 + the index of its error in remoteErrors
	payload []byte
}

func (f frame) isPing() bool { return f.call == 0 && len(f.payload) == 0 }

// remoteErrors are the errors that a server can report.
var remoteErrors = []error{
	ErrRefused, labrpc.ErrNoService, labrpc.ErrNoMethod, labrpc.ErrBadType, labrpc.ErrPanic,
	labrpc.ErrLost,
}

func (f frame) append(b []byte) []byte {
	b = binary.BigEndian.AppendUint32(b, uint32(len(f.payload)))
	b = append(binary.BigEndian.AppendUint64(b, f.call), f.code)
	return append(b, f.payload...)
}

// spareFrames has frames by the bit length of their last payload's size. So a small request whose
// handler waits does not keep a large buffer.
var spareFrames [33]sync.Pool

// recycle lets readFrame reuse a frame that it has returned, and its payload.
func (f *frame) recycle() {
	if cap(f.payload) <= mostKept {
		spareFrames[bits.Len(uint(len(f.payload)))].Put(f)
	}
}

// readFrame reads a frame with a payload of at most limit bytes.
func readFrame(r *bufio.Reader, limit int) (*frame, error) {
	header, err := r.Peek(frameHeader)
	if err != nil {
		return nil, err
	}
	size, code := binary.BigEndian.Uint32(header), header[12]
	if int64(size) > int64(limit) || int(code) > len(remoteErrors) {
		return nil, fmt.Errorf("%w: a frame with code %d and %d bytes, where %d are allowed",
			ErrRefused, code, size, limit)
	}
	f, ok := spareFrames[bits.Len32(size)].Get().(*frame)
	if !ok {
		f = new(frame)
	}
	*f = frame{call: binary.BigEndian.Uint64(header[4:]), code: code, payload: f.payload[:0]}
	_, err = r.Discard(frameHeader)
	// Don't trust size: grow the buffer as data arrives.
	for have := 0; have < int(size) && err == nil; have = len(f.payload) {
		more := min(int(size)-have, max(have, piece))
		f.payload = slices.Grow(f.payload, more)[:have+more]
		_, err = io.ReadFull(r, f.payload[have:])
	}
	return f, err
}

// failure returns the reply that reports an error. Those of [Services].Allow are refusals.
func failure(call uint64, err error) frame {
	i := max(slices.IndexFunc(remoteErrors, func(e error) bool { return errors.Is(err, e) }), 0)
	return frame{call: call, code: byte(i + 1), payload: []byte(reason(err, remoteErrors[i]))}
}

// err returns the error that a reply reports, or nil.
func (f frame) err() error {
	if f.code == 0 {
		return nil
	}
	kind := remoteErrors[f.code-1]
	err := fmt.Errorf("%w: %s", kind, printable(string(f.payload)))
	if kind == ErrRefused {
		return lost(err)
	}
	return err
}

// lost returns the error of a call that has no reply for that reason.
func lost(why error) error { return fmt.Errorf("%w: %w", labrpc.ErrLost, why) }

// reason returns the text of an error without that of its kind, which the other side adds again.
func reason(err, kind error) string {
	return printable(strings.Replace(err.Error(), kind.Error()+": ", "", 1))
}

// printable makes a text from another process safe for a log or a terminal.
func printable(text string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsPrint(r) {
			return r
		}
		return unicode.ReplacementChar
	}, text[:min(len(text), 600)])
}

// checkSize returns an error if a message exceeds the limit.
func (n *Node) checkSize(message []byte) error {
	if len(message) > n.config.MaxMessage {
		return fmt.Errorf("%w: a message of %d bytes exceeds MaxMessage, %d", labrpc.ErrBadType,
			len(message), n.config.MaxMessage)
	}
	return nil
}
