package main

import (
	"fmt"
	"os"
	"runtime"
	"time"

	"6.824/main/lab/internal/build/gotool"
)

// watch shows how far a step is: on a terminal in a line that it redraws, elsewhere in a line each
// time that the elapsed time has doubled. Package progress would need other modules, which the
// installer of a handout does not have yet.
func watch(step string, p *gotool.Progress) (done func()) {
	info, err := os.Stderr.Stat()
	live := err == nil && info.Mode()&os.ModeCharDevice != 0 && os.Getenv("TERM") != "dumb" &&
		runtime.GOOS != "windows" // whose console may not know escapes
	start := time.Now()
	stop := make(chan struct{})
	stopped := make(chan struct{})
	go func() {
		defer close(stopped)
		for {
			pause := max(2*time.Second, time.Since(start))
			end := "\n"
			if live {
				pause = 200 * time.Millisecond
				end = "\x1b[K\r"
			}
			select {
			case <-stop:
				return
			case <-time.After(min(pause, 30*time.Second)):
				fmt.Fprint(os.Stderr, describe(step, time.Since(start), p), end)
			}
		}
	}()
	return func() {
		close(stop)
		<-stopped
		if live {
			fmt.Fprint(os.Stderr, "\x1b[K")
		}
	}
}

func describe(step string, elapsed time.Duration, p *gotool.Progress) string {
	line := fmt.Sprintf("%s · %v", step, elapsed.Round(time.Second))
	if begun, total := p.Packages(); begun > 0 {
		line += fmt.Sprintf(" · package %d of at most %d", begun, total)
	}
	return line
}
