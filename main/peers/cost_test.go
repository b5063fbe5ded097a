//go:build linux

package peers

import (
	"flag"
	"fmt"
	"runtime"
	"runtime/metrics"
	"syscall"
	"testing"
	"time"
)

var (
	costFiles    = flag.Bool("cost.files", false, "BenchmarkCost: with files and TCP")
	costClients  = flag.Int("cost.clients", 1, "BenchmarkCost: the `number` of clients")
	costCommands = flag.Int("cost.commands", 20e3, "BenchmarkCost: the `number` of commands")
)

// BenchmarkCost prints what one command costs the process. Unlike a rate, these figures mean
// something on a busy machine, too.
func BenchmarkCost(b *testing.B) {
	among := implementations
	if *costFiles {
		among = durable
	}
	chosen, err := choose(among, *only)
	if err != nil {
		b.Fatal("-only:", err)
	}
	columns := []string{
		"user ns", "system ns", "allocs", "bytes", "wake-ups", "switches", "wall ns",
	}
	costs := make([]figures, len(columns))
	for i := range costs {
		costs[i] = figures{}
	}
	for b.Loop() {
		for _, im := range chosen {
			c := im.start(b)
			runtime.GC()
			before := spent()
			drive(b, c, *costClients, *costCommands)
			for i, after := range spent() {
				costs[i][im.name] = append(costs[i][im.name],
					(after-before[i])/float64(*costCommands))
			}
			c.close()
		}
	}
	fmt.Printf("\n%-24s", fmt.Sprint("clients=", *costClients))
	for _, column := range columns {
		fmt.Printf("%11s", column)
	}
	for _, im := range chosen {
		fmt.Printf("\n%-24s", im.name)
		for _, cost := range costs {
			fmt.Printf("%11.2f", median(cost[im.name]))
		}
	}
	fmt.Println()
}

// spent returns the totals of the process, in the order of BenchmarkCost's columns.
func spent() []float64 {
	var usage syscall.Rusage
	must(syscall.Getrusage(syscall.RUSAGE_SELF, &usage))
	var memory runtime.MemStats
	runtime.ReadMemStats(&memory)
	// The runtime samples one in eight of the times that a goroutine starts to run.
	sample := []metrics.Sample{{Name: "/sched/latencies:seconds"}}
	metrics.Read(sample)
	var wakeUps uint64
	for _, count := range sample[0].Value.Float64Histogram().Counts {
		wakeUps += 8 * count
	}
	return []float64{
		float64(usage.Utime.Nano()), float64(usage.Stime.Nano()),
		float64(memory.Mallocs), float64(memory.TotalAlloc), float64(wakeUps),
		float64(usage.Nvcsw), float64(time.Since(processStart)),
	}
}

var processStart = time.Now()
