package tinymr_test

import (
	"context"
	"fmt"
	"path"
	"testing"
	"time"

	"6.824/labrpc/labtest"
	"6.824/mr/mrtest"
	"6.824/mr/mrtest/tinymr"
	"6.824/mr/store"
)

// pace is the timing of an implementation. All that the course allows must pass.
type pace struct{ timeout, poll, patience time.Duration }

func run(t *testing.T, p pace, opts ...labtest.Option) {
	mrtest.Run(t, mrtest.Implementation{
		Coordinator: func(e mrtest.CoordinatorEnv) (mrtest.Coordinator, error) {
			return tinymr.NewCoordinator(e.Files, e.Reduces, p.timeout), nil
		},
		Worker: func(ctx context.Context, e mrtest.WorkerEnv) error {
			mapf, reducef := e.App.Functions()
			w := tinymr.Worker{
				Name: fmt.Sprintf("%s.%d", path.Base(e.Process.Name()), e.Process.Incarnation()),
				End:  e.End, Store: e.Store, Map: mapf, Reduce: reducef, Gate: e.Process.Gate,
				Read: func(name string) (string, error) { return read(e.Input(name)) },
				Poll: p.poll, Patience: p.patience,
			}
			return w.Run(ctx)
		},
	}, append(opts, labtest.Can(mrtest.Sorting))...)
}

func TestTinyMR(t *testing.T) {
	run(t, pace{10 * time.Second, 500 * time.Millisecond, 30 * time.Second})
}

// TestHasty gives up on workers as early as the course allows, and its workers give up on the
// coordinator at once.
func TestHasty(t *testing.T) {
	run(t, pace{8 * time.Second, 50 * time.Millisecond, 0}, labtest.FewSeeds(2),
		labtest.OnlyQuick("TestWordCount"))
}

// TestPatient waits long for everything.
func TestPatient(t *testing.T) {
	run(t, pace{40 * time.Second, time.Second, 2 * time.Minute}, labtest.FewSeeds(2),
		labtest.OnlyQuick("TestWordCount"))
}

func read(f store.Source, err error) (string, error) {
	if err != nil {
		return "", err
	}
	defer f.Close()
	b := make([]byte, f.Size())
	_, err = f.ReadAt(b, 0)
	return string(b), err
}
