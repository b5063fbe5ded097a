// Mrcoordinator hands out the tasks of a MapReduce job to workers (mrworker). It exits when all
// output is in the working directory, or that of -o, as mr-out-*.
//
//	mrcoordinator [-n N] [-o DIR] [-app APP] [-listen ADDRESS] [-journal FILE] FILE...
//
// Over TCP the coordinator and its workers need the same secret in MR_TOKEN.
//
// The exit status is 0 if the job has succeeded, 1 if not, 2 after a usage error, and 130 after
// Ctrl-C.
package main

import (
	"context"
	"errors"
	"log/slog"
	"time"

	"6.824/main/internal/mrcmd"
	"6.824/main/internal/mrinput"
	"6.824/mr"
	"6.824/mr/store"
	"6.824/mr/tasks"
)

func main() { mrcmd.Main("mrcoordinator", run) }

func run(args []string) error {
	f := mrcmd.Flags("mrcoordinator [-n N] [-o DIR] [-app APP] [-listen ADDRESS] FILE...")
	reduces := f.Int("n", 10, "`number` of reduce tasks")
	out := f.String("o", ".",
		"the `DIR` for output and intermediate files, which all workers must share")
	name := f.String("app", "",
		"accept only workers with this `APP`, not that of the first worker;\n"+
			"if it allows that, large files are cut")
	split := f.Int("split", 32, "with -app: cut input files larger than this many `MB`; 0: never")
	listen := f.String("listen", mr.Socket(),
		"the `ADDRESS` to listen at: the path of a Unix socket, or host:port")
	journal := f.String("journal", "",
		"keep a journal in `FILE`, and resume the job in it, if any")
	status := f.String("status", "",
		"serve a status page on this `port` of the loopback interface")
	skip := f.Bool("skip", false, mrcmd.SkipHelp)
	lease := f.Duration("lease", 10*time.Second,
		"presume a worker dead after this much silence")
	if err := mrcmd.ParseFlags(f, args); err != nil {
		return err
	}
	if *split < 0 {
		return mrcmd.Usagef("-split must be 0 or more, not %d", *split)
	}
	if f.NArg() == 0 {
		return mrcmd.Usagef("no input files")
	}
	files, err := mr.Stat(f.Args()) // so that a missing file is an error now, not in a worker
	if err == nil {
		err = mrinput.CheckFinished(f.Args())
	}
	if err != nil {
		return mrcmd.Usage(err)
	}
	var app mr.App
	if *name != "" {
		if app, err = mrcmd.Lookup(*name, ""); err != nil {
			return mrcmd.Usage(err)
		}
	}
	size := int64(0)
	if app.Pieces {
		size = int64(*split) << 20
	}
	cfg := mr.Config{
		Splits: mr.Splits(files, size), App: app.Name, Reduces: *reduces, ID: mr.NewID(),
		Log: slog.Default(), Tasks: tasks.Config{Skip: *skip, Lease: *lease},
	}
	return mrcmd.Interruptible(func(ctx context.Context) error {
		return coordinate(ctx, cfg, *out, *journal, *listen, *status)
	})
}

// coordinate runs a job until it is over and its workers know.
func coordinate(ctx context.Context, cfg mr.Config, out, journal, listen,
	status string) (err error) {
	dir, err := store.NewDir(out)
	if err == nil {
		err = dir.Writable()
	}
	if err != nil {
		return err
	}
	unlock, err := dir.Lock()
	if err != nil {
		return err
	}
	defer unlock()
	cfg.Store = dir
	if journal != "" {
		j, err := mr.OpenJournal(journal)
		if err != nil {
			return err
		}
		defer j.Close()
		cfg.Journal = j
	}
	l, err := mr.Listen(listen, mr.Token())
	if err != nil {
		return err
	}
	c, err := mr.NewCoordinator(cfg)
	if err != nil {
		return errors.Join(mrinput.Explain(err), l.Close())
	}
	server := mr.Serve(l, c)
	defer func() {
		c.Kill() // releases waiting handlers
		err = errors.Join(err, server.Close(), c.Close())
	}()
	if status != "" {
		stop, err := mr.ServeStatus(status, c)
		if err != nil {
			return err
		}
		defer stop()
	}
	if err := awaitEnd(ctx, c); err != nil {
		return err
	}
	result := c.Result()
	slog.Info("the job is over", "maps", c.Stats().Total[tasks.Map],
		"outputs", len(result.Outputs), "counters", result.Counters)
	return c.Err()
}

const (
	pollInterval = 50 * time.Millisecond
	// maxLinger bounds how long the coordinator stays to tell workers that the job is over. A busy
	// one hears it with its next heartbeat, after a fifth of the lease.
	maxLinger = 5 * time.Second
)

// awaitEnd waits until the job is over and no worker is left to be told.
func awaitEnd(ctx context.Context, c *mr.Coordinator) error {
	poll := time.NewTicker(pollInterval)
	defer poll.Stop()
	var over time.Time // when the job was over
	for {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-poll.C:
		}
		switch {
		case !c.Done():
		case over.IsZero():
			over = time.Now()
		case c.Idle() && time.Since(over) > 4*pollInterval, time.Since(over) > maxLinger:
			return nil
		}
	}
}
