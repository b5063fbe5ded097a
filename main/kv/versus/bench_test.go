package versus

import (
	"context"
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	clientv3 "go.etcd.io/etcd/client/v3"
	"golang.org/x/sync/errgroup"
)

// An iteration of a benchmark is one turn of each system, so -benchtime 5x gives each five turns.
var (
	turn    = flag.Duration("turn", time.Second, "how long one system is measured at a time")
	maxKeys = flag.Int("keys", 1e6, "BenchmarkKeys measures a tenth of this many keys, then all")
)

const clientsPerConnection = 16

var value = strings.Repeat("v", 100)

// key scatters the keys, so that they are not inserted in order.
func key(i int) string { return fmt.Sprintf("key/%016x", uint64(i)*0x9e3779b97f4a7c15) }

type operation func(ctx context.Context, c *clientv3.Client, key string) error

func write(ctx context.Context, c *clientv3.Client, key string) error {
	_, err := c.Put(ctx, key, value)
	return err
}

// read is linearizable.
func read(ctx context.Context, c *clientv3.Client, key string) error {
	r, err := c.Get(ctx, key)
	if err == nil && (len(r.Kvs) != 1 || string(r.Kvs[0].Value) != value) {
		err = fmt.Errorf("%s: got %v", key, r.Kvs)
	}
	return err
}

func startBoth(b *testing.B) []*cluster {
	return []*cluster{startKV(b, three), startEtcd(b, three)}
}

// startTuned starts etcd in the settings that trade memory for speed. None weakens durability:
// the log is synced before each answer, however rarely the B+tree is.
func startTuned(b *testing.B) []*cluster {
	rareGC := []string{"GOGC=800"}
	gc := startEtcdIn(b, rareGC, three)
	batch := startEtcdIn(b, rareGC, three, "--backend-batch-interval=1s",
		"--backend-batch-limit=100000", "--snapshot-count=100000")
	gc.name, batch.name = "etcd+gc", "etcd+gc+batch"
	batch.lag = time.Second
	return []*cluster{gc, batch}
}

// drive runs clients, each with one request at a time, until next has no more keys for them. It
// returns the requests' latencies, and the time that all took.
func (c *cluster) drive(
	servers []*server, clients int, do operation, next func(elapsed time.Duration) (int, bool),
) ([]time.Duration, time.Duration) {
	var connections []*clientv3.Client
	for i := 0; i < clients; i += clientsPerConnection {
		client := c.dial(servers...)
		defer client.Close()
		_, err := client.Get(c.tb.Context(), "ready")
		require.NoError(c.tb, err)
		connections = append(connections, client)
	}
	latencies := make([][]time.Duration, clients)
	group, ctx := errgroup.WithContext(c.tb.Context())
	start := time.Now()
	for i := range clients {
		group.Go(func() error {
			for {
				sent := time.Since(start)
				k, ok := next(sent)
				if !ok {
					return nil
				}
				if err := do(ctx, connections[i/clientsPerConnection], key(k)); err != nil {
					return err
				}
				latencies[i] = append(latencies[i], time.Since(start)-sent)
			}
		})
	}
	require.NoError(c.tb, group.Wait(), c.name)
	return slices.Concat(latencies...), time.Since(start)
}

// fill writes the keys with the numbers from up to but not including to.
func (c *cluster) fill(from, to int) {
	var written atomic.Int64
	c.drive([]*server{c.leader()}, 1024, write, func(time.Duration) (int, bool) {
		i := from + int(written.Add(1)) - 1
		return i, i < to
	})
}

// quantile sorts the samples.
func quantile(samples []time.Duration, q float64) time.Duration {
	slices.Sort(samples)
	return samples[int(q*float64(len(samples)))]
}

// workload is requests for random keys that exist.
type workload struct {
	do            operation
	clients, keys int
	spread        bool // over all servers, instead of only to the leader
}

// measure reports requests per second, their p99, and the CPU time of all servers per request. The
// ratio of the first system's rate to each other's is taken within each round, and reported as
// median and range.
func (w workload) measure(b *testing.B, systems []*cluster) {
	totals := make([]struct {
		latencies  []time.Duration
		took       time.Duration
		cpuSeconds float64
		ratios     []float64
	}, len(systems))
	for b.Loop() {
		rates := make([]float64, len(systems))
		for i, c := range systems {
			c, total := c.reportingTo(b), &totals[i]
			servers := []*server{c.leader()}
			if w.spread {
				servers = c.servers
			}
			total.cpuSeconds -= c.sum("process_cpu_seconds_total")
			latencies, took := c.drive(servers, w.clients, w.do,
				func(t time.Duration) (int, bool) { return rand.IntN(w.keys), t < *turn })
			c.awaitAll() // the followers' work is not left for the other system's turn
			total.cpuSeconds += c.sum("process_cpu_seconds_total")
			time.Sleep(c.lag) // not counted, in etcd's favour: most of it is idle
			total.latencies, total.took = append(total.latencies, latencies...), total.took+took
			rates[i] = float64(len(latencies)) / took.Seconds()
			total.ratios = append(total.ratios, rates[0]/rates[i])
		}
	}
	for i, c := range systems {
		total, n := totals[i], float64(len(totals[i].latencies))
		b.ReportMetric(n/total.took.Seconds(), c.name+"-ops/s")
		b.ReportMetric(quantile(total.latencies, 0.99).Seconds()*1e3, c.name+"-p99-ms")
		b.ReportMetric(total.cpuSeconds/n*1e6, c.name+"-cpu-µs/op")
		if ratios := total.ratios; i > 0 {
			slices.Sort(ratios)
			b.ReportMetric(ratios[len(ratios)/2], c.name+"-ratio")
			b.ReportMetric(ratios[0], c.name+"-ratio-min")
			b.ReportMetric(ratios[len(ratios)-1], c.name+"-ratio-max")
		}
	}
	b.ReportMetric(0, "ns/op")
}

