package system

import (
	"slices"
	"strings"
	"time"
)

// A Call is the record of one RPC. Its times are virtual, and are 0 until the event has happened.
type Call struct {
	Number      int      // position among all calls of the run, starting at 1
	By          *Process // the client
	Step        Step     // the step that sent the request
	Args, Reply string   // the values, formatted for reports

	Sent      time.Duration // when the client sent the request
	Began     time.Duration // when the handler started
	Answered  time.Duration // when the handler returned
	Goroutine int           // the handler's goroutine; see [sim.World.Goroutine]
}

// Name returns the call's method without its service, such as "Ask" for "Coordinator.Ask".
func (c Call) Name() string {
	dot := strings.LastIndexByte(c.Step.Method, '.')
	return c.Step.Method[dot+1:]
}

// RecordCall records that the process sends an RPC, and returns the call's number.
func (p *Process) RecordCall(step Step, args string) int {
	call := Call{By: p, Step: step, Args: args, Sent: p.newAction(step).At}

	p.system.mu.Lock()
	defer p.system.mu.Unlock()
	call.Number = len(p.system.calls) + 1
	p.system.calls = append(p.system.calls, call)
	return call.Number
}

// Handle runs the handler of the call with the given number on the calling goroutine. It records
// the handler's times and reply, and returns the reply.
func (p *Process) Handle(number int, handler func() (reply string)) string {
	world := p.system.world
	if world == nil {
		return handler()
	}

	began := world.Now()
	goroutine := world.Goroutine()
	p.Locked(func() {
		call := &p.system.calls[number-1]
		call.Began = began
		call.Goroutine = goroutine
	})

	reply := handler()

	answered := world.Now()
	p.Locked(func() {
		call := &p.system.calls[number-1]
		call.Answered = answered
		call.Reply = reply
	})
	return reply
}

// Calls returns a copy of all calls so far, ordered by number.
func (s *System) Calls() []Call {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.calls)
}
