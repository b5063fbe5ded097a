package bubble

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"

	"6.824/labrpc/labtest/traceback"
)

// A frame is one call in a stack trace.
type frame struct {
	function    string   // fully qualified name, such as "6.824/raft.(*Raft).Start"
	pointerArgs []string // the arguments that look like pointers, in hexadecimal
	position    string   // "file:line"
}

// linesPerFrame is the number of lines that a frame takes in a stack trace: function and position.
const linesPerFrame = 2

// pointerArg matches an argument that is large enough to be an address, such as "0xc000012345".
var pointerArg = regexp.MustCompile(`0x[0-9a-f]{8,}`)

// parseFrames returns the calls in one goroutine's stack trace, innermost first. stack must not
// include the "goroutine N" header line.
func parseFrames(stack string) []frame {
	var frames []frame
	lines := strings.Split(stack, "\n")
	for i := 0; i+1 < len(lines); i += linesPerFrame {
		parsed, ok := traceback.Parse(lines[i], lines[i+1])
		if !ok || parsed.Creates { // A "created by" entry follows the last call.
			break
		}
		frames = append(frames, frame{
			function:    parsed.Function,
			pointerArgs: pointerArg.FindAllString(parsed.Args, -1),
			position:    parsed.Place,
		})
	}
	return frames
}

func (f frame) owner() traceback.Owner {
	return traceback.Frame{Function: f.function, Place: f.position}.Owner()
}

// isInfrastructure reports whether f is in the test harness, the standard library or a dependency.
func (f frame) isInfrastructure() bool { return f.owner() <= traceback.Harness }

// shortName returns the function's name without directories, such as "raft.(*Raft).Start".
func (f frame) shortName() string { return f.function[strings.LastIndexByte(f.function, '/')+1:] }

// location describes f as in "raft.(*Raft).Start (/src/raft.go:12)".
func (f frame) location() string { return fmt.Sprintf("%s (%s)", f.shortName(), f.position) }

// lineNumber returns the line number of the call, or 0 if it is unknown.
func (f frame) lineNumber() int {
	n, _ := strconv.Atoi(f.position[strings.LastIndexByte(f.position, ':')+1:])
	return n
}

// A Line is a source line in the code under test.
type Line struct {
	Path   string
	Number int
	Func   string // enclosing declared function, without its package and receiver
}

// sourceLine returns the source line of the call.
func (f frame) sourceLine() Line {
	pathEnd := max(0, strings.LastIndexByte(f.position, ':'))
	return Line{
		Path:   f.position[:pathEnd],
		Number: f.lineNumber(),
		Func:   traceback.Frame{Function: f.function}.Name(),
	}
}
