package peers

import (
	"flag"
	"fmt"
	"maps"
	"regexp"
	"runtime"
	"slices"
	"sync"
	"testing"
	"time"
)

// cluster is a cluster of three nodes in this process. propose returns once the leader has applied
// the command.
type cluster interface {
	propose(command []byte) error
	close()
}

// implementations lists ours, and then each setting of the other libraries.
var implementations = []struct {
	name  string
	start func(testing.TB) cluster
}{
	{"ours", startOurs},
	{"etcd-batch", etcdCoreWith(inOneMessage)},
	{"ours-core", startOurCore},
	{"etcd-batch-32K", etcdCoreWith(inOneMessage, smallAppends)},
	{"etcd-batch-async", etcdCoreWith(inOneMessage, asyncWrites)},
	{"etcd-RawNode", etcdCoreWith(oneByOne)},
	{"etcd-whole", etcdWholeWith(false)},
	{"etcd-whole-yield", etcdWholeWith(true)},
	{"etcd-whole-32K", etcdWholeWith(false, smallAppends)},
	{"etcd-whole-yield-32K", etcdWholeWith(true, smallAppends)},
	{"etcd-whole-yield-async", etcdWholeWith(true, asyncWrites)},
	{"etcd-Node", startEtcdNode},
	{"hashicorp", hashicorpWith(0)},
	{"hashicorp-batch", hashicorpWith(0, batchApplyCh)},
	{"hashicorp-1024", hashicorpWith(0, largeAppends)},
	{"hashicorp-both", hashicorpWith(0, batchApplyCh, largeAppends)},
	{"hashicorp-cache", hashicorpWith(512, batchApplyCh, largeAppends)},
	{"harness", startNothing},
}

var only = flag.String("only", "", "run the implementations that match this `regexp`")

// commandSize is the size of a command in bytes.
const commandSize = 100

// BenchmarkPropose compares the throughput of three nodes in memory, with 1, 64 and 1,024 clients
// that each propose one command at a time. An iteration is a round in which every implementation
// runs once, so that a change in the machine's speed affects all of them. The log has each one's
// medians, and the median and range of our rate divided by its rate in the same round.
func BenchmarkPropose(b *testing.B) {
	chosen := regexp.MustCompile(*only)
	for _, load := range []struct{ clients, commands int }{{1, 20e3}, {64, 100e3}, {1024, 100e3}} {
		b.Run(fmt.Sprint("clients=", load.clients), func(b *testing.B) {
			rates, allocs, tails := figures{}, figures{}, figures{}
			for b.Loop() {
				for _, im := range implementations {
					if chosen.MatchString(im.name) {
						c := im.start(b)
						rate, allocated, tail := drive(b, c, load.clients, load.commands)
						c.close()
						rates[im.name] = append(rates[im.name], rate)
						allocs[im.name] = append(allocs[im.name], allocated)
						tails[im.name] = append(tails[im.name], tail.Seconds()*1e6)
					}
				}
			}
			for _, name := range slices.Sorted(maps.Keys(rates)) { // b.Log would keep ten lines
				fmt.Printf("%4d %-22s %8.0f/s %5.1f allocs  p99 %6.0f µs%s%s\n", load.clients,
					name, median(rates[name]), median(allocs[name]), median(tails[name]),
					rates.ratio("ours", name), rates.ratio("ours-core", name))
			}
		})
	}
}

// figures has a value for each round, by implementation.
type figures map[string][]float64

// ratio describes the figures of one implementation, if it has run, divided by those of another.
func (f figures) ratio(of, to string) string {
	var ratios []float64
	for round, value := range f[of] {
		ratios = append(ratios, value/f[to][round])
	}
	if ratios == nil {
		return ""
	}
	return fmt.Sprintf("  %s %.2f (%.2f to %.2f)", of, median(ratios), slices.Min(ratios),
		slices.Max(ratios))
}

func median(values []float64) float64 {
	sorted, n := slices.Sorted(slices.Values(values)), len(values)
	return (sorted[(n-1)/2] + sorted[n/2]) / 2
}

// drive proposes commands, divided among the clients. It returns how many it did per second, the
// allocations per command, and the 99th percentile of the latency of every seventh command.
func drive(t testing.TB, c cluster, clients, commands int) (rate, allocs float64,
	tail time.Duration) {
	const timedEvery = 7 // reading the clock for each would add to the harness's cost
	latencies := make([]time.Duration, (commands+timedEvery-1)/timedEvery)
	var before, after runtime.MemStats
	runtime.GC() // the garbage of the previous cluster
	runtime.ReadMemStats(&before)
	start := time.Now()
	var wait sync.WaitGroup
	for i := range clients {
		wait.Go(func() {
			for n := i; n < commands; n += clients {
				var began time.Duration
				if n%timedEvery == 0 {
					began = time.Since(start)
				}
				if err := c.propose(newCommand(i)); err != nil {
					t.Error(err)
					return
				}
				if n%timedEvery == 0 {
					latencies[n/timedEvery] = time.Since(start) - began
				}
			}
		})
	}
	wait.Wait()
	rate = float64(commands) / time.Since(start).Seconds()
	runtime.ReadMemStats(&after)
	slices.Sort(latencies)
	return rate, float64(after.Mallocs-before.Mallocs) / float64(commands),
		latencies[len(latencies)*99/100]
}

func TestImplementationsCommit(t *testing.T) {
	for _, im := range implementations {
		t.Run(im.name, func(t *testing.T) {
			c := im.start(t)
			defer c.close()
			drive(t, c, 4, 100) // fails the test if a command does
		})
	}
}
