// Package traceback, for tools, reads the tracebacks that Go prints: of a panic, of all goroutines,
// or of a data race.
package traceback

import (
	"regexp"
	"slices"
	"strings"
)

// A Frame is one call in a traceback.
type Frame struct {
	Function string // with its package's path
	Args     string // as Go prints them
	Place    string // file:line
	Creates  bool   // it is the go statement that has started the goroutine
}

// The two lines of a frame.
var (
	callLine = regexp.MustCompile(`^\s*(?:(created by )(\S+).*|(\S.*)\(([^()]*)\))$`)
	fileLine = regexp.MustCompile(`^\s+(\S.*(?:\.go|\.s|>):\d+)(?: \+0x\w+)?(?: fp=.*)?$`)
)

// Parse returns the frame that two lines describe, if they do.
func Parse(first, second string) (f Frame, ok bool) {
	call := callLine.FindStringSubmatch(first)
	file := fileLine.FindStringSubmatch(second)
	if call == nil || file == nil {
		return f, false
	}
	return Frame{call[2] + call[3], call[4], file[1], call[1] != ""}, true
}

// standard has the top-level packages of the standard library that code under test often calls.
var standard = strings.Fields(`bufio bytes container context crypto encoding errors fmt hash
	internal io log maps math os panic reflect runtime slices sort strconv strings sync syscall
	testing time unicode`)

// cached matches the folder of a module in Go's module cache.
var cached = regexp.MustCompile(`@v\d+\.\d+\.\d+[^/]*/`)

// InDependency reports whether the call is in the standard library, or in a module that the go
// command has downloaded or vendored.
func (f Frame) InDependency() bool {
	first, _, _ := strings.Cut(f.Function, "/")
	top, _, _ := strings.Cut(first, ".")
	return slices.Contains(standard, top) || cached.MatchString(f.Place) ||
		strings.Contains(f.Place, "/vendor/"+first+"/")
}

// closure matches what the runtime appends to the name of a function for its closures and
// instances.
var closure = regexp.MustCompile(`(\.(func|gowrap|deferwrap)?\d+|-range\d+|\[\.\.\.\])+$`)

// Name returns the name of the declared function or method that a frame is in.
func (f Frame) Name() string {
	name := closure.ReplaceAllString(f.Function, "")
	return name[strings.LastIndexByte(name, '.')+1:]
}
