package system

import (
	"fmt"
	"path"
	"regexp"
	"runtime"
	"strings"
	"sync"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/traceback"
)

// A Place is a line of the code under test. The zero Place means that the line is unknown.
type Place struct {
	File string // full path
	Line int
	Func string // the function's name, without package and receiver
}

// String formats the place as in "worker.go:60".
func (p Place) String() string { return fmt.Sprintf("%s:%d", path.Base(p.File), p.Line) }

// appendTo returns m followed by a suffix such as "at worker.go:60", if the place is known.
func (p Place) appendTo(m contract.Message) contract.Message {
	if p.File == "" {
		return m
	}
	return contract.Say("%s at %v", m, p)
}

// placeOf returns the line that a stack frame is executing.
func placeOf(frame runtime.Frame) Place {
	name := traceback.Frame{Function: frame.Function}.Name()
	return Place{File: frame.File, Line: frame.Line, Func: name}
}

// A callSite describes where the code under test makes a system call.
type callSite struct {
	place    Place // the innermost frame in the code under test
	caller   Place // the next outer frame in the same directory
	inLogger bool  // whether a logging library is on the stack
}

// newStep returns a step that is taken at the call site.
func (s callSite) newStep(kind Kind, op, file string) Step {
	return Step{Kind: kind, Op: op, File: file, Place: s.place, Caller: s.caller}
}

// maxFrames is the number of stack frames that are searched for the code under test.
const maxFrames = 24

// callSiteCache maps a stack, as a [maxFrames]uintptr, to its callSite.
var callSiteCache sync.Map

// loggerFunc matches the functions of the supported logging libraries, such as "log/slog.Info".
var loggerFunc = regexp.MustCompile(
	`^(log|log/slog|golang\.org/x/exp/slog|go\.uber\.org/zap(/zapcore)?|` +
		`github\.com/(rs/zerolog|sirupsen/logrus))\.`)

// findCallSite returns the call site of the system call that the calling goroutine is in.
func findCallSite() callSite {
	const skip = 3 // runtime.Callers, findCallSite, and its caller in this package
	var stack [maxFrames]uintptr
	depth := runtime.Callers(skip, stack[:])
	if cached, ok := callSiteCache.Load(stack); ok {
		return cached.(callSite)
	}

	var site callSite
	frames := runtime.CallersFrames(stack[:depth])
	for {
		frame, more := frames.Next()
		site.addFrame(frame)
		if !more {
			break
		}
	}
	callSiteCache.Store(stack, site)
	return site
}

// addFrame updates the call site with the next outer stack frame.
func (s *callSite) addFrame(frame runtime.Frame) {
	if loggerFunc.MatchString(frame.Function) {
		s.inLogger = true
	}
	if !isUnderTest(frame) {
		return
	}
	if s.place.File == "" {
		s.place = placeOf(frame)
	} else if s.caller.File == "" && path.Dir(frame.File) == path.Dir(s.place.File) {
		s.caller = placeOf(frame)
	}
}

// isUnderTest reports whether a frame is in one of this module's tests, or in the user's code,
// which the lab command copies into a module named your.code. The linker escapes the dot in the
// name of that module's root package.
func isUnderTest(frame runtime.Frame) bool {
	if strings.HasPrefix(frame.Function, "6.824/") {
		return strings.HasSuffix(frame.File, "_test.go")
	}
	return strings.HasPrefix(frame.Function, "your.code/") ||
		strings.HasPrefix(frame.Function, "your%2ecode.")
}