// reportingTo returns the same servers, for a sub-benchmark.
func (c cluster) reportingTo(b *testing.B) *cluster {
	c.tb = b
	return &c
}

func BenchmarkThroughput(b *testing.B) {
	const keys = 10_000
	systems := append(startBoth(b), startTuned(b)...)
	for _, c := range systems {
		c.fill(0, keys)
	}
	run := func(name string, do operation) {
		for _, clients := range []int{1, 64, 1024} {
			b.Run(fmt.Sprintf("%s/clients=%d", name, clients), func(b *testing.B) {
				workload{do, clients, keys, false}.measure(b, systems)
			})
		}
		b.Run(name+"/spread", func(b *testing.B) {
			workload{do, 64, keys, true}.measure(b, systems)
		})
	}
	run("read", read)
	run("write", write)
}

// BenchmarkKeys measures a store that has just been filled, and again with ten times the keys.
func BenchmarkKeys(b *testing.B) {
	systems, filled := startBoth(b), 0
	for _, keys := range []int{*maxKeys / 10, *maxKeys} {
		for _, c := range systems {
			c.fill(filled, keys)
		}
		filled = keys
		run := func(name string, measure func(*testing.B, []*cluster)) {
			b.Run(fmt.Sprintf("keys=%d/%s", keys, name), func(b *testing.B) {
				measure(b, systems)
			})
		}
		run("restart", measureRestart)
		run("read", workload{read, 64, keys, false}.measure)
		run("write", workload{write, 64, keys, false}.measure)
		systems[1].forgetHistory()
	}
}

// forgetHistory makes etcd drop the old values, which kv does not keep either.
func (c *cluster) forgetHistory() {
	client := c.dial(c.leader())
	defer client.Close()
	r, err := client.Get(c.tb.Context(), "ready")
	require.NoError(c.tb, err)
	_, err = client.Compact(c.tb.Context(), r.Header.Revision, clientv3.WithCompactPhysical())
	require.NoError(c.tb, err)
}

// measureRestart reports a server's mean resident memory, and then the median time from kill -9 of
// all servers until each has answered a linearizable read. That includes an election.
func measureRestart(b *testing.B, systems []*cluster) {
	resident := func(c *cluster) float64 {
		return c.reportingTo(b).sum("process_resident_memory_bytes") / 3 / (1 << 20)
	}
	filled := []float64{resident(systems[0]), resident(systems[1])}
	times := inTurns(b, systems, func(c *cluster) time.Duration {
		c.kill(c.servers...)
		start := time.Now()
		c.start(c.servers...)
		c.awaitAll()
		return time.Since(start)
	})
	for i, c := range systems {
		b.ReportMetric(filled[i], c.name+"-filled-MiB")
		b.ReportMetric(resident(c), c.name+"-restarted-MiB")
		b.ReportMetric(times[i].Seconds(), c.name+"-restart-s")
	}
}

// BenchmarkFailover reports the median time from kill -9 of the leader to the next acknowledged
// write, in election timeouts.
func BenchmarkFailover(b *testing.B) {
	systems := startBoth(b)
	times := inTurns(b, systems, func(c *cluster) time.Duration {
		leader := c.leader()
		client := c.dial(slices.DeleteFunc(slices.Clone(c.servers),
			func(s *server) bool { return s == leader })...)
		defer client.Close()
		put := func(ctx context.Context) error { return write(ctx, client, key(0)) }
		c.await(put)
		start := time.Now()
		c.kill(leader)
		c.await(put)
		took := time.Since(start)
		c.start(leader)
		c.awaitAll()
		return took
	})
	for i, c := range systems {
		b.ReportMetric(float64(times[i])/float64(electionTimeout), c.name+"-timeouts")
	}
}

// inTurns returns each system's median.
func inTurns(
	b *testing.B, systems []*cluster, measure func(*cluster) time.Duration,
) []time.Duration {
	var times [2][]time.Duration
	for b.Loop() {
		for i, c := range systems {
			times[i] = append(times[i], measure(c.reportingTo(b)))
		}
	}
	b.ReportMetric(0, "ns/op")
	return []time.Duration{quantile(times[0], 0.5), quantile(times[1], 0.5)}
}
