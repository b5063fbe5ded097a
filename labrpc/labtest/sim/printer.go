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

// Printing returns a writer that writes to out. In a traced run, it also adds each line to the
// trace, under the machine or client that wrote it. The traced lines are only for display, and do
// not affect the hash of the run's events. If out is [io.Discard], nothing is traced.
func Printing(out io.Writer) io.Writer {
	if _, already := out.(tracingWriter); already || out == io.Discard {
		return out
	}
	return tracingWriter{out}
}

// A tracingWriter is the writer that [Printing] returns.
type tracingWriter struct{ out io.Writer }

func (p tracingWriter) Write(text []byte) (int, error) {
	owner, _ := goroutine.Value().(*stalls.Owner)
	isTraced := owner != nil && owner.Print != nil
	// An actor has no process. The output of a crashed process is left out of the trace.
	if isTraced && (owner.Process == nil || owner.Process.Alive()) {
		owner.Print(string(text))
	}
	return p.out.Write(text)
}

// traceStandardLog adds the output of package log, and thus of slog's default handler, to traces.
var traceStandardLog = sync.OnceFunc(func() {
	// After slog.SetDefault, package log writes to a slog handler. That handler's writer traces
	// the lines, so wrapping this writer too would duplicate them.
	out := log.Writer()
	writesToSlog := strings.HasPrefix(fmt.Sprintf("%T", out), "*slog.")
	if !writesToSlog {
		log.SetOutput(Printing(out))
	}
})

// Limits on the printed lines in a trace. A run may record lineBurst lines, plus one for each
// lineInterval of virtual time, so that an early flood does not crowd out the lines before a
// failure.
const (
	maxLineBytes = 400
	lineBurst    = 20_000
	lineInterval = 2 * time.Millisecond
)

// A printer records what the goroutines of a world print.
type printer struct {
	mu       sync.Mutex
	line     string        // the text since the last newline
	node     string        // the machine or client that printed line; "" for the scenario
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
		node := name
		_, isServer := w.sched.servers.Load(name)
		isClient := fault.IsClient(name) && !strings.Contains(name, " ")
		if !isServer && !isClient && Calling() == nil {
			node = "" // Attribute the output of any other actor to the scenario.
		}
		p := &w.observers.printer
		p.mu.Lock()
		defer p.mu.Unlock()
		if now := w.Now(); node != p.node || now != p.at {
			p.endLine(w)
			p.node, p.at = node, now
		}
		for part := range strings.Lines(text) {
			// Keep one byte beyond the limit, so that endLine can detect an overlong line.
			p.line += part[:min(len(part), maxLineBytes+1-len(p.line))]
			if strings.HasSuffix(part, "\n") {
				p.endLine(w)
			}
		}
	}
}

// endStep records any line that still lacks its newline. It is called after each event of a
// traced run.
func (p *printer) endStep(w *World) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.endLine(w)
}

// decorationPattern matches the text to strip from a line: ANSI escape sequences, and a leading
// timestamp of log or slog, such as "2009/01/23 01:23:23 ". The event has its own time.
var decorationPattern = regexp.MustCompile(
	`^(\d{4}/\d\d/\d\d \d\d:\d\d:\d\d(\.\d+)?|time=\d{4}-\S+) |\x1b\[[0-9;]*[a-zA-Z]`)

// endLine records and clears p.line. The line is dropped if it is blank or exceeds the rate limit.
// The caller must hold p.mu.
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
	line = trace.Printable(strings.ToValidUTF8(decorationPattern.ReplaceAllString(line, ""),
		"\uFFFD"))
	e := Event{At: p.at, Kind: trace.Shown, Node: p.node, Text: trace.Printed, State: line}
	if p.dropped > 0 {
		words := contract.Say("(%d left out) %s", p.dropped, line)
		e.State = words.String()
		e.Words = &words
	}
	p.recorded++
	p.dropped = 0
	w.rec.add(e)
}
