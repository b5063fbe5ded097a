package cli

import (
	"context"
	"fmt"
	"io"
	"sync"

	"6.824/labrpc/labtest/words"
	"6.824/main/internal/progress"
	"6.824/main/internal/screen"
	"6.824/main/lab/internal/learn/site"
	"6.824/main/lab/internal/workspace"
)

// A job that builds files of the web site reports its current step to a [site.Progress]. The
// terminal and the browser both read the step from there.

// startJobMeter shows the progress of the named job on out, until the caller stops the meter.
func startJobMeter(out screen.Screen, name string, status *site.Progress) *progress.Meter {
	return progress.Timed(out, func() []string {
		return []string{name, status.Step().Describe(words.English)}
	})
}

// reportJobProgress wraps each job so that it prints its progress and its error when it runs. Jobs
// may run concurrently, but only one of them is shown at a time. After all jobs have ended, the
// caller must call wait, which blocks until the remaining output has been printed.
func reportJobProgress(ctx context.Context, jobs []*site.Job, out screen.Screen) (wait func()) {
	// Prefer the log stream, because a script may close standard output once it has read the
	// server's URL.
	if out.Log != nil {
		out.Writer = out.Log
	}

	var terminal sync.Mutex // held while a job is shown
	show := func(name string, status *site.Progress, done <-chan error) {
		terminal.Lock()
		defer terminal.Unlock()

		meter := startJobMeter(out, name, status)
		err := <-done
		meter.Stop()
		if err != nil && ctx.Err() == nil {
			fmt.Fprintf(out, "%s: %s\n", name, site.FormatError(err))
		}
	}

	var printers sync.WaitGroup
	for _, job := range jobs {
		build := job.Make
		job.Make = func(status *site.Progress) (site.Files, error) {
			// Print on another goroutine, so that the job never waits for the terminal.
			done := make(chan error, 1)
			printers.Go(func() { show(job.Name, status, done) })

			files, err := build(status)
			done <- err
			return files, err
		}
	}
	return printers.Wait
}

// openJobWorkspace returns a workspace in lab's source tree that reports its builds to status, and
// prints nothing. The caller must close the workspace.
func openJobWorkspace(ctx context.Context, status *site.Progress) (*workspace.Workspace, error) {
	ws, err := workspace.InSourceTree(ctx, screen.Plain(io.Discard))
	if err != nil {
		return nil, err
	}
	return redirectProgress(ws, status), nil
}

// redirectProgress returns a copy of ws that reports its builds to status, and prints nothing.
func redirectProgress(ws *workspace.Workspace, status *site.Progress) *workspace.Workspace {
	quiet := *ws
	quiet.Out = screen.Plain(io.Discard)
	quiet.Tool = ws.Tool.WithProgress(&status.Compiler)
	return &quiet
}
