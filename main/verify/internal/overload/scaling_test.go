//go:build !race

package overload

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/sync/errgroup"

	"6.824/labrpc"
	"6.824/labrpc/labtest/tier"
	"6.824/mr"
	"6.824/mr/store"
)

// A sharedStore gives each open file its own bandwidth, as a network file system does.
type sharedStore struct{ store.Store }

// byteTime stands for 100 MB/s and a hundred times the data.
const byteTime = time.Microsecond

func (s sharedStore) Open(name string) (store.Source, error) {
	source, err := s.Store.Open(name)
	if err != nil {
		return nil, err
	}
	return slowSource{source}, nil
}

func (s sharedStore) Create(name string) (store.Sink, error) {
	sink, err := s.Store.Create(name)
	if err != nil {
		return nil, err
	}
	return slowSink{sink}, nil
}

type slowSource struct{ store.Source }

func (s slowSource) ReadAt(b []byte, offset int64) (int, error) {
	n, err := s.Source.ReadAt(b, offset)
	time.Sleep(time.Duration(n) * byteTime)
	return n, err
}

type slowSink struct{ store.Sink }

func (s slowSink) Write(b []byte) (int, error) {
	time.Sleep(time.Duration(len(b)) * byteTime)
	return s.Sink.Write(b)
}

// tasks is the number of map tasks, and that of reduce tasks.
const tasks = 32

// sortLines has an output as large as its intermediate data, of which each map task emits 256 KiB.
var sortLines = mr.Course("sort",
	func(input, _ string) (pairs []mr.KeyValue) {
		line := strings.Repeat("v", kiB)
		for i := range 256 {
			pairs = append(pairs, mr.KeyValue{Key: fmt.Sprint(input, "-", i), Value: line})
		}
		return pairs
	},
	func(_ string, values []string) string { return values[0] })

// runJob runs sortLines in the current directory.
func runJob(t *testing.T, net *labrpc.Network, workers int) {
	dir, err := store.NewDir(".")
	require.NoError(t, err)
	job := mr.Config{Reduces: tasks, Store: sharedStore{dir}, ID: "job"}
	for i := range tasks {
		name := fmt.Sprint("input", i)
		require.NoError(t, os.WriteFile(name, nil, 0o666))
		job.Files = append(job.Files, name)
	}
	coordinator, err := mr.NewCoordinator(job)
	require.NoError(t, err)
	t.Cleanup(func() { assert.NoError(t, coordinator.Close()) })
	serve(net, "coordinator", coordinator)

	var all errgroup.Group
	for i := range workers {
		name := fmt.Sprint("worker", i)
		all.Go(func() error {
			return mr.RunWorker(t.Context(), mr.WorkerConfig{Name: name, App: sortLines,
				Coordinator: net.Dial(name, "coordinator"), Store: job.Store})
		})
	}
	require.NoError(t, all.Wait())
	require.NoError(t, coordinator.Err())
}

// Each limit is the workers' time, and a second for the coordinator. That reads each output twice
// to verify it, which takes up to 0.7 s for the last ones.
func TestLoadOnJob(t *testing.T) {
	tier.Long(t, "it writes 50 MB")
	for _, c := range []struct {
		workers int
		limit   time.Duration
	}{{2, 14150 * ms}, {8, 4350 * ms}, {32, 1850 * ms}} {
		t.Run(fmt.Sprint(c.workers, "-workers"), func(t *testing.T) {
			t.Chdir(t.TempDir())
			onNetwork(t, lan, func(t *testing.T, net *labrpc.Network) {
				began := time.Now()
				runJob(t, net, c.workers)
				t.Logf("takes %v", time.Since(began))
				assert.LessOrEqual(t, time.Since(began), c.limit)
			})
		})
	}
}
