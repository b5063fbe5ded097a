//go:build !race

package overload

import (
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"6.824/labrpc"
	"6.824/labrpc/labtest/tier"
)

// This file offers a service with default settings more writes than it can take.

// A bottleneck is what limits a service, and the writes that it gets.
type bottleneck struct {
	name     string
	link     link
	apply    time.Duration // the time that the machine needs for a write
	byteTime time.Duration // the time that a disk needs for a byte
	size     int           // of a value
	capacity float64       // writes per second
}

var (
	slowMachine = bottleneck{"machine", lan, 20 * ms, 0, 16, 50}
	farMachine  = bottleneck{"far-machine", wan, 5 * ms, 0, 16, 200}
	largeValues = bottleneck{"large-values", lan, 50 * ms, 0, 64 * kiB, 20}
	slowLink    = bottleneck{"slow-link", slow, 0, 0, 64 * kiB, 19}
	fastLink    = bottleneck{"fast-link", wan, 0, 0, 64 * kiB, 1900}
	slowDisk    = bottleneck{"slow-disk", lan, 0, 250 * time.Nanosecond, 64 * kiB, 60}
)

// A pattern says when clients write. A period is the timeout, or a second if there is none.
type pattern struct {
	name    string
	rounds  int  // the writes of each client
	periods int  // between two of them
	spread  bool // the clients begin evenly spread over a period, and not all at once
	warm    bool // the clients have their sessions, and the service has had light traffic
}

var (
	steady   = pattern{name: "steady", rounds: 20, periods: 1, spread: true, warm: true}
	cold     = pattern{name: "cold", rounds: 30, periods: 1}
	oneBurst = pattern{name: "burst", rounds: 1, warm: true}
	bursts   = pattern{name: "bursts", rounds: 5, periods: 4, warm: true}
)

// A cell is one way to load a service.
type cell struct {
	bottleneck bottleneck
	pattern    pattern
	factor     float64       // the clients, as a multiple of the writes that fit into a period
	timeout    time.Duration // of a write; 0 for none

	minAnswered int           // the writes that must be answered in time
	maxRecovery time.Duration // from the end of the load until a new client is served
}

// The floors are 0.9 of the most answers that any policy of overload has given in the cell, and
// its shortest recovery plus two of the slowest writes. The cells of the slow disk and the last
// one have less, since no one bound on the backlog wins them all. A fast link needs a backlog that
// is larger than the log may be, and a slow disk needs one that is too small for any long link.
var grid = []cell{
	{slowMachine, steady, 0.5, time.Second, 450, 125 * ms},
	{slowMachine, steady, 1.2, time.Second, 923, 125 * ms},
	{slowMachine, cold, 6, time.Second, 1103, 125 * ms},
	{slowMachine, steady, 50, time.Second, 944, 125 * ms},
	{slowMachine, steady, 6, 200 * ms, 181, 125 * ms},
	{slowMachine, steady, 2, 10 * time.Second, 9299, 125 * ms},
	{slowMachine, steady, 2, 0, 945, 145 * ms},
	{slowMachine, bursts, 0.9, time.Second, 203, 125 * ms},
	{slowMachine, oneBurst, 50, time.Second, 45, 125 * ms},
	{slowMachine, oneBurst, 6, 0, 45, 125 * ms},
	{farMachine, steady, 1.2, 300 * ms, 1072, 365 * ms},
	{farMachine, bursts, 6, time.Second, 810, 365 * ms},
	{largeValues, steady, 6, time.Second, 375, 155 * ms},
	{largeValues, oneBurst, 2, 10 * time.Second, 180, 165 * ms},
	{slowLink, bursts, 0.8, 5 * time.Second, 342, 360 * ms},
	{slowLink, steady, 1.2, time.Second, 349, 360 * ms},
	{slowLink, steady, 6, time.Second, 354, 360 * ms},
	{slowLink, oneBurst, 20, time.Second, 13, 365 * ms},
	{slowDisk, steady, 3, time.Second, 548, 110 * ms},
	{slowDisk, steady, 3, 0, 548, 110 * ms},
	{fastLink, oneBurst, 0.1, time.Second, 171, 355 * ms},
	{fastLink, oneBurst, 0.5, time.Second, 209, 355 * ms},
}

func TestLoadOnService(t *testing.T) {
	tier.Long(t, "thousands of clients write")
	for _, c := range grid {
		name := fmt.Sprintf("%s/%s-%vx-%v", c.bottleneck.name, c.pattern.name, c.factor, c.timeout)
		t.Run(name, func(t *testing.T) { onNetwork(t, c.bottleneck.link, c.offer) })
	}
}

func (c cell) period() time.Duration {
	if c.timeout == 0 {
		return time.Second
	}
	return c.timeout
}

// offer runs a cell, and compares the outcome with its floors.
func (c cell) offer(t *testing.T, net *labrpc.Network) {
	startPlodders(t, net, c.bottleneck)
	writers := make([]writer, int(c.factor*c.bottleneck.capacity*c.period().Seconds()))
	for i := range writers {
		writers[i] = newWriter(t, net, fmt.Sprint("client", i))
	}
	if c.pattern.warm {
		warmUp(t, net, writers)
	}
	answered := c.load(writers, strings.Repeat("v", c.bottleneck.size))

	ended := time.Now()
	for latecomer := newWriter(t, net, "latecomer"); !latecomer.write("", time.Second); {
		require.Less(t, time.Since(ended), time.Minute, "the service does not recover")
		time.Sleep(ms)
	}
	recovery := time.Since(ended)
	t.Logf("answers %d in time, and recovers in %v", answered, recovery)
	assert.GreaterOrEqual(t, answered, c.minAnswered, "the writes that were answered in time")
	assert.LessOrEqual(t, recovery, c.maxRecovery, "the time to recover")
}

// warmUp opens the writers' sessions, and starts light traffic that lasts as long as the test.
func warmUp(t *testing.T, net *labrpc.Network, writers []writer) {
	var all sync.WaitGroup
	for _, client := range writers {
		all.Go(func() { client.write(free, 0) })
	}
	all.Wait()
	go func() {
		for light := newWriter(t, net, "light"); t.Context().Err() == nil; time.Sleep(500 * ms) {
			light.write("", time.Second)
		}
	}()
	time.Sleep(8 * time.Second)
}

// load lets the writers follow the cell's pattern, and returns the number of writes that were
// answered in time. Without a timeout, that means by the time at which the last one would end.
func (c cell) load(writers []writer, value string) int {
	began := time.Now()
	interval := time.Duration(c.pattern.periods) * c.period()
	spacing := time.Microsecond
	if c.pattern.spread {
		spacing = c.period() / time.Duration(len(writers))
	}
	lastRound := began.Add(time.Duration(c.pattern.rounds-1) * interval)
	end := lastRound.Add(time.Duration(len(writers))*spacing + c.period())

	var answered atomic.Int64
	var all sync.WaitGroup
	for i, client := range writers {
		all.Go(func() {
			next := began.Add(time.Duration(i) * spacing)
			for round := 0; round < c.pattern.rounds && time.Now().Before(end); round++ {
				time.Sleep(time.Until(next))
				if client.write(value, c.timeout) && time.Now().Before(end) {
					answered.Add(1)
				}
				next = next.Add(interval)
			}
		})
	}
	all.Wait()
	return int(answered.Load())
}
