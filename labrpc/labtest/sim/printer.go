package sim

import (
	"fmt"
	"io"
	"log"
	"regexp"
	"strings"
	"sync"
	"time"
	"unicode"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/internal/goroutine"
	"6.824/labrpc/labtest/internal/stalls"
	"6.824/labrpc/labtest/trace"
)

// Printing returns a writer that writes to out and, in a traced run, also shows each line in the
// lane of the goroutine that wrote it. The lines are no part of the history. What goes to
// [io.Discard] is not shown.
func Printing(out io.Writer) io.Writer {
	if _, already := out.(tracingWriter); already || out == io.Discard {
		return out
	}
	return tracingWriter{out}
}

type tracingWriter struct{ out io.Writer }

func (p tracingWriter) Write(text []byte) (int, error) {
	o, _ := goroutine.Value().(*stalls.Owner)
	if o != nil && o.Print != nil && (o.Process == nil || o.Process.Alive()) {
		o.Print(string(text))
	}
	return p.out.Write(text)
}

// showLog makes traces show the standard logger's lines, and so those of slog's default handler.
var showLog = sync.OnceFunc(func() {
	// After slog.SetDefault the lines go through a handler, and its writer would show them again.
	if out := log.Writer(); !strings.HasPrefix(fmt.Sprintf("%T", out), "*slog.") {
		log.SetOutput(Printing(out))
	}
})

// Bounds on the printed lines of a run. There is room for a burst, and more comes with virtual
// time, so that a flood at the beginning does not hide the lines before a failure.
const (
	maxLineBytes = 400
	lineBurst    = 20_000
	lineInterval = 2 * time.Millisecond
)

// A printer records what the goroutines of a world print.
type printer struct {
	mu       sync.Mutex
	line     string        // the text since the last newline
	lane     string        // the machine or client that has printed line; "" for the scenario
	at       time.Duration // when line was printed
	recorded int           // the number of lines recorded
	dropped  int           // the number of lines dropped since the last recorded one
}

// printerOf returns the function that records what a process or an actor prints, or nil if the run
// is not traced.
func (w *World) printerOf(name string) func(text string) {
	if !w.Traced() {
		return nil
	}
	return func(text string) {
		lane := name
		_, isServer := w.sched.servers.Load(name)
		isClient := fault.IsClient(name) && !strings.Contains(name, " ")
		if !isServer && !isClient && Calling() == nil {
			lane = ""
		}
		p := &w.observers.printer
		p.mu.Lock()
		defer p.mu.Unlock()
		if now := w.Now(); lane != p.lane || now != p.at {
			p.endLine(w)
			p.lane, p.at = lane, now
		}
		for part := range strings.Lines(text) {
			p.line += part[:min(len(part), maxLineBytes+1-len(p.line))]
			if strings.HasSuffix(part, "\n") {
				p.endLine(w)
			}
		}
	}
}

// endStep records a line that a step has left without its newline.
func (p *printer) endStep(w *World) {
	if w.Traced() {
		p.mu.Lock()
		defer p.mu.Unlock()
		p.endLine(w)
	}
}

// decoration matches the time stamp of log or slog, which the event has anyway, and colors.
var decoration = regexp.MustCompile(
	`^(\d{4}/\d\d/\d\d \d\d:\d\d:\d\d(\.\d+)?|time=\d{4}-\S+) |\x1b\[[0-9;]*[a-zA-Z]`)

// endLine records the present line, unless it is blank or the run has printed too much. p.mu is
// held.
func (p *printer) endLine(w *World) {
	line := strings.TrimRightFunc(p.line, unicode.IsSpace)
	p.line = ""
	if line == "" {
		return
	}
	if p.recorded >= lineBurst+int(p.at/lineInterval) {
		p.dropped++
		return
	}
	if len(line) > maxLineBytes {
		line = strings.ToValidUTF8(line[:maxLineBytes], "") + "…"
	}
	line = trace.Printable(strings.ToValidUTF8(decoration.ReplaceAllString(line, ""), "\uFFFD"))
	e := Event{At: p.at, Kind: trace.Shown, Node: p.lane, Text: trace.Printed, State: line}
	if p.dropped > 0 {
		words := contract.Say("(%d left out) %s", p.dropped, line)
		e.State = words.String()
		e.Words = &words
	}
	p.recorded++
	p.dropped = 0
	w.rec.add(&e)
}
