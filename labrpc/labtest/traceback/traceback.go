// Package traceback parses the stack frames that Go prints in a panic, a goroutine dump or a data
// race report. This package is not a stable API.
package traceback

import (
	"regexp"
	"strings"
)

// A Frame is one call in a traceback.
type Frame struct {
	Function string // fully qualified name, such as "6.824/raft.(*Raft).Start"
	Args     string // arguments as printed, such as "0xc000010000, 0x1"
	Place    string // source position, as "file:line"
	Creates  bool   // whether this is a "created by" frame, which shows a go statement
}

var (
	// creatorLine matches "created by main.run in goroutine 1", and captures the function.
	creatorLine = regexp.MustCompile(`^\s*created by (\S+).*$`)
	// callLine matches "main.add(0x1, 0x2)", and captures the function and the arguments.
	callLine = regexp.MustCompile(`^\s*(\S.*)\(([^()]*)\)$`)
	// fileLine matches "\t/src/main.go:12 +0x1d", and captures "/src/main.go:12".
	fileLine = regexp.MustCompile(`^\s+(\S.*(?:\.go|\.s|>):\d+)(?: \+0x\w+)?(?: fp=.*)?$`)
)

// Parse parses two consecutive lines of a traceback: a function and its source position. ok is
// false if the lines are not a frame.
func Parse(functionLine, positionLine string) (f Frame, ok bool) {
	file := fileLine.FindStringSubmatch(positionLine)
	if file == nil {
		return Frame{}, false
	}
	if creator := creatorLine.FindStringSubmatch(functionLine); creator != nil {
		return Frame{Function: creator[1], Place: file[1], Creates: true}, true
	}
	if call := callLine.FindStringSubmatch(functionLine); call != nil {
		return Frame{Function: call[1], Args: call[2], Place: file[1]}, true
	}
	return Frame{}, false
}

// nameSuffix matches the suffixes that the compiler adds to a function's name for closures and
// generic instances, such as ".func1.2", "-range1" and "[...]".
var nameSuffix = regexp.MustCompile(`(\.(func|gowrap|deferwrap)?\d+|-range\d+|\[\.\.\.\])+$`)

// Name returns the unqualified name of the function or method that contains the call. For
// "6.824/raft.(*Raft).Start.func1" it returns "Start".
func (f Frame) Name() string {
	name := nameSuffix.ReplaceAllString(f.Function, "")
	return name[strings.LastIndexByte(name, '.')+1:]
}
