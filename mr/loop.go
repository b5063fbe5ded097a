package mr

import (
	"fmt"
	"time"

	"6.824/mr/tasks"
)

// The coordinator is a [loop.Loop]: one goroutine owns its state and handles one event at a time.
// An event is a worker's call or a workerDied.

type event any

// call is a worker's call that waits for its reply.
type call[Args, Reply any] struct {
	args     *Args
	reply    Reply
	answered chan struct{}
}

func (c *call[Args, Reply]) answer() { close(c.answered) }

// ask has the loop handle a call. If the coordinator stops first, the reply is zero: not Known.
func ask[Args, Reply any](c *Coordinator, args *Args, reply *Reply) {
	e := &call[Args, Reply]{args: args, answered: make(chan struct{})}
	if c.loop.Post(e) && c.loop.Wait(e.answered) {
		*reply = e.reply
	}
}

type (
	askCall       = call[AskArgs, AskReply]
	heartbeatCall = call[HeartbeatArgs, HeartbeatReply]
	reportCall    = call[ReportArgs, ReportReply]
	workerDied    string // its name
)

// Ask is the RPC by which a worker asks for work.
func (c *Coordinator) Ask(args *AskArgs, reply *AskReply) { ask(c, args, reply) }

// Heartbeat is the RPC by which a worker says that it is alive.
func (c *Coordinator) Heartbeat(args *HeartbeatArgs, reply *HeartbeatReply) { ask(c, args, reply) }

// Report is the RPC by which a worker reports the result of an attempt.
func (c *Coordinator) Report(args *ReportArgs, reply *ReportReply) { ask(c, args, reply) }

// turn handles a batch of events, then answers the calls among them. See [loop.Loop.Run].
func (c *Coordinator) turn(now time.Duration, batch []event) (next time.Duration, ok bool) {
	c.now = now
	if err := c.handle(batch); err != nil {
		c.stopWith(err)
		return 0, false
	}
	c.publish()
	for _, e := range batch {
		if call, ok := e.(interface{ answer() }); ok {
			call.answer()
		}
	}
	return c.nextTick, true
}

// handle handles a batch. Reports come first: they are in the journal, and their output is in
// place, before requests for work are answered. So a worker can rely on hearing that the job is
// over.
func (c *Coordinator) handle(batch []event) error {
	var accepted []*reportCall
	for _, e := range batch {
		switch e := e.(type) {
		case *reportCall:
			if c.accept(e) {
				accepted = append(accepted, e)
			}
		case *heartbeatCall:
			a := e.args
			valid := a.Job == c.job.ID && c.heartbeat(a)
			e.reply = HeartbeatReply{Known: true, Void: !valid}
		case workerDied:
			c.table.WorkerDied(string(e))
		}
	}
	if c.now >= c.nextTick { // after the mail, which may have heartbeats in it
		c.nextTick = c.now + c.cfg.Tasks.Lease/8
		c.table.Tick(c.now)
		c.retryCommits()
	}
	if err := c.record(); err != nil {
		return err
	}
	for _, e := range accepted {
		e.reply.Accepted = c.commit(output{e.args.ID, e.args.Attempt}, e.args.Worker)
	}
	if err := c.record(); err != nil {
		return err
	}
	for _, e := range batch {
		if e, ok := e.(*askCall); ok {
			e.reply = c.order(e.args)
		}
	}
	return nil
}

// heartbeat handles a heartbeat, and reports whether its attempt can still be accepted.
func (c *Coordinator) heartbeat(a *HeartbeatArgs) bool {
	if a.Blocked {
		return c.table.Blocked(c.now, a.Worker, a.ID, a.Attempt)
	}
	return c.table.Heartbeat(c.now, a.Worker, a.ID, a.Attempt, a.Record)
}

