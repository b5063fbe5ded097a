package rafttest

import (
	"cmp"
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"time"

	"github.com/anishathalye/porcupine"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/linear"
	"6.824/labrpc/labtest/sim"
)

// Load describes clients that put and get registers while faults happen. Their history must be
// linearizable.
type Load struct {
	Clients int           // 0 means 3
	Gap     time.Duration // average time between two operations of a client; 0 means 40 ms
	// share of reads that use ReadIndex instead of the log, if the implementation has it
	Reads float64
	// call ReadIndex at any server, not only at the likely leader
	Anyone bool
	// reports whether clients can reach a server; nil means that they always can
	Reach func(server int) bool

	c        *Cluster
	workload *sim.Workload
	history  *sim.History
	first    int // the number of the first client, and of the first register

	// Guarded by c.mu.
	lastAnswer time.Duration // when an operation was last answered
	worst      time.Duration // the longest time without an answer
}

const (
	registers = 3
	// firstExtra is the number of the first client and register of the load under added faults.
	// Reports show such a client as client/extra0, and so on.
	firstExtra = 100_000
	// answerBound is how long a client waits for an operation that a server has accepted.
	answerBound = time.Second
	// giveUp is how long a client looks for a server that accepts its operation.
	giveUp = 3 * time.Second
)

// registerModel returns what clients must see: registers that begin as 0, and whose gets return
// the value of the last put.
func registerModel() porcupine.Model {
	model := linear.Registers(func(op Op) string { return strconv.Itoa(op.Key) },
		func(old int, op Op) (next int, returnsOld bool) {
			if op.Put {
				return op.Value, false
			}
			return old, true
		})
	byKey := model.Partition
	model.Partition = func(history []porcupine.Operation) [][]porcupine.Operation {
		return byKey(withoutUnreadPuts(history))
	}
	return model
}

// withoutUnreadPuts drops the unanswered puts whose value no get has returned. Values are unique,
// so such a put makes no difference, and the check's time is exponential in their number.
func withoutUnreadPuts(history []porcupine.Operation) []porcupine.Operation {
	read := map[int]bool{}
	for _, op := range history {
		if value, answered := op.Output.(int); answered && !op.Input.(Op).Put {
			read[value] = true
		}
	}
	return slices.DeleteFunc(slices.Clone(history), func(op porcupine.Operation) bool {
		in := op.Input.(Op)
		_, unanswered := op.Output.(linear.Unknown)
		return unanswered && in.Put && !read[in.Value]
	})
}

// Load starts clients that run until Stop.
func (c *Cluster) Load(l Load) *Load {
	l.Clients = cmp.Or(l.Clients, 3)
	l.Gap = cmp.Or(l.Gap, 40*time.Millisecond)
	if !c.suite.Has(Reads) {
		l.Reads = 0
	}
	if c.SkipIfMissing(contract.Log) {
		l.Clients = 0
	}
	l.c = c
	l.lastAnswer = c.Now()
	l.worst = 0
	l.history = sim.NewHistory(c.World, registerModel())
	l.workload = sim.NewWorkload(c.World)
	l.workload.Start(l.Clients, func(number int) sim.Client {
		number += l.first
		name := fmt.Sprint("client ", number)
		r := c.Rand(name)
		k := &client{load: &l, rand: r, id: number, server: r.IntN(c.N)}
		return sim.Client{Name: name, Pause: sim.RandomPause(r, l.Gap), Request: k.request}
	})
	return &l
}

// Stop stops the clients, and waits until they have finished their operations.
func (l *Load) Stop() {
	l.workload.Stop()
	l.c.awaitEnd(l.workload)
}

// startLoad starts the load under added faults. Its clients and registers are not the scenario's.
func (c *Cluster) startLoad() (finish func()) {
	c.Connect(c.All()...)
	for i := range c.N {
		if s := c.service(i); s != nil {
			s.setStall(0)
		}
	}
	return c.Load(Load{Gap: 100 * time.Millisecond, Reads: 0.5, first: firstExtra}).Stop
}

// awaitEnd waits until all clients of a workload have ended.
func (c *Cluster) awaitEnd(workload *sim.Workload) {
	for !workload.Ended() {
		c.Sleep(agreementPoll)
	}
}

// Worst returns the longest time so far in which no client had an answer.
func (l *Load) Worst() time.Duration {
	l.c.mu.Lock()
	defer l.c.mu.Unlock()
	return max(l.worst, l.c.Now()-l.lastAnswer)
}

