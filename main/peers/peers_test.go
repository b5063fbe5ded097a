package peers

import (
	"fmt"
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
	{"etcd-Node", startEtcdNode},
	{"etcd-RawNode", etcdRawNodesWith(oneByOne)},
	{"etcd-batch", etcdRawNodesWith(inOneMessage)},
	{"hashicorp", hashicorpWith()},
	{"hashicorp-batch", hashicorpWith(batchApplyCh)},
	{"hashicorp-1024", hashicorpWith(largeAppends)},
	{"hashicorp-both", hashicorpWith(batchApplyCh, largeAppends)},
}

// commandSize is the size of a command in bytes.
const commandSize = 100

// BenchmarkPropose compares the throughput of three nodes in memory, with 1, 64 and 1,024 clients
// that each propose one command at a time. An iteration is a round in which every implementation
// runs once, so that a change in the machine's speed affects all of them. The log has each one's
// median rate, and the median and range of our rate divided by its rate in the same round.
func BenchmarkPropose(b *testing.B) {
	for _, load := range []struct{ clients, commands int }{{1, 20e3}, {64, 100e3}, {1024, 100e3}} {
		b.Run(fmt.Sprint("clients=", load.clients), func(b *testing.B) {
			rates := map[string][]float64{}
			for b.Loop() {
				for _, im := range implementations {
					c := im.start(b)
					rate := drive(b, c, load.clients, load.commands)
					rates[im.name] = append(rates[im.name], rate)
					c.close()
				}
			}
			for _, im := range implementations {
				var ratios []float64
				for round, rate := range rates[im.name] {
					ratios = append(ratios, rates["ours"][round]/rate)
				}
				b.Logf("%-16s %7.0f/s  ratio %.2f (%.2f to %.2f)", im.name, median(rates[im.name]),
					median(ratios), slices.Min(ratios), slices.Max(ratios))
			}
		})
	}
}

func median(values []float64) float64 {
	sorted, n := slices.Sorted(slices.Values(values)), len(values)
	return (sorted[(n-1)/2] + sorted[n/2]) / 2
}

// drive proposes commands, divided among the clients, and returns how many it did per second.
func drive(t testing.TB, c cluster, clients, commands int) float64 {
	runtime.GC() // the garbage of the previous cluster
	start := time.Now()
	var wait sync.WaitGroup
	for i := range clients {
		wait.Go(func() {
			for n := i; n < commands; n += clients {
				command := make([]byte, commandSize)
				copy(command, fmt.Sprintf("client %d command %d", i, n))
				if err := c.propose(command); err != nil {
					t.Error(err)
					return
				}
			}
		})
	}
	wait.Wait()
	return float64(commands) / time.Since(start).Seconds()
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
