//go:build !js

package mrtest

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"time"

	"6.824/mr"
	"6.824/mr/apps"
	"6.824/mr/store"
)

// Finisher is a coordinator with the course's API.
type Finisher interface{ Done() bool }

// KeyValue is the course's, in whatever package.
type KeyValue interface {
	~struct {
		Key   string
		Value string
	}
}

// RunCourse runs the checks of the course's test-mr.sh, see [Commands.Check], on its
// MakeCoordinator and Worker:
//
//	func TestMR(t *testing.T) { mrtest.RunCourse(t, MakeCoordinator, Worker) }
//
// Coordinator and workers are processes: the test binary starts itself again. If the coordinator's
// socket is the value of the environment variable MR_SOCKET, several jobs run at a time. Otherwise
// they take turns.
func RunCourse[C Finisher, KV KeyValue](t *testing.T,
	coordinator func(files []string, nReduce int) C,
	worker func(mapf func(string, string) []KV, reducef func(string, []string) string)) {
	t.Helper()
	if role := os.Getenv(roleKey); role != "" {
		if err := play(role, strings.Split(os.Getenv(argsKey), "\n"), coordinator,
			worker); err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(1)
		}
		os.Exit(0)
	}
	again := func(ctx context.Context, role string, args ...string) *exec.Cmd {
		cmd := exec.CommandContext(ctx, os.Args[0], "-test.run=^"+t.Name()+"$")
		cmd.Env = append(os.Environ(), roleKey+"="+role, argsKey+"="+strings.Join(args, "\n"))
		return cmd
	}
	Commands{
		Coordinator: func(ctx context.Context, files ...string) *exec.Cmd {
			return again(ctx, "coordinator", files...)
		},
		Worker: func(ctx context.Context,
			app string) *exec.Cmd {
			return again(ctx, "worker", app)
		},
		Sequential: func(ctx context.Context, app string, files ...string) *exec.Cmd {
			return again(ctx, "sequential", append([]string{app}, files...)...)
		},
		AnyExit: true,
	}.checkAnySocket(t)
}

// What a process that RunCourse has started is, and its arguments, by line.
const roleKey, argsKey = "MRTEST_ROLE", "MRTEST_ARGS"

// play is the main function of a process that RunCourse has started.
func play[C Finisher, KV KeyValue](role string, args []string, coordinator func([]string, int) C,
	worker func(func(string, string) []KV, func(string, []string) string)) error {
	if role == "coordinator" {
		if err := os.WriteFile(startedFile, nil, 0o644); err != nil {
			return err
		}
		c := coordinator(args, 10)
		for !c.Done() {
			time.Sleep(100 * time.Millisecond)
		}
		time.Sleep(time.Second) // as the course's main does, for workers that ask once more
		return nil
	}
	app, err := apps.Lookup(args[0])
	if err != nil {
		return err
	}
	if role == "sequential" {
		out, err := os.Create("mr-out-0")
		if err != nil {
			return err
		}
		if _, err := mr.Sequential(app, args[1:], store.OpenFile, out); err != nil {
			return err
		}
		return out.Close()
	}
	worker(func(file, contents string) (all []KV) {
		_, err := app.CallMap(file, contents, func(key, value string) {
			all = append(all, KV(mr.KeyValue{Key: strings.Clone(key),
				Value: strings.Clone(value)}))
		})
		if err != nil {
			panic(err)
		}
		return all
	}, func(key string, values []string) string {
		value, _, err := app.CallReduce(key, slices.Values(values))
		if err != nil {
			panic(err)
		}
		return value
	})
	return nil
}
