// Package seal is not a stable API. It lets the command lab tell the lines that a suite has written
// from those that the code under test, which runs in the same process, has made up.
//
// lab gives each graded process a new key. The suite signs each of its lines with that key and
// with the line's number, so no line can be added, changed, repeated or left out in the middle.
package seal

import (
	"bytes"
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"sync"

	"6.824/labrpc/labtest/internal/sealkey"
)

// Setting must be in the environment of a process that gets a [Checker]'s key.
const Setting = sealkey.Variable + "=1"

// A sequence is the lines of one process.
type sequence struct {
	key  []byte
	next int // number of the next line
}

// signature returns the signature of line as the next one.
func (s *sequence) signature(line string) string {
	mac := hmac.New(sha256.New, s.key)
	fmt.Fprintln(mac, s.next, line)
	return hex.EncodeToString(mac.Sum(nil))
}

var (
	ownMu    sync.Mutex // keeps the lines in the order of their numbers
	ownLines = sequence{key: sealkey.Key}
)

// IsOn reports whether this process has a key.
func IsOn() bool { return sealkey.Key != nil }

// WriteLine writes line and a newline in one call. If this process has a key, the line is signed,
// and a newline before it ends any line that the code under test has begun. All signed lines of a
// process must go to the same place.
func WriteLine(w io.Writer, line string) error {
	ownMu.Lock()
	defer ownMu.Unlock()
	if IsOn() {
		line = "\n" + line + "\t" + ownLines.signature(line)
		ownLines.next++
	}
	_, err := io.WriteString(w, line+"\n")
	return err
}

// AppendJSON appends value to a file as one line of JSON, with [WriteLine]. It opens the file for
// each line, so that several processes can share the file and a crash loses nothing.
func AppendJSON(path string, value any) error {
	line, err := json.Marshal(value)
	if err != nil {
		return err
	}
	file, err := os.OpenFile(path, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o644)
	if err != nil {
		return err
	}
	return errors.Join(WriteLine(file, string(line)), file.Close())
}

// A Checker checks the lines of one other process.
type Checker struct{ lines sequence }

// NewChecker returns a checker with a random key.
func NewChecker() *Checker {
	key := make([]byte, sealkey.Size)
	rand.Read(key)
	return &Checker{lines: sequence{key: key}}
}

// Key returns what must be the standard input of the process.
func (c *Checker) Key() io.Reader { return bytes.NewReader(c.lines.key) }

// Open reports whether signed, which has no newline, is the next line of the process's suite. If
// so, it returns the line without its signature. A nil checker accepts every line as it is.
func (c *Checker) Open(signed string) (line string, ok bool) {
	if c == nil {
		return signed, true
	}
	line, signature, _ := strings.CutLast(signed, "\t")
	if !hmac.Equal([]byte(signature), []byte(c.lines.signature(line))) {
		return "", false
	}
	c.lines.next++
	return line, true
}