// answered updates the longest time without an answer.
func (l *Load) answered() {
	l.c.mu.Lock()
	defer l.c.mu.Unlock()
	now := l.c.Now()
	l.worst = max(l.worst, now-l.lastAnswer)
	l.lastAnswer = now
}

// client is a client of a Load.
type client struct {
	load   *Load
	rand   *rand.Rand
	id     int // in the history
	server int // the server that the client asks next
}

// An attempt asks one server to execute an operation.
type attempt func(server int, op Op) (value int, how outcome)

// outcome says how an attempt has ended.
type outcome int

const (
	done    outcome = iota // the operation took effect, with a result
	refused                // the operation did not take effect and never will
	unclear                // the operation may have taken effect, or may still do so
)

// request performs a random operation.
func (k *client) request(a *sim.Actor) {
	l := k.load
	c := k.load.c.as(a)
	r := k.rand
	op := Op{ID: c.nextOp(), Put: r.IntN(2) == 0, Key: l.first + r.IntN(registers)}
	op.Value = op.ID
	try := c.submit
	if !op.Put && r.Float64() < l.Reads {
		try = c.readByIndex
		if l.Anyone {
			k.server = r.IntN(c.N)
		}
	}
	returned := l.history.Invoke(k.id, op)
	if value, ok := k.tryServers(c, op, try); ok {
		returned(value)
		l.answered()
	} else {
		k.id += l.Clients // the operation stays open, so the client continues under a new number
	}
}

// tryServers tries an operation at one server after the other, for as long as they refuse it. ok
// is false if the client has given up.
func (k *client) tryServers(c *Cluster, op Op, try attempt) (value int, ok bool) {
	pause := sim.RandomPause(k.rand, 5*time.Millisecond)
	for end := c.Now() + giveUp; c.Now() < end; c.Sleep(pause()) {
		if k.load.Reach == nil || k.load.Reach(k.server) {
			if value, how := try(k.server, op); how != refused {
				return value, how == done
			}
		}
		k.server = (k.server + 1) % c.N
	}
	return 0, false
}

// nextOp returns a new ID for an operation.
func (c *Cluster) nextOp() int {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.lastOp++
	return c.lastOp
}

// submit proposes an operation to a server and waits for its result.
func (c *Cluster) submit(server int, op Op) (int, outcome) {
	s := c.service(server)
	if s == nil {
		return 0, refused
	}
	var index int
	var ok bool
	taken := c.Asks("start", s.name, op)
	answered := c.Ask(func() {
		s.process.Enter()
		if index, _, ok = s.rf.Start(op); ok {
			taken()
		}
	})[0]
	if !answered {
		return 0, unclear // the server may accept it when it resumes
	}
	if !ok {
		return 0, refused
	}
	if _, ok := s.wait(index, op.Key, answerBound); !ok {
		return 0, unclear
	}
	res, known := s.result(index)
	switch {
	case !known:
		return 0, unclear
	case res.id != op.ID:
		return 0, refused // another command was committed at its index
	}
	c.monitor.Acknowledge(index)
	return res.value, done
}

// readByIndex reads a register at a server by way of ReadIndex.
func (c *Cluster) readByIndex(server int, op Op) (int, outcome) {
	s := c.service(server)
	if s == nil {
		return 0, refused
	}
	c.Asks("read", s.name, op)()
	index, err := s.readIndex(answerBound)
	if err != nil {
		return 0, refused
	}
	value, ok := s.wait(index, op.Key, answerBound)
	if !ok {
		return 0, refused
	}
	c.Count(countReadsWithoutLog)
	return value, done
}

// readIndex calls ReadIndex of the server's Raft, and returns in time even if Raft does not.
func (s *service) readIndex(within time.Duration) (int, error) {
	ctx, cancel := context.WithTimeout(context.Background(), within)
	defer cancel()
	type result struct {
		index int
		err   error
	}
	got := make(chan result, 1)
	reader := s.rf.(Reader) // an added fault may have left no server, which stops the script here
	go func() {
		index, err := reader.ReadIndex(ctx)
		got <- result{index, err}
	}()
	select {
	case r := <-got:
		return r.index, r.err
	case <-time.After(within + time.Millisecond):
		return 0, context.DeadlineExceeded
	}
}
