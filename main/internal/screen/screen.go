// Package screen describes what an output can show: whether it is a terminal, its width, and
// whether it supports colour.
package screen

import (
	"io"
	"os"
	"strings"
	"unicode/utf8"

	"github.com/rivo/uniseg"
	"golang.org/x/term"

	"6.824/labrpc/labtest/contract"
)

// Screen is a writer with its abilities. For a file or a pipe, Live and Colour are false.
type Screen struct {
	io.Writer
	Live   bool      // lines can be redrawn
	Log    io.Writer // takes the lines of progress if they can't be redrawn; may be nil
	Colour bool
	Width  func() int // in columns; 0 means no limit

	Words contract.Translation // of the reader's language
	Lab   string               // how the reader starts lab, such as "./lab"; "" means "lab"
}

// Of returns the screen for a file. NO_COLOR (see no-color.org) disables colours; TERM=dumb
// disables redrawing as well.
func Of(f *os.File) Screen {
	fd := int(f.Fd())
	if !term.IsTerminal(fd) || os.Getenv("TERM") == "dumb" || !enableEscapes(fd) {
		log := Plain(f)
		log.Log = os.Stderr // a program may be reading f
		return log
	}
	return Screen{Writer: f, Live: true, Colour: os.Getenv("NO_COLOR") == "", Width: func() int {
		width, _, err := term.GetSize(fd)
		if err != nil || width <= 0 {
			return 80
		}
		return width
	}}
}

// Plain returns a screen for plain text, without progress lines.
func Plain(w io.Writer) Screen { return Screen{Writer: w, Width: func() int { return 0 }} }

// Style is an escape sequence for a kind of text.
type Style string

// The styles. The zero value is plain text.
const (
	Good  Style = "\x1b[32m"
	Bad   Style = "\x1b[1;31m"
	Faint Style = "\x1b[2m"
	Bold  Style = "\x1b[1m"
)

const reset = "\x1b[0m"

// Paint applies a style if the screen supports colour.
func (s Screen) Paint(style Style, text string) string {
	if !s.Colour || style == "" || text == "" {
		return text
	}
	return string(style) + text + reset
}

// Truncate shortens text to at most width columns; 0 means no limit.
func Truncate(text string, width int) string {
	if width <= 0 || Columns(text) <= width {
		return text
	}
	used := 0
	for g := uniseg.NewGraphemes(text); g.Next(); {
		if used += g.Width(); used >= width { // one is for the ellipsis
			from, _ := g.Positions()
			return text[:from] + "…"
		}
	}
	return text
}

// Wrap breaks a text into lines of at most width columns, with newline between them, which may
// indent the next line. It breaks at spaces, and in Chinese or Japanese where Unicode allows it.
func Wrap(text string, width int, newline string) string {
	var b strings.Builder
	used, spaces := 0, ""
	for text != "" {
		var part string
		part, text = unbreakable(text)
		word := strings.TrimRight(part, " ")
		if b.Len() > 0 && used+len(spaces)+Columns(word) > width {
			b.WriteString(newline)
			used, spaces = len(newline)-1, ""
		}
		b.WriteString(spaces + word)
		used += len(spaces) + Columns(word)
		spaces = part[len(word):]
	}
	return b.String()
}

// unbreakable returns the start of a text up to the first place where a line may break, and the
// rest. Unicode also allows breaks after hyphens and slashes, which would split flags and paths.
func unbreakable(text string) (part, rest string) {
	word, after, _ := strings.Cut(text, " ")
	for tail, state := word, -1; tail != ""; {
		part, tail, _, state = uniseg.FirstLineSegmentInString(tail, state)
		last, _ := utf8.DecodeLastRuneInString(part)
		next, _ := utf8.DecodeRuneInString(tail)
		if tail != "" && max(Columns(string(last)), Columns(string(next))) > 1 {
			return text[:len(word)-len(tail)], text[len(word)-len(tail):]
		}
	}
	rest = strings.TrimLeft(after, " ")
	return text[:len(text)-len(rest)], rest
}

// Columns returns how many columns a terminal needs for text.
func Columns(text string) int { return uniseg.StringWidth(text) }

// Rewriter returns a writer that passes the text of each write through change.
func Rewriter(w io.Writer, change func(string) string) io.Writer { return rewriter{w, change} }

type rewriter struct {
	to     io.Writer
	change func(string) string
}

func (w rewriter) Write(p []byte) (int, error) {
	if _, err := io.WriteString(w.to, w.change(string(p))); err != nil {
		return 0, err
	}
	return len(p), nil
}
