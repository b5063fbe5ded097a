// Package tasks keeps long computations from holding up an event loop: decoding, hashing, verifying
// signatures. The loop runs small tasks itself, and hands large ones to another goroutine. Only one
// task runs at a time, so the tasks of a queue complete in order.
package tasks

// Allowance bounds the total cost of the tasks that the loop runs itself in one event. One unit of
// cost is the time to verify a signature, about 50 µs. Only costs decide where a task runs, and not
// the speed of the machine or the contents of a cache, so that a simulated run can be repeated.
const Allowance = 64

// CostOfBytes returns the cost of a task that decodes, hashes and looks up a number of bytes.
func CostOfBytes(bytes int) int { return bytes / 10_000 }

// Queue names one of the two queues of a [Runner].
type Queue int

// Tasks for blocks go before those for transactions.
const (
	Blocks Queue = iota
	Txs
)

// Runner holds the tasks of one loop, and only that loop may call it. Use [New].
type Runner struct {
	post      func(event func()) bool
	queues    [2][]task
	offLoop   bool // a task is running on another goroutine
	draining  bool // drain is on the loop's call stack
	allowance int  // the cost that the loop may still take on itself in the current event
}

type task struct {
	cost       int
	work, then func()
}

// New returns a runner for the loop that runs the events of post.
func New(post func(event func()) bool) *Runner { return &Runner{post: post} }

// BeginEvent renews the [Allowance]. The loop calls it before each event.
func (r *Runner) BeginEvent() { r.allowance = Allowance }

// Run queues work, which may run on any goroutine, and then, which runs on the loop afterwards.
// Both may complete before Run returns.
func (r *Runner) Run(queue Queue, cost int, work, then func()) {
	r.queues[queue] = append(r.queues[queue], task{cost, work, then})
	r.drain()
}

// Waiting returns the number of tasks that have not begun.
func (r *Runner) Waiting() int { return len(r.queues[Blocks]) + len(r.queues[Txs]) }

// Busy reports whether a task is running on another goroutine.
func (r *Runner) Busy() bool { return r.offLoop }

// drain runs tasks until the queues are empty, or a task has been handed to another goroutine.
func (r *Runner) drain() {
	if r.draining { // a task has queued another task, which the outer call will get to
		return
	}
	r.draining = true
	defer func() { r.draining = false }()
	for !r.offLoop && r.Waiting() > 0 {
		t := r.next()
		if t.cost > r.allowance {
			r.runOffLoop(t)
			return
		}
		r.allowance -= t.cost
		t.work()
		t.then()
	}
}

// next takes the next task out of its queue.
func (r *Runner) next() task {
	queue := &r.queues[Blocks]
	if len(*queue) == 0 {
		queue = &r.queues[Txs]
	}
	t := (*queue)[0]
	*queue = (*queue)[1:]
	return t
}

func (r *Runner) runOffLoop(t task) {
	r.offLoop = true
	go func() {
		t.work()
		r.post(func() {
			r.offLoop = false
			t.then()
			r.drain()
		})
	}()
}