// accept handles a report, and reports whether the attempt's output was accepted.
func (c *Coordinator) accept(e *reportCall) bool {
	r := c.checkDecoding(e.args)
	e.reply.Known = true
	ch := Change{ID: r.ID, Attempt: r.Attempt, Worker: r.Worker}
	holder := c.table.Holder(r.ID, r.Attempt)
	switch {
	case r.Job != c.job.ID:
		ch.What, ch.Text = "refused", "it belongs to another job"
	case holder != "" && holder != r.Worker:
		ch.What, ch.Text = "refused", "it was given to "+holder
	case !r.OK:
		c.table.Fail(c.now, r.ID, r.Attempt, r.Failure)
		ch.What, ch.Text = "failed", r.Failure.Reason
	case !c.table.Finish(c.now, r.ID, r.Attempt, r.Counters):
		ch.What = "refused"
	default:
		ch.What = "finished"
		if r.ID.Phase == tasks.Reduce && holder != "" { // not a duplicate report
			c.sums[r.ID.N] = r.Output
		}
	}
	c.observe(ch)
	return ch.What == "finished"
}

// order answers a request for work.
func (c *Coordinator) order(a *AskArgs) AskReply {
	reply := AskReply{Known: true, Job: c.job}
	switch {
	case a.Version != Version:
		reply.Err = fmt.Sprintf("this worker speaks version %d, the coordinator version %d",
			a.Version, Version)
	case a.Spec != "" && a.Spec != c.job.Spec: // it may have other functions, or another folder
		reply.Err = "the coordinator at this worker's address now has another job, with other " +
			"input files or reduce tasks; start a new worker for that"
	case c.job.App != "" && a.App != c.job.App:
		reply.Err = fmt.Sprintf("this worker has the app %q, the job needs %q", a.App, c.job.App)
	}
	if reply.Err != "" {
		reply.Order.Action = tasks.Exit
		return reply
	}
	reply.Order = c.table.Ask(c.now, a.Worker, a.Host, a.N)
	o := reply.Order
	if o.Action == tasks.Run {
		if o.ID.Phase == tasks.Map {
			reply.Input = c.cfg.Splits[o.ID.N]
		}
		c.observe(Change{What: "handed out", ID: o.ID, Attempt: o.Attempt, Worker: a.Worker})
	}
	if err := c.table.Err(); err != nil {
		reply.Err = err.Error()
	}
	if c.table.Over() {
		reply.Result = c.finalResult()
	}
	return reply
}

// finalResult returns the result of the job, which must be over.
func (c *Coordinator) finalResult() *Result {
	if c.result == nil {
		c.result = &Result{Counters: withoutDecoding(c.table.Counters())}
		for r := 0; r < c.cfg.Reduces && c.table.Err() == nil; r++ {
			c.result.Outputs = append(c.result.Outputs, OutputFile(r))
		}
	}
	return c.result
}

// record appends the table's changes to the journal.
func (c *Coordinator) record() error {
	records := c.table.TakeRecords()
	if c.cfg.Journal == nil || len(records) == 0 {
		return nil
	}
	entries := make([]entry, len(records))
	for i, r := range records {
		entries[i].Record = r
		if sum, ok := c.sums[r.N]; ok && r.Op == tasks.OpDone && r.Phase == tasks.Reduce {
			entries[i].Output = &sum
		}
	}
	return appendJournal(c.cfg.Journal, entries)
}

// stopWith stops a coordinator that can't continue.
func (c *Coordinator) stopWith(err error) {
	c.Kill()
	c.mu.Lock()
	c.seen.Err, c.seen.Over = err, true
	c.mu.Unlock()
	c.observe(Change{What: "over", Text: err.Error()})
}

// publish updates what other goroutines see of the job.
func (c *Coordinator) publish() {
	c.mu.Lock()
	c.seen.Stats, c.seen.Workers = c.table.Stats(), c.table.Workers()
	ended := c.table.Over() && !c.seen.Over
	if ended {
		c.seen.Over, c.seen.Err, c.seen.Result = true, c.table.Err(), *c.finalResult()
	}
	c.mu.Unlock()
	if ended { // without the lock, since observers may call the accessors
		c.observe(Change{What: "over"})
	}
}
