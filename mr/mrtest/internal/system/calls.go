package system

import (
	"slices"
	"strings"
	"time"
)

// A Call is one of package rpc.
type Call struct {
	Number      int // from 1
	By          *Process
	Step        Step
	Args, Reply string // as messages show them

	// When it was sent, when its handler began, and when that returned; 0 for what is yet to come.
	Sent, Began, Answered time.Duration
	Goroutine             int // of its handler: see [sim.World.Goroutine]
}

// Name returns the call's method without its service.
func (c Call) Name() string { return c.Step.Method[strings.LastIndexByte(c.Step.Method, '.')+1:] }

// NoteCall notes that the process sends a call, and returns its number.
func (p *Process) NoteCall(step Step, args string) int {
	s := p.system
	now := p.action(step).At
	s.mu.Lock()
	defer s.mu.Unlock()
	s.calls = append(s.calls, Call{Number: len(s.calls) + 1, By: p, Step: step, Args: args,
		Sent: now})
	return len(s.calls)
}

// Handle runs the handler of a call on the calling goroutine, and returns its reply.
func (p *Process) Handle(number int, handler func() (reply string)) string {
	s, w := p.system, p.system.world
	if w == nil {
		return handler()
	}
	now := w.Now()
	goroutine := w.Goroutine()
	p.Locked(func() { s.calls[number-1].Began, s.calls[number-1].Goroutine = now, goroutine })
	reply := handler()
	now = w.Now()
	p.Locked(func() { s.calls[number-1].Answered, s.calls[number-1].Reply = now, reply })
	return reply
}

// Calls returns all calls, in the order of their numbers.
func (s *System) Calls() []Call {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.calls)
}
