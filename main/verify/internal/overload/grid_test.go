//go:build !race

package overload

import (
	"fmt"
	"math/rand/v2"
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

// This file offers a service with default settings more operations than it can take.

// A bottleneck is what limits a service, and the operations that it gets.
type bottleneck struct {
	name     string
	link     link
	apply    time.Duration // the time that the machine needs for an operation
	byteTime time.Duration // the time that a disk needs for a byte
	size     int           // of a value
	capacity float64       // operations per second
}

var (
	slowMachine = bottleneck{"machine", lan, 20 * ms, 0, 16, 50}
	farMachine  = bottleneck{"far-machine", wan, 5 * ms, 0, 16, 200}
	largeValues = bottleneck{"large-values", lan, 50 * ms, 0, 64 * kiB, 20}
	slowLink    = bottleneck{"slow-link", slow, 0, 0, 64 * kiB, 19}
	fastLink    = bottleneck{"fast-link", wan, 0, 0, 64 * kiB, 1900}
	slowDisk    = bottleneck{"slow-disk", lan, 0, 250 * time.Nanosecond, 64 * kiB, 60}
)

// A mix says what the clients ask for.
type mix struct {
	name      string
	readers   int  // of ten clients; the others write
	uneven    bool // a tenth of the operations takes nine tenths of the machine's time
	followers bool // answer reads, too, so that three machines share them
}

var (
	writes       = mix{name: "writes"}
	reads        = mix{name: "reads", readers: 10}
	half         = mix{name: "half", readers: 5}
	fewWrites    = mix{name: "few-writes", readers: 9}
	fewReads     = mix{name: "few-reads", readers: 1}
	unevenWrites = mix{name: "uneven-writes", uneven: true}
	unevenReads  = mix{name: "uneven-reads", readers: 10, uneven: true}
	unevenHalf   = mix{name: "uneven-half", readers: 5, uneven: true}
	forwarded    = mix{name: "forwarded", readers: 10, followers: true}
)

// operation returns a client's next operation, which is value unless the costs are uneven.
func (m mix) operation(r *rand.Rand, value string) string {
	switch {
	case !m.uneven:
		return value
	case r.IntN(10) == 0:
		return heavy
	}
	return light
}

// A pattern says when clients call. A period is the timeout, or a second if there is none.
type pattern struct {
	name    string
	rounds  int  // the operations of each client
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
	mix        mix
	pattern    pattern
	factor     float64       // the clients, as a multiple of the operations that fit into a period
	timeout    time.Duration // of an operation; 0 for none

	minWrites, minReads int           // that must be answered in time
	maxRecovery         time.Duration // from the end of the load until a new client is served
}

// The floors are 0.9 of the most answers that any policy of overload has given in the cell, and
// its shortest recovery plus two of the slowest writes. The cells of the slow disk and the fast
// link's larger burst have less, since no one bound on the backlog wins them all. A fast link needs
// a backlog that is larger than the log may be, and a slow disk needs one that is too small for any
// long link.
//
// The floors of the second group are 0.9 of what the present rule gives, and less at the slow disk.
var grid = []cell{
	{slowMachine, writes, steady, 0.5, time.Second, 450, 0, 125 * ms},
	{slowMachine, writes, steady, 1.2, time.Second, 923, 0, 125 * ms},
	{slowMachine, writes, cold, 6, time.Second, 1103, 0, 125 * ms},
	{slowMachine, writes, steady, 50, time.Second, 944, 0, 125 * ms},
	{slowMachine, writes, steady, 6, 200 * ms, 181, 0, 125 * ms},
	{slowMachine, writes, steady, 2, 10 * time.Second, 9299, 0, 125 * ms},
	{slowMachine, writes, steady, 2, 0, 945, 0, 145 * ms},
	{slowMachine, writes, bursts, 0.9, time.Second, 203, 0, 125 * ms},
	{slowMachine, writes, oneBurst, 50, time.Second, 45, 0, 125 * ms},
	{slowMachine, writes, oneBurst, 6, 0, 45, 0, 125 * ms},
	{farMachine, writes, steady, 1.2, 300 * ms, 1072, 0, 365 * ms},
	{farMachine, writes, bursts, 6, time.Second, 810, 0, 365 * ms},
	{largeValues, writes, steady, 6, time.Second, 375, 0, 155 * ms},
	{largeValues, writes, oneBurst, 2, 10 * time.Second, 180, 0, 165 * ms},
	{slowLink, writes, bursts, 0.8, 5 * time.Second, 342, 0, 360 * ms},
	{slowLink, writes, steady, 1.2, time.Second, 349, 0, 360 * ms},
	{slowLink, writes, steady, 6, time.Second, 354, 0, 360 * ms},
	{slowLink, writes, oneBurst, 20, time.Second, 13, 0, 365 * ms},
	{slowDisk, writes, steady, 3, time.Second, 548, 0, 110 * ms},
	{slowDisk, writes, steady, 3, 0, 548, 0, 110 * ms},
	{fastLink, writes, oneBurst, 0.1, time.Second, 171, 0, 355 * ms},
	{fastLink, writes, oneBurst, 0.5, time.Second, 209, 0, 355 * ms},

	{slowMachine, reads, steady, 0.5, time.Second, 0, 450, 125 * ms},
	{slowMachine, reads, steady, 1.2, time.Second, 0, 918, 125 * ms},
	{slowMachine, reads, cold, 6, time.Second, 0, 1322, 125 * ms},
	{slowMachine, reads, steady, 6, 200 * ms, 0, 176, 125 * ms},
	{slowMachine, reads, bursts, 0.9, time.Second, 0, 203, 125 * ms},
	{slowMachine, reads, oneBurst, 50, time.Second, 0, 44, 125 * ms},
	{slowMachine, forwarded, steady, 6, time.Second, 0, 2025, 125 * ms},
	{farMachine, reads, steady, 1.2, 300 * ms, 0, 1070, 365 * ms},
	{slowMachine, half, steady, 3, time.Second, 407, 506, 125 * ms},
	{slowMachine, fewWrites, steady, 3, time.Second, 266, 645, 125 * ms},
	{slowMachine, fewReads, steady, 3, time.Second, 655, 265, 125 * ms},
	{slowMachine, unevenWrites, steady, 3, time.Second, 768, 0, 410 * ms},
	{slowMachine, unevenReads, steady, 3, time.Second, 0, 826, 410 * ms},
	{slowMachine, unevenHalf, steady, 1.2, time.Second, 366, 361, 410 * ms},
	{slowLink, half, steady, 6, time.Second, 350, 1026, 360 * ms},
	{slowDisk, half, steady, 3, time.Second, 500, 1616, 110 * ms},
}

func TestLoadOnService(t *testing.T) {
	tier.Long(t, "thousands of clients call")
	for _, c := range grid {
		name := fmt.Sprintf("%s/%s/%s-%vx-%v", c.bottleneck.name, c.mix.name, c.pattern.name,
			c.factor, c.timeout)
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
	disks := startPlodders(t, net, c.bottleneck, c.mix.followers)
	callers := make([]caller, int(c.factor*c.bottleneck.capacity*c.period().Seconds()))
	for i := range callers {
		callers[i] = newCaller(t, net, fmt.Sprint("client", i))
	}
	if c.pattern.warm {
		warmUp(t, net, callers)
	}
	written, read := c.load(callers, strings.Repeat("v", c.bottleneck.size))

	ended := time.Now()
	latecomer := newCaller(t, net, "latecomer")
	for !latecomer.do(c.mix.followers, "", time.Second) { // a write needs no follower's machine
		require.Less(t, time.Since(ended), time.Minute, "the service does not recover")
		time.Sleep(ms)
	}
	recovery := time.Since(ended)
	t.Logf("answers %d writes and %d reads in time, and recovers in %v", written, read, recovery)
	assert.GreaterOrEqual(t, written, c.minWrites, "the writes that were answered in time")
	assert.GreaterOrEqual(t, read, c.minReads, "the reads that were answered in time")

	// A snapshot rewrites the backlog, for which all writes wait. Without a timeout, the load ends
	// with the last answer, which may come during such a rewrite. That wait has a bound of its
	// own.
	var rewriting time.Duration
	for _, d := range disks {
		if c.timeout == 0 {
			rewriting = max(rewriting, d.rewritingSince(ended))
		}
	}
	const largestBacklog = 2 * miB
	assert.LessOrEqual(t, rewriting, largestBacklog*c.bottleneck.byteTime, "the last rewrite")
	assert.LessOrEqual(t, recovery-rewriting, c.maxRecovery, "the time to recover")
}

// warmUp opens the callers' sessions, and starts light traffic that lasts as long as the test.
func warmUp(t *testing.T, net *labrpc.Network, callers []caller) {
	var all sync.WaitGroup
	for _, client := range callers {
		all.Go(func() { client.write(free, 0) })
	}
	all.Wait()
	go func() {
		for client := newCaller(t, net, "light"); t.Context().Err() == nil; time.Sleep(500 * ms) {
			client.write("", time.Second)
		}
	}()
	time.Sleep(8 * time.Second)
}

// load lets the callers follow the cell's pattern, and returns the writes and reads that were
// answered in time. Without a timeout, that means by the time at which the last one would end.
func (c cell) load(callers []caller, value string) (written, read int) {
	began := time.Now()
	interval := time.Duration(c.pattern.periods) * c.period()
	spacing := time.Microsecond
	if c.pattern.spread {
		spacing = c.period() / time.Duration(len(callers))
	}
	lastRound := began.Add(time.Duration(c.pattern.rounds-1) * interval)
	end := lastRound.Add(time.Duration(len(callers))*spacing + c.period())

	var answeredWrites, answeredReads atomic.Int64
	var all sync.WaitGroup
	for i, client := range callers {
		all.Go(func() {
			random := rand.New(rand.NewPCG(uint64(i), 0))
			isReader := i*c.mix.readers%10 < c.mix.readers // evenly spread
			answered := &answeredWrites
			if isReader {
				answered = &answeredReads
			}
			next := began.Add(time.Duration(i) * spacing)
			for round := 0; round < c.pattern.rounds && time.Now().Before(end); round++ {
				time.Sleep(time.Until(next))
				op := c.mix.operation(random, value)
				if client.do(isReader, op, c.timeout) && time.Now().Before(end) {
					answered.Add(1)
				}
				next = next.Add(interval)
			}
		})
	}
	all.Wait()
	return int(answeredWrites.Load()), int(answeredReads.Load())
}
