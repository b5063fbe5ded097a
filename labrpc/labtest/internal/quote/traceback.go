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

// This file makes quotes from Go's tracebacks. They need no journal.

// assertionNames matches the names of functions that panic on behalf of their callers.
var assertionNames = regexp.MustCompile(`(?i)assert|panic|fatal|^must|printf?$|debug|^d?logf?$`)

// Panic returns the line of the code under test at which a goroutine panicked, and the line that
// called its function. node may be "".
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
// the lab command has instrumented. Another binary, such as a mutant's, may not match the files on
// the disk.
func quoteFrames(node string, heading contract.Message, frames ...bubble.Line) contract.Quote {
	quote := contract.Quote{Node: node, Heading: contract.Say("%s:", heading)}
	for _, frame := range frames {
		line := contract.SourceLine{File: filepath.Base(frame.Path), Line: frame.Number,
			Func: frame.Func, Remark: contract.Say("in %s", frame.Func)}
		if stalls.Instrumented.Load() {
			line.Code = readSourceLine(frame)
		}
		if line.Code == "" {
			quote.InText = true // the quote adds nothing to the traceback
		}
		quote.Lines = append(quote.Lines, line)
	}
	return quote
}

// readSourceLine returns the text of a frame's line, or "" if it cannot be read.
func readSourceLine(frame bubble.Line) string {
	if runtime.GOOS == "js" {
		// A browser has no files. The error would arrive from outside the simulation's synctest
		// bubble, which is fatal.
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
