package quote

import (
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/internal/bubble"
	"6.824/labrpc/labtest/internal/stalls"
)

// This file makes quotes (source lines for a failure report) from Go's tracebacks. Unlike the rest
// of the package, it does not need a record of the executed lines.

// assertionNames matches the names of functions that panic on behalf of their callers.
var assertionNames = regexp.MustCompile(`(?i)assert|panic|fatal|^must|printf?$|debug|^d?logf?$`)

// Panic returns a quote of up to two lines from the traceback in stack: the line of the code under
// test that panicked, and the line of its caller. Assertion and logging helpers are skipped. node
// is the machine that panicked, or "" if that is unknown.
func Panic(node, stack string) []contract.Quote {
	frames := slices.Compact(bubble.PanicLines(stack))
	for len(frames) > 1 && assertionNames.MatchString(frames[0].Func) {
		frames = frames[1:]
	}
	if len(frames) == 0 {
		return nil
	}
	heading := contract.Say("%s panicked here", nodeOrGoroutine(node))
	return []contract.Quote{quoteFrames(node, heading, frames[:min(2, len(frames))]...)}
}

// Freeze returns a quote for each goroutine that keeps virtual time from advancing.
func Freeze(culprits []bubble.Culprit) []contract.Quote {
	var quotes []contract.Quote
	for _, c := range culprits {
		who := nodeOrGoroutine(c.Node)
		heading := contract.Say("%s spins here", who)
		switch c.Role {
		case bubble.MutexHolder:
			heading = contract.Say("%s waits here, and seems to hold the mutex", who)
		case bubble.MutexWaiter:
			heading = contract.Say("%s wants the mutex here", who)
		}
		quotes = append(quotes, quoteFrames(c.Node, heading, c.Line))
	}
	return quotes
}

// nodeOrGoroutine returns the name of the node, or "a goroutine" if node is "".
func nodeOrGoroutine(node string) contract.Message {
	if node == "" {
		return contract.Say("a goroutine")
	}
	return contract.Verbatim(node)
}

// quoteFrames returns a quote of stack frames. It includes their source text only in a binary that
// the lab command has instrumented. Any other binary may have been built from modified source, as
// in mutation testing, and so may not match the files on the disk.
func quoteFrames(node string, heading contract.Message, frames ...bubble.Line) contract.Quote {
	quote := contract.Quote{Node: node, Heading: contract.Say("%s:", heading)}
	for _, frame := range frames {
		line := contract.SourceLine{File: filepath.Base(frame.Path), Line: frame.Number,
			Func: frame.Func, Remark: contract.Say("in %s", frame.Func)}
		if stalls.Instrumented.Load() {
			line.Code = readSourceLine(frame)
		}
		if line.Code == "" {
			// Without source text, the quote only repeats the traceback. Mark it as already shown.
			quote.InText = true
		}
		quote.Lines = append(quote.Lines, line)
	}
	return quote
}

// readSourceLine returns the text of a frame's line, or "" if it cannot be read.
func readSourceLine(frame bubble.Line) string {
	if runtime.GOOS == "js" {
		// A browser has no files. Even trying to read one would crash the program, because the
		// error would be delivered from outside the simulation's synctest bubble.
		return ""
	}
	text, err := os.ReadFile(frame.Path)
	if err != nil {
		return ""
	}
	lines := strings.Split(string(text), "\n")
	if frame.Number < 1 || frame.Number > len(lines) {
		return ""
	}
	return strings.TrimSpace(lines[frame.Number-1])
}
