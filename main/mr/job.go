package main

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"regexp"
	"time"

	"6.824/main/internal/mrcmd"
	"6.824/main/internal/mrinput"
	"6.824/mr"
	"6.824/mr/store"
	"6.824/mr/tasks"
)

// job is a job on this machine.
type job struct {
	app, encoding    string
	files            []mr.File
	splits           []mr.Split
	out              string
	workers, reduces int
	memory           int64 // bytes per worker; math.MaxInt64 if unlimited
	nocombine, skip  bool
	patience         time.Duration // for workers that can't write
}

// pollInterval is how often the state of the job is checked.
const pollInterval = 50 * time.Millisecond

func (j *job) run(ctx context.Context) (err error) {
	began := time.Now()
	dir, err := store.NewDir(j.out)
	if err == nil {
		err = dir.Writable()
	}
	if err != nil {
		return mrcmd.Usage(err)
	}
	unlock, err := dir.Lock()
	if err != nil {
		return mrcmd.Usage(err)
	}
	defer unlock()
	if err := j.checkMarkers(dir); err != nil {
		return mrcmd.Usage(err)
	}
	id := mr.NewID()
	socket, remove, err := newSocket(dir, id)
	if err != nil {
		return err
	}
	defer remove()
	l, err := mr.Listen(socket, "")
	if err != nil {
		return err
	}
	c, err := mr.NewCoordinator(mr.Config{
		Splits: j.splits, Reduces: j.reduces, Store: dir, ID: id,
		Tasks: tasks.Config{Skip: j.skip, Patience: j.patience},
	})
	if err != nil {
		l.Close()
		return mrcmd.Usage(mrinput.Explain(err))
	}
	server := mr.Serve(l, c)
	workers := newPool(ctx, j, socket, c.WorkerDied)
	bars := newBars(c.Stats)
	mapped, err := j.watch(ctx, c, workers, bars)
	bars.stop()
	// Workers go first, since c.Close removes the files that they write.
	workers.close()
	c.Kill()
	server.Close()
	closed := c.Close()
	// A job that has succeeded since an interrupt has replaced the earlier output, so it counts.
	if succeeded := c.Done() && c.Err() == nil; !succeeded {
		return errors.Join(err, closed)
	}
	if mapped.IsZero() {
		mapped = time.Now()
	}
	j.out = dir.Path(".")
	remove() // before printing: "| head" may kill this process
	if closed == nil {
		j.summary(c.Stats(), c.Counters(), mapped.Sub(began), time.Since(began), workers.died())
	}
	return closed
}

var running = regexp.MustCompile(`^mr-([0-9a-f]{8})-running$`)

// checkMarkers returns an error if an input is one of the marker files that newSocket removes.
func (j *job) checkMarkers(out *store.Dir) error {
	var names []string
	for _, f := range j.files {
		names = append(names, f.Name)
	}
	return mrinput.Explain(out.CheckInputs(names, running.MatchString))
}

// newSocket creates a directory for the job's socket. It is not in the output directory, since the
// path must be short. A marker file in the output directory names the socket's directory, so that
// the next job can clean up after a killed job: it holds the lock, so every older marker is stale.
// remove deletes the socket's directory and the marker.
func newSocket(out *store.Dir, id string) (socket string, remove func(), err error) {
	path := func(id string) string { return filepath.Join(os.TempDir(), "mr-"+id) }
	names, err := out.List("mr-")
	for _, name := range names {
		if m := running.FindStringSubmatch(name); m != nil {
			os.Remove(filepath.Join(path(m[1]), "coordinator"))
			os.Remove(filepath.Join(path(m[1]), "coordinator.lock")) // on Windows
			os.Remove(path(m[1]))
			err = errors.Join(err, out.Remove(name))
		}
	}
	if err != nil {
		return "", nil, err
	}
	marker := "mr-" + id + "-running"
	remove = func() {
		os.RemoveAll(path(id))
		out.Remove(marker)
	}
	f, err := out.Create(marker)
	if err == nil {
		err = errors.Join(f.Close(), os.Mkdir(path(id), 0o700))
	}
	if err != nil {
		return "", nil, errors.Join(err, out.Remove(marker))
	}
	return filepath.Join(path(id), "coordinator"), remove, nil
}

// watch waits for the end of the job, and returns when the last map task was done.
func (j *job) watch(ctx context.Context, c *mr.Coordinator, workers *pool,
	bars *bars) (mapped time.Time, err error) {
	poll := time.NewTicker(pollInterval)
	defer poll.Stop()
	for {
		s := c.Stats()
		bars.show(s)
		if mapped.IsZero() && s.Done[tasks.Map] == s.Total[tasks.Map] {
			mapped = time.Now()
		}
		if c.Done() {
			return mapped, c.Err()
		}
		if err := workers.fill(s.Done[tasks.Map] + s.Done[tasks.Reduce] + s.Skipped); err != nil {
			return mapped, err
		}
		select {
		case <-ctx.Done():
			return mapped, ctx.Err()
		case <-poll.C:
		}
	}
}
