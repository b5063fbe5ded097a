// Package log stands in for the standard library's: see package standin. Each process has its own
// standard logger, and Fatal ends only the calling process. This package is not a stable API.
package log

import (
	"fmt"
	"io"
	"log"
	"strings"

	"6.824/labrpc/labtest/standin/sync"
	"6.824/mr/mrtest/internal/system"
)

// The flags of the standard package.
const (
	Ldate         = log.Ldate
	Llongfile     = log.Llongfile
	Lmicroseconds = log.Lmicroseconds
	Lmsgprefix    = log.Lmsgprefix
	Lshortfile    = log.Lshortfile
	LstdFlags     = log.LstdFlags
	Ltime         = log.Ltime
	LUTC          = log.LUTC
)

// A Logger is the standard package's behind a lock for which virtual time can wait: a writer of
// the code under test may sleep or stall.
type Logger struct {
	mu    sync.Mutex
	inner log.Logger
}

// New returns a logger.
func New(out io.Writer, prefix string, flags int) *Logger {
	l := new(Logger)
	l.inner.SetOutput(out)
	l.inner.SetPrefix(prefix)
	l.inner.SetFlags(flags)
	return l
}

var standard *Logger

func init() {
	system.Initialize(&standard, func() *Logger {
		return New(system.Console("/dev/stderr"), "", LstdFlags)
	})
}

// Default returns the standard logger of the calling process.
func Default() *Logger { return *system.Variable(&standard) }

// Output writes a line. depth counts the calls up to the one whose file and line it may show.
func (l *Logger) Output(depth int, text string) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.inner.Output(depth+1, text)
}

// SetOutput sets where the lines go.
func (l *Logger) SetOutput(out io.Writer) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.inner.SetOutput(out)
}

// Writer returns where the lines go.
func (l *Logger) Writer() io.Writer {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.inner.Writer()
}

// caller is the depth of the code under test, seen from the three methods below.
const caller = 3

func (l *Logger) print(text string) { _ = l.Output(caller, text) }

func (l *Logger) fatal(text string) {
	_ = l.Output(caller, text)
	system.Current().ExitHere(1, "log.Fatal(%.200q)", strings.TrimSpace(text))
}

func (l *Logger) panic(text string) {
	_ = l.Output(caller, text)
	panic(text)
}

// The rest is as in the standard package.

func (l *Logger) Flags() int                     { return l.inner.Flags() }
func (l *Logger) Prefix() string                 { return l.inner.Prefix() }
func (l *Logger) SetFlags(flags int)             { l.inner.SetFlags(flags) }
func (l *Logger) SetPrefix(prefix string)        { l.inner.SetPrefix(prefix) }
func (l *Logger) Print(a ...any)                 { l.print(fmt.Sprint(a...)) }
func (l *Logger) Printf(format string, a ...any) { l.print(fmt.Sprintf(format, a...)) }
func (l *Logger) Println(a ...any)               { l.print(fmt.Sprintln(a...)) }
func (l *Logger) Fatal(a ...any)                 { l.fatal(fmt.Sprint(a...)) }
func (l *Logger) Fatalf(format string, a ...any) { l.fatal(fmt.Sprintf(format, a...)) }
func (l *Logger) Fatalln(a ...any)               { l.fatal(fmt.Sprintln(a...)) }
func (l *Logger) Panic(a ...any)                 { l.panic(fmt.Sprint(a...)) }
func (l *Logger) Panicf(format string, a ...any) { l.panic(fmt.Sprintf(format, a...)) }
func (l *Logger) Panicln(a ...any)               { l.panic(fmt.Sprintln(a...)) }

func Flags() int                          { return Default().Flags() }
func Prefix() string                      { return Default().Prefix() }
func Writer() io.Writer                   { return Default().Writer() }
func SetFlags(flags int)                  { Default().SetFlags(flags) }
func SetPrefix(prefix string)             { Default().SetPrefix(prefix) }
func SetOutput(out io.Writer)             { Default().SetOutput(out) }
func Output(depth int, text string) error { return Default().Output(depth+1, text) }
func Print(a ...any)                      { Default().print(fmt.Sprint(a...)) }
func Printf(format string, a ...any)      { Default().print(fmt.Sprintf(format, a...)) }
func Println(a ...any)                    { Default().print(fmt.Sprintln(a...)) }
func Fatal(a ...any)                      { Default().fatal(fmt.Sprint(a...)) }
func Fatalf(format string, a ...any)      { Default().fatal(fmt.Sprintf(format, a...)) }
func Fatalln(a ...any)                    { Default().fatal(fmt.Sprintln(a...)) }
func Panic(a ...any)                      { Default().panic(fmt.Sprint(a...)) }
func Panicf(format string, a ...any)      { Default().panic(fmt.Sprintf(format, a...)) }
func Panicln(a ...any)                    { Default().panic(fmt.Sprintln(a...)) }
