// Package killed recognizes a child process that was ended from outside, and runs it again.
//
// A scheduler signals every process of a task, in any order, and the kernel kills one when memory
// runs out. Neither says anything about the work that the process was doing. Its parent can't see
// who has sent the signal, but a process that kills itself does so each time.
package killed

import (
	"context"
	"errors"
	"regexp"
	"time"
)

// signals matches how package os describes the signals that a crash does not raise.
const signals = `signal: (killed|terminated|interrupt|hangup|quit|user defined signal \d|` +
	`(CPU time|cputime) limit exceeded)`

var (
	// A shell or a container exits with 128 plus the signal that has ended its child.
	status = regexp.MustCompile(`^(` + signals + `|exit status (129|130|131|137|143)$)`)
	// A Go program answers some signals with a traceback and status 2. Code 0 means kill(2).
	traceback = regexp.MustCompile(`(?m)SIG[A-Z]+: .*\nPC=\w+ m=\d+ sigcode=0\b`)
	// The Go runtime or the race detector gives up if the system refuses memory or a thread.
	starved = regexp.MustCompile(`(?m)^fatal error: .*((out of|cannot allocate) memory|` +
		`failed to reserve)|^runtime.*(failed to create new OS thread|pthread_create failed)|` +
		`ThreadSanitizer.*(failed to allocate|out of memory)`)
	// The go command reports the end of a compiler or linker, or that it could not start one.
	tool = regexp.MustCompile(`(?m): ` + signals + `$|Killed signal terminated program|` +
		`fork/exec .*: (cannot allocate memory|resource temporarily unavailable)`)
)

// Err means that a process was ended from outside each time. Nothing may be concluded from that
// about the code that it was building or listing.
var Err = errors.New("a process was killed, or lacked memory")

// FromOutside reports whether a process, whose Wait has returned exit, may have been killed by
// another, or has lacked memory.
func FromOutside(exit error, stderr string) bool {
	if exit == nil {
		return false
	}
	return status.MatchString(exit.Error()) || traceback.MatchString(stderr) || Starved(stderr)
}

// Starved reports whether a Go program has given up for lack of memory or threads.
func Starved(stderr string) bool { return starved.MatchString(stderr) }

// GoCommand is [FromOutside] for the go command and the tools that it starts.
func GoCommand(exit error, stderr string) bool {
	return FromOutside(exit, stderr) || (exit != nil && tool.MatchString(stderr))
}

// pauses lie between the attempts, so that our own signal can arrive, or memory can become free.
var pauses = [...]time.Duration{100 * time.Millisecond, time.Second, 3 * time.Second}

// Attempts is how often [Retry] tries at most.
const Attempts = len(pauses) + 1

// Retry calls attempt until it reports that its process was not killed. It gives up after
// [Attempts] calls, or when ctx ends.
func Retry(ctx context.Context, attempt func() (wasKilled bool)) {
	for n := 1; attempt() && n < Attempts; n++ {
		if Pause(ctx, n) != nil {
			return
		}
	}
}

// Pause waits after the nth attempt in a row that was killed, where n is less than [Attempts]. It
// returns the error of ctx.
func Pause(ctx context.Context, n int) error {
	select {
	case <-ctx.Done():
	case <-time.After(pauses[n-1]):
	}
	return ctx.Err()
}
