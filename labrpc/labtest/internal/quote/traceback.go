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

// fromTraceback returns a quote of lines that a traceback names. It has their code only if lab has
// instrumented it. Other binaries may have been built from other files than those on the disk, as
// a mutant's is.
func fromTraceback(node string, heading contract.Message, at ...bubble.Line) contract.Quote {
	q := contract.Quote{Node: node, Heading: contract.Say("%s:", heading)}
	for _, place := range at {
		l := contract.SourceLine{File: filepath.Base(place.Path), Line: place.Number,
			Func: place.Func, Remark: contract.Say("in %s", place.Func)}
		if stalls.Instrumented.Load() {
			l.Code = sourceOf(place)
		}
		q.Lines = append(q.Lines, l)
		q.InText = q.InText || l.Code == ""
	}
	return q
}

// sourceOf returns a line of a file, "" if it can't be read.
func sourceOf(l bubble.Line) string {
	if runtime.GOOS == "js" {
		// A browser has no files. Its refusal would come from outside the bubble, which is fatal.
		return ""
	}
	text, _ := os.ReadFile(l.Path)
	if lines := strings.Split(string(text), "\n"); 0 < l.Number && l.Number <= len(lines) {
		return strings.TrimSpace(lines[l.Number-1])
	}
	return ""
}

// asserting matches the names of the functions that panic on behalf of their callers.
var asserting = regexp.MustCompile(`(?i)assert|panic|fatal|^must|printf?$|debug|^d?logf?$`)

// Panic returns the line of the code under test at which a goroutine has panicked, and the line
// that called its function. node may be "".
func Panic(node, stack string) []contract.Quote {
	lines := slices.Compact(bubble.PanicLines(stack))
	for len(lines) > 1 && asserting.MatchString(lines[0].Func) {
		lines = lines[1:]
	}
	if len(lines) == 0 {
		return nil
	}
	return []contract.Quote{fromTraceback(node, contract.Say("%s panicked here", subject(node)),
		lines[:min(2, len(lines))]...)}
}

// Freeze returns the lines of the goroutines that have stopped the clock.
func Freeze(culprits []bubble.Culprit) (quotes []contract.Quote) {
	for _, c := range culprits {
		heading := contract.Say("%s spins here", subject(c.Node))
		switch c.Role {
		case bubble.Holds:
			heading = contract.Say("%s waits here, and seems to hold the mutex", subject(c.Node))
		case bubble.Wants:
			heading = contract.Say("%s wants the mutex here", subject(c.Node))
		}
		quotes = append(quotes, fromTraceback(c.Node, heading, c.Line))
	}
	return quotes
}

func subject(node string) contract.Message {
	if node == "" {
		return contract.Say("a goroutine")
	}
	return contract.Verbatim(node)
}

// panicked adds to the lines of a traceback what they have read, and the way to them.
func (q *quoter) panicked() {
	last := q.last(func(s step) bool { return s.Task == q.Task })
	if last.none() || len(q.Known) == 0 {
		return
	}
	var leads []lead
	for _, l := range q.Known[0].Lines {
		leads = append(leads, lead{step: first(q.since(last), func(s step) bool {
			return s.File == l.File && s.Func == l.Func && s.Line <= l.Line
		})})
	}
	known := q.quotes[0].Lines
	above := lead{step: last} // stands for the line above the new ones
	above.Note = &stalls.Note{Func: known[len(known)-1].Func}
	more := q.lines(last, append([]lead{above}, q.choose(q.follow(leads), q.room())...))
	q.quotes[0].Lines = slices.Concat(known, more[1:])
}
