package main

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"6.824/labrpc"
	"6.824/raft"
	"6.824/raft/rsm"
	"6.824/raft/rsm/clerk"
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
	slowMachine = bottleneck{"machine", lan, 20 * time.Millisecond, 0, 16, 50}
	farMachine  = bottleneck{"far-machine", wan, 5 * time.Millisecond, 0, 16, 200}
	largeValues = bottleneck{"large-values", lan, 50 * time.Millisecond, 0, 64 * kiB, 20}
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
}

var grid = []cell{
	{slowMachine, steady, 0.5, time.Second},
	{slowMachine, steady, 1.2, time.Second},
	{slowMachine, cold, 6, time.Second},
	{slowMachine, steady, 50, time.Second},
	{slowMachine, steady, 6, 200 * time.Millisecond},
	{slowMachine, steady, 2, 10 * time.Second},
	{slowMachine, steady, 2, 0},
	{slowMachine, bursts, 0.9, time.Second},
	{slowMachine, oneBurst, 50, time.Second},
	{slowMachine, oneBurst, 6, 0},
	{farMachine, steady, 1.2, 300 * time.Millisecond},
	{farMachine, bursts, 6, time.Second},
	{largeValues, steady, 6, time.Second},
	{largeValues, oneBurst, 2, 10 * time.Second},
	{slowLink, bursts, 0.8, 5 * time.Second},
	{slowLink, steady, 1.2, time.Second},
	{slowLink, steady, 6, time.Second},
	{slowLink, oneBurst, 20, time.Second},
	{slowDisk, steady, 3, time.Second},
	{slowDisk, steady, 3, 0},
	{fastLink, oneBurst, 0.1, time.Second},
	{fastLink, oneBurst, 0.5, time.Second},
}

func (c cell) period() time.Duration {
	if c.timeout == 0 {
		return time.Second
	}
	return c.timeout
}

func (c cell) run() run {
	clients := int(c.factor * c.bottleneck.capacity * c.period().Seconds())
	name := fmt.Sprintf("overload/%s/%s-%vx-%v", c.bottleneck.name, c.pattern.name, c.factor,
		c.timeout)
	writes := load{clients, c.pattern.rounds, c.bottleneck.size}
	return run{name, c.offer, writes, c.bottleneck.link}
}

// A plodder is a state machine that takes its time, and keeps no values.
type plodder struct {
	total
	apply time.Duration
}

// free is the one value that takes no time.
const free = "free"

func (p *plodder) Apply(value string) int {
	if value != free {
		time.Sleep(p.apply)
	}
	return p.total.Apply(1)
}

func (p *plodder) Read(string) int { return p.N }

// Plodder is a replica. Its name is that of the RPC service.
type Plodder struct{ *clerk.Service[string, int] }

type writer struct{ *clerk.Client[string, int] }

func newWriter(w *world, name string) writer {
	return writer{clerk.NewClient[string, int]("Plodder", w.dial(name, "plodder"))}
}

// write reports whether a write was answered in time. A timeout of 0 is none.
func (c writer) write(value string, timeout time.Duration) bool {
	ctx := context.Background()
	if timeout > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, timeout)
		defer cancel()
	}
	_, err := c.Write(ctx, value)
	return err == nil
}

// offer runs a cell. Its time is that from the end of the load until a write is answered again.
func (c cell) offer(w *world) error {
	err := startService(w, "plodder", func(_ string, peers []*labrpc.ClientEnd, me int) replica {
		persister := raft.NewPersister(&disk{byteTime: c.bottleneck.byteTime})
		config := rsm.Config{Servers: peers, Me: me, Persister: persister, MaxRaftState: miB}
		return &Plodder{clerk.NewService(&plodder{apply: c.bottleneck.apply}, config, seed)}
	})
	if err != nil {
		return err
	}
	writers := make([]writer, w.clients)
	for i := range writers {
		writers[i] = newWriter(w, fmt.Sprint("client", i))
	}
	if c.pattern.warm {
		warmUp(w, writers)
	}
	w.answered = c.load(writers, w.value)
	w.began = time.Now()
	latecomer := newWriter(w, "latecomer")
	await(func() bool { return latecomer.write("", time.Second) })
	return nil
}

// warmUp opens the writers' sessions, and starts light traffic that never ends.
func warmUp(w *world, writers []writer) {
	var all sync.WaitGroup
	for _, client := range writers {
		all.Go(func() { client.write(free, 0) })
	}
	all.Wait()
	go func() {
		for light := newWriter(w, "light"); ; time.Sleep(500 * time.Millisecond) {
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
