package main

import (
	"io"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"6.824/main/internal/progress"
	"6.824/main/internal/screen"
)

// readProgress shows on a terminal how much of the input has been read.
type readProgress struct {
	done atomic.Int64 // in bytes
	stop func()       // removes the bar; may be called twice
}

func newProgress(stderr io.Writer, total int64) *readProgress {
	p := &readProgress{stop: func() {}}
	if f, ok := stderr.(*os.File); ok && total > 0 && screen.Of(f).Live {
		began := time.Now()
		p.stop = sync.OnceFunc(progress.Start(screen.Of(f), func(int) string {
			if time.Since(began) < time.Second { // short runs need no bar
				return ""
			}
			return progress.Estimate(float64(p.done.Load())/float64(total), time.Since(began))
		}).Stop)
	}
	return p
}

// track returns a reader that shows progress as r is read.
func (p *readProgress) track(r io.Reader) io.Reader { return io.TeeReader(r, p) }

// Write counts the bytes that were read.
func (p *readProgress) Write(b []byte) (int, error) {
	p.done.Add(int64(len(b)))
	return len(b), nil
}
