package rafttest

import (
	"context"
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/anishathalye/porcupine"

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

	c      *Cluster
	actors []func() bool // by client: whether it has stopped
	*load
}

// load is shared by all clients of a Load and guarded by the cluster's mu.
type load struct {
	history *sim.History
	stopped bool
	done    time.Duration // when an operation was last answered
	worst   time.Duration // the longest time without an answer
}

// as returns the load as one of its clients uses it.
func (l *Load) as(c *Cluster) *Load {
	mine := *l
	mine.c = c
	return &mine
}

const (
	registers = 3
	// a client waits this long for an operation that a server has accepted
	answerBound = time.Second
	giveUp      = 3 * time.Second // and looks this long for a server that accepts it
)

// registerModel is the clients' model: registers that begin as 0, whose gets return the value of
// the last put.
var registerModel = porcupine.Model{
	// Partition by key and drop unanswered puts whose value was never read. Values are unique, so
	// such a put makes no difference, and porcupine's time is exponential in their number.
	Partition: func(history []porcupine.Operation) [][]porcupine.Operation {
		parts := make([][]porcupine.Operation, registers)
		seen := map[int]bool{}
		for _, op := range history {
			if value, answered := op.Output.(int); answered && !op.Input.(Op).Put {
				seen[value] = true
			}
		}
		for _, op := range history {
			in := op.Input.(Op)
			if _, open := op.Output.(linear.Unknown); open && in.Put && !seen[in.Value] {
				continue
			}
			parts[in.Key] = append(parts[in.Key], op)
		}
		return parts
	},
	Init: func() any { return 0 },
	Step: func(state, input, output any) (bool, any) {
		op := input.(Op)
		if op.Put {
			return true, op.Value
		}
		value, answered := output.(int)
		return !answered || value == state.(int), state
	},
	DescribeOperation: func(input,
		output any) string {
		return fmt.Sprintf("%v → %v", input, output)
	},
}

// Load starts clients that run until Stop.
func (c *Cluster) Load(l Load) *Load {
	l.c, l.load = c, &load{history: sim.NewHistory(c.World, registerModel), done: c.Now()}
	if l.Clients == 0 {
		l.Clients = 3
	}
	if l.Gap == 0 {
		l.Gap = 40 * time.Millisecond
	}
	if !c.suite.Has(Reads) {
		l.Reads = 0
	}
	for i := range l.Clients {
		l.actors = append(l.actors,
			c.Go(fmt.Sprintf("client %d", i), func(c *Cluster) { l.as(c).client(i) }))
	}
	return &l
}

// Stop waits for the clients to finish their operations and stops them.
func (l *Load) Stop() {
	l.dismiss()
	for !sim.Ended(l.actors) {
		l.c.Sleep(agreementPoll)
	}
}

// dismiss is Stop without the wait.
func (l *Load) dismiss() {
	l.c.mu.Lock()
	defer l.c.mu.Unlock()
	l.stopped = true
}

// Worst returns the longest time so far in which no client had an answer.
func (l *Load) Worst() time.Duration {
	l.c.mu.Lock()
	defer l.c.mu.Unlock()
	return max(l.worst, l.c.Now()-l.done)
}

// client performs one operation after the other.
func (l *Load) client(me int) {
	r := l.c.Rand(fmt.Sprintf("client %d", me))
	id, server := me, r.IntN(l.c.N)
	for {
		l.c.Sleep(time.Duration(r.Int64N(2 * int64(l.Gap))))
		if l.over() {
			return
		}
		op := Op{ID: l.c.nextOp(), Put: r.IntN(2) == 0, Key: r.IntN(registers)}
		op.Value = op.ID
		try := l.submit
		if !op.Put && r.Float64() < l.Reads {
			try = l.readIndex
			if l.Anyone {
				server = r.IntN(l.c.N)
			}
		}
		if !l.do(r, id, op, &server, try) {
			// the operation may still take effect, so the client continues under another name
			id += l.Clients
		}
	}
}

func (l *Load) over() bool {
	l.c.mu.Lock()
	defer l.c.mu.Unlock()
	return l.stopped
}

// answer is the result of an attempt at an operation.
type answer int

const (
	done    answer = iota // it took effect, with a result
	refused               // it did not take effect and never will
	unclear               // it may have taken effect, or may still do so
)

// do performs an operation. It returns false if it is unclear whether the operation took effect.
func (l *Load) do(r *rand.Rand, id int, op Op, server *int,
	try func(server int, op Op) (int, answer)) bool {
	returned := l.history.Invoke(id, op)
	pause := func() { l.c.Sleep(time.Duration(r.Int64N(int64(10 * time.Millisecond)))) }
	for end := l.c.Now() + giveUp; l.c.Now() < end; pause() {
		value, what := 0, refused
		if l.Reach == nil || l.Reach(*server) {
			value, what = try(*server, op)
		}
		switch what {
		case done:
			returned(value)
			l.answered()
			return true
		case unclear:
			return false
		}
		*server = (*server + 1) % l.c.N
	}
	return false
}

// answered updates the longest time without an answer.
func (l *Load) answered() {
	l.c.mu.Lock()
	defer l.c.mu.Unlock()
	now := l.c.Now()
	l.worst, l.done = max(l.worst, now-l.done), now
}

// nextOp numbers operations.
func (c *Cluster) nextOp() int {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.lastOp++
	return c.lastOp
}

// submit proposes an operation to a server and waits for its result.
func (l *Load) submit(server int, op Op) (int, answer) {
	s := l.c.service(server)
	if s == nil {
		return 0, refused
	}
	var index int
	var ok bool
	taken := l.c.Asks("start", s.name, op)
	if !l.c.Ask(func() {
		s.process.Enter()
		if index, _, ok = s.rf.Start(op); ok {
			taken()
		}
	})[0] {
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
	l.c.checks.Acknowledge(index)
	return res.value, done
}

// readIndex reads a register at a server by way of ReadIndex.
func (l *Load) readIndex(server int, op Op) (int, answer) {
	s := l.c.service(server)
	if s == nil {
		return 0, refused
	}
	l.c.Asks("read", s.name, op)()
	index, err := s.readIndex(answerBound)
	if err != nil {
		return 0, refused
	}
	value, ok := s.wait(index, op.Key, answerBound)
	if !ok {
		return 0, refused
	}
	l.c.Count("reads without the log")
	return value, done
}

// readIndex calls ReadIndex of the server's Raft, but returns in time even if that does not.
func (s *service) readIndex(within time.Duration) (int, error) {
	ctx, cancel := context.WithTimeout(context.Background(), within)
	defer cancel()
	type result struct {
		index int
		err   error
	}
	got := make(chan result, 1)
	go func() {
		index, err := s.rf.(Reader).ReadIndex(ctx)
		got <- result{index, err}
	}()
	select {
	case r := <-got:
		return r.index, r.err
	case <-time.After(within + time.Millisecond):
		return 0, context.DeadlineExceeded
	}
}
