package mr

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"os"
	"path/filepath"
	"runtime"

	"6.824/mr/store"
)

// The course's API: coordinator and workers are processes on one machine, and their files are in
// the working directory.

// SocketPath returns the path of the course's Unix socket. The course's test-mr.sh looks for it.
// On Windows it is in the user's temporary directory.
func SocketPath() string {
	if runtime.GOOS == "windows" {
		return filepath.Join(os.TempDir(), "824-mr")
	}
	return fmt.Sprintf("/var/tmp/824-mr-%d", os.Getuid())
}

// Socket returns the address of the coordinator for MakeCoordinator and Worker: MR_SOCKET from the
// environment, or SocketPath.
func Socket() string {
	if s := os.Getenv("MR_SOCKET"); s != "" {
		return s
	}
	return SocketPath()
}

// NewID returns a random id for a job.
func NewID() string { return fmt.Sprintf("%08x", rand.Uint32()) }

// MakeCoordinator starts a coordinator that serves workers at [Socket]. If that fails, Done
// reports true and Err returns the reason.
func MakeCoordinator(files []string, nReduce int) *Coordinator {
	c, err := makeCoordinator(files, nReduce)
	if err != nil {
		slog.Error("can't start a coordinator", "err", err)
		c = new(Coordinator)
		c.outcome.Store(&outcome{err: err})
	}
	return c
}

func makeCoordinator(names []string, nReduce int) (*Coordinator, error) {
	files, err := Stat(names)
	if err != nil {
		return nil, err
	}
	dir, err := store.NewDir(".")
	if err != nil {
		return nil, err
	}
	// Take the socket and the folder first: another coordinator's output must not be touched.
	l, err := Listen(Socket(), Token())
	if err != nil {
		return nil, err
	}
	unlock, err := dir.Lock()
	if err != nil {
		return nil, errors.Join(err, l.Close())
	}
	c, err := NewCoordinator(Config{
		Splits: Splits(files, 0), Reduces: nReduce, Store: dir, ID: NewID(), Log: slog.Default(),
	})
	if err != nil {
		unlock()
		return nil, errors.Join(err, l.Close())
	}
	server := Serve(l, c)
	c.release = func() error {
		defer unlock()
		return server.Close()
	}
	return c, nil
}

// Worker works for the coordinator at [Socket] until the job is over.
func Worker(mapf func(string, string) []KeyValue, reducef func(string, []string) string) {
	if err := WorkAt(context.Background(), Socket(), "", Course("", mapf, reducef),
		"."); err != nil {
		slog.Error("worker", "err", err)
	}
}

// WorkAt works for the coordinator at an address until the job is over. Intermediate and output
// files are in dir. The name must be unique among all workers that ever lived; "" generates one.
// Over TCP it uses [Token].
func WorkAt(ctx context.Context, address, name string, app App, dir string) error {
	d, err := store.NewDir(dir)
	if err != nil {
		return err
	}
	client := NewClient(address, Token())
	defer client.Close()
	host, _ := os.Hostname()
	if name == "" {
		name = fmt.Sprintf("%s-%d-%s", host, os.Getpid(), NewID())
	}
	return RunWorker(ctx, WorkerConfig{
		Name: name, Host: host,
		App: app, Coordinator: client, Store: d, Log: slog.Default(),
		Done: func(r Result) {
			slog.Info("the job is over", "outputs", len(r.Outputs), "counters", r.Counters)
		},
	})
}
