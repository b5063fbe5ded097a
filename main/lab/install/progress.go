package main

import (
	"fmt"
	"os"
	"runtime"
	"sync"
	"time"

	"6.824/main/lab/internal/build/gotool"
)

// This file does not use package main/internal/progress, because that package imports third-party
// modules. In a handout for students, the installer runs before those modules are available.

const (
	// redrawInterval is the time between updates on a terminal.
	redrawInterval = 200 * time.Millisecond

	// Bounds on the time between two lines in a file or a pipe.
	minLogInterval = 2 * time.Second
	maxLogInterval = 30 * time.Second

	// eraseToEndOfLine is an ANSI escape sequence.
	eraseToEndOfLine = "\x1b[K"
)

// showProgress prints the progress of a build step to standard error, until the caller calls stop.
// On a terminal, it redraws a single line. Otherwise it prints new lines at growing intervals.
func showProgress(step string, status *gotool.Progress) (stop func()) {
	start := time.Now()
	redraw := canRedraw(os.Stderr)
	lineEnd := "\n"
	if redraw {
		lineEnd = eraseToEndOfLine + "\r"
	}

	done := make(chan struct{})
	var printer sync.WaitGroup
	printer.Go(func() {
		for {
			select {
			case <-done:
				return
			case <-time.After(nextUpdateDelay(redraw, time.Since(start))):
				fmt.Fprint(os.Stderr, formatProgress(step, time.Since(start), status), lineEnd)
			}
		}
	})

	return func() {
		close(done)
		printer.Wait()
		if redraw {
			fmt.Fprint(os.Stderr, eraseToEndOfLine)
		}
	}
}

// nextUpdateDelay returns the time until the next update. Without redrawing, it waits until the
// elapsed time has doubled, within bounds, so that a log stays short.
func nextUpdateDelay(redraw bool, elapsed time.Duration) time.Duration {
	if redraw {
		return redrawInterval
	}
	return min(max(elapsed, minLogInterval), maxLogInterval)
}

// canRedraw reports whether file is a terminal that is known to support ANSI escape sequences.
func canRedraw(file *os.File) bool {
	if runtime.GOOS == "windows" || os.Getenv("TERM") == "dumb" {
		return false
	}
	info, err := file.Stat()
	return err == nil && info.Mode()&os.ModeCharDevice != 0
}

// formatProgress returns a line such as "compiling the simulator · 12s · package 3 of at most 80".
func formatProgress(step string, elapsed time.Duration, status *gotool.Progress) string {
	line := fmt.Sprintf("%s · %v", step, elapsed.Round(time.Second))
	if started, total := status.Packages(); started > 0 {
		line += fmt.Sprintf(" · package %d of at most %d", started, total)
	}
	return line
}
