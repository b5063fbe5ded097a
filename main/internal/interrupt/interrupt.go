// Package interrupt ends a program on Ctrl-C: gracefully the first time, at once the second time.
package interrupt

import (
	"context"
	"os"
	"os/signal"
	"slices"
	"sync"
	"syscall"
	"time"
)

// Status is the exit status of an interrupted program: 128 + SIGINT.
const Status = 130

// echo is how long signals after the first count as the same Ctrl-C. The terminal sends SIGINT to
// the whole process group, and go tool forwards its own to us as well.
const echo = time.Second

// Context returns a context that ends with the first SIGINT, SIGTERM or SIGHUP, or when the reader
// of our output has gone away (lab run | head). A second Ctrl-C runs the functions of [OnExit] and
// exits.
//
// A program that uses sockets needs [NetworkContext], or must call [ResetSIGPIPE].
func Context() context.Context { return notify(os.Interrupt, syscall.SIGTERM, syscall.SIGPIPE) }

// NetworkContext is [Context] after [ResetSIGPIPE].
func NetworkContext() context.Context { return notify(os.Interrupt, syscall.SIGTERM) }

// ResetSIGPIPE keeps a write to a closed connection from ending the context of [Context]: it
// raises the same signal as one to a closed pipe. The latter then ends the program at once, as by
// default.
func ResetSIGPIPE() { signal.Reset(syscall.SIGPIPE) }

func notify(of ...os.Signal) context.Context {
	ctx, cancel := context.WithCancel(context.Background())
	signals := make(chan os.Signal, 16)
	if !signal.Ignored(syscall.SIGHUP) { // as it is under nohup
		of = append(of, syscall.SIGHUP)
	}
	signal.Notify(signals, of...)
	go func() {
		var first time.Time
		for s := range signals {
			cancel()
			switch {
			case s == syscall.SIGPIPE: // each further write to a closed pipe raises another
			case first.IsZero():
				first = time.Now()
			case time.Since(first) > echo:
				atExit.run()
				os.Exit(Status)
			}
		}
	}()
	return ctx
}

// OnExit registers f to run if a second Ctrl-C ends the program: to kill a child process, say, or
// to remove a temporary directory. The returned function removes it again.
func OnExit(f func()) (release func()) { return atExit.add(f) }

var atExit exits

// exits are functions to run before the program ends, the newest first.
type exits struct {
	mu    sync.Mutex
	all   []*func()
	ended bool
}

func (e *exits) add(f func()) (release func()) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.ended { // too late to register
		f()
		return func() {}
	}
	entry := &f
	e.all = append(e.all, entry)
	return func() {
		e.mu.Lock()
		defer e.mu.Unlock()
		for i, other := range e.all {
			if other == entry {
				e.all = append(e.all[:i], e.all[i+1:]...)
				return
			}
		}
	}
}

func (e *exits) run() {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.ended = true
	for _, cleanup := range slices.Backward(e.all) {
		(*cleanup)()
	}
}
