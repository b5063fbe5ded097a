package main

import (
	"bufio"
	"bytes"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"

	"6.824/labrpc/labtest/textfile"
	"6.824/main/pow/internal/blockfile"
	"6.824/pow/consensus"
)

// network is one whose rules a file can be checked against.
type network struct {
	name   string
	params func() *consensus.Params
}

var networks = []network{
	{"main", consensus.MainNet},
	{"testnet3", consensus.TestNet3},
	{"testnet4", consensus.TestNet4},
	{"signet", consensus.SigNet},
	{"regtest", consensus.BitcoinRegTest},
	{"lab", consensus.Lab},
}

func networkNames() string {
	var names []string
	for _, n := range networks {
		names = append(names, n.name)
	}
	return strings.Join(names, ", ")
}

// format is the format of a file.
type format int

const (
	headerBytes format = iota // 80 bytes each
	headerText                // in hexadecimal
	blockText                 // one block in hexadecimal on each line
	blockFrames               // blk*.dat
)

// input is a file, or standard input, whose format is known.
type input struct {
	name   string
	in     *bufio.Reader
	close  func() error
	format format
	key    blockfile.Key
	net    string // the network, if the first bytes show it
}

// openInput opens a file and recognizes its format. The error says what it is if that is not
// supported.
func openInput(name string, stdin io.Reader, track func(io.Reader) io.Reader) (*input, error) {
	f := &input{name: name, close: func() error { return nil }}
	r := stdin
	if name == "-" {
		f.name = "standard input"
	} else {
		file, err := os.Open(name)
		if err != nil {
			return nil, err
		}
		r, f.close = file, file.Close
	}
	f.in = bufio.NewReaderSize(track(r), 1<<16)
	start, err := f.in.Peek(1 << 12)
	if err != nil && err != io.EOF {
		f.close()
		return nil, err
	}
	if err := f.recognize(start); err != nil {
		f.close()
		return nil, fmt.Errorf("%s: %w", f.name, err)
	}
	return f, nil
}

// recognize determines the format of a file from its first bytes.
func (f *input) recognize(start []byte) error {
	if f.net = byMagic(start, blockfile.Key{}); f.net != "" {
		f.format = blockFrames
		return nil
	}
	key, err := os.ReadFile(filepath.Join(filepath.Dir(f.name), "xor.dat"))
	if err == nil && len(key) == len(f.key) {
		if f.net = byMagic(start, blockfile.Key(key)); f.net != "" {
			f.format, f.key = blockFrames, blockfile.Key(key)
			return nil
		}
	}
	if !isNamed("blk", f.name) { // obfuscated bytes may look like a byte order mark
		f.in = textfile.Decode(f.in)
		if start, err = f.in.Peek(1 << 12); err != nil && err != io.EOF {
			return err
		}
	}
	if err := foreign(start); err != nil {
		return err
	}
	if text := bytes.TrimSpace(start); len(text) > 0 && isHex(text[:min(len(text), 64)]) {
		return f.recognizeText(text)
	}
	if isNamed("blk", f.name) {
		if len(bytes.Trim(start, "\x00")) == 0 {
			f.format = blockFrames // space that a node has allocated for future blocks
			return nil
		}
		return errors.New("these are not blocks of a known network. Bitcoin Core obfuscates " +
			"blk*.dat files since version 28: the key, xor.dat, must be in the same directory")
	}
	f.net = byGenesis(start)
	return nil
}

func (f *input) recognizeText(text []byte) error {
	line, _, _ := bytes.Cut(text, []byte("\n"))
	line, _, _ = bytes.Cut(line, []byte("\r"))
	line = bytes.TrimSpace(line)
	if len(line) == 64 {
		return errors.New("these are hashes, not headers: " + howToGet)
	}
	const size = consensus.HeaderSize
	var b [2 * size]byte
	n, _ := hex.Decode(b[:], line[:min(len(line)&^1, 2*len(b))])
	f.format, f.net = headerText, byGenesis(b[:n])
	// A second header contains the hash of the first one. Otherwise a body follows, of at least 60
	// bytes.
	first := consensus.DoubleSHA256(b[:size])
	if n >= size+60 && !bytes.Equal(b[size+4:size+4+len(first)], first[:]) {
		f.format = blockText
	}
	return nil
}

const howToGet = "use bitcoin-cli getblockheader HASH false"

// foreign returns an error for common formats that are not supported.
func foreign(start []byte) error {
	if what := textfile.Binary(start); what != "" {
		return errors.New("this is " + what)
	}
	binary := bytes.ContainsFunc(start[:min(len(start), 80)],
		func(r rune) bool { return r < '\t' })
	switch text := bytes.TrimSpace(start); {
	case binary || len(text) == 0:
	case text[0] == '{' || text[0] == '[':
		return errors.New("this is JSON: " + howToGet)
	case text[0] == '<':
		return errors.New("this is a web page")
	}
	return nil
}

// byMagic returns the network whose magic start begins with, "" if there is none.
func byMagic(start []byte, key blockfile.Key) string {
	for _, n := range networks {
		magic := n.params().Magic
		for i := range magic {
			magic[i] ^= key[i]
		}
		if n.params().Magic != [4]byte{} && bytes.HasPrefix(start, magic[:]) {
			return n.name
		}
	}
	return ""
}

// byGenesis returns the network whose genesis header start begins with, "" if there is none.
func byGenesis(start []byte) string {
	if len(start) < consensus.HeaderSize {
		return ""
	}
	h, _ := consensus.DecodeHeader(start[:consensus.HeaderSize])
	for _, n := range networks {
		if h == n.params().Genesis {
			return n.name
		}
	}
	return ""
}

func isHex(text []byte) bool {
	for _, c := range text {
		if !isSpace(c) && digit(c) < 0 {
			return false
		}
	}
	return true
}

func isSpace(c byte) bool { return c == ' ' || c == '\n' || c == '\r' || c == '\t' }

func digit(c byte) int { return strings.IndexByte("0123456789abcdef", c|0x20) }

// hexReader decodes hexadecimal digits, ignoring white space.
type hexReader struct {
	in   *bufio.Reader
	line int
	err  error
}

func newHexReader(r *bufio.Reader) *hexReader { return &hexReader{in: r, line: 1} }

func (h *hexReader) Read(b []byte) (n int, err error) {
	for n < len(b) && h.err == nil {
		high := h.next()
		if h.err != nil {
			break
		}
		low := h.next()
		if h.err == io.EOF {
			h.err = fmt.Errorf("line %d: the text ends within a byte", h.line)
		}
		if h.err != nil {
			break
		}
		b[n] = byte(high<<4 | low)
		n++
	}
	if n > 0 {
		return n, nil
	}
	return 0, h.err
}

func (h *hexReader) next() (d int) {
	for {
		c, err := h.in.ReadByte()
		switch {
		case err != nil:
			h.err = err
			return 0
		case c == '\n':
			h.line++
		case isSpace(c):
		default:
			if d = digit(c); d < 0 {
				h.err = fmt.Errorf("line %d: %q is not a hexadecimal digit", h.line, c)
			}
			return d
		}
	}
}
