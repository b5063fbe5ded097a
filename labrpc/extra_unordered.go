package labrpc

import (
	"math/rand/v2"
	"time"
)

// unordered is the [driver] for finding data races; see [Options].Unordered.
//
// To the race detector, every lock, channel and atomic counter orders the goroutines that use it.
// If all messages passed through one queue, a handler would come after everything that any sender
// had done so far, and its races would not be reported. So no message uses the scheduler or the
// workers of realTime.
type unordered struct{ *realTime }

func (u unordered) postRequest(c *call) {
	if u.admit(c) {
		u.net.sendRequest(c, u.net.policy.Load())
	} else {
		c.refuse(closedPause)
	}
}

func (u unordered) postReply(m *message) { u.net.sendReply(m, u.net.policy.Load()) }

func (u unordered) arriveAt(due instant, m *message) { go u.travel(entry{due: due, message: m}) }

// startHandler runs the handler on the goroutine that the request has traveled on.
func (u unordered) startHandler(m *message, s *Server) { u.net.serve(m, s) }

func (u unordered) failAt(due instant, c *call, err error) {
	go u.travel(entry{due: due, timer: &timerEvent{call: c, err: err}})
}

// ended does not count the reply's bytes, since all calls share that counter.
func (u unordered) ended(*call) {}

func (u unordered) resume(held []*message) {
	now := u.now()
	for _, m := range held {
		u.arriveAt(now, m)
	}
}

// travel executes the arrival of a message, or the failure of a call, at its time. Until then it
// only sleeps, which orders nothing.
func (u unordered) travel(x entry) {
	const tick = instant(time.Millisecond)
	due := (x.due + rand.N(tick)) / tick * tick // rounding at random keeps the mean delay
	time.Sleep(time.Duration(due - u.now()))
	if !u.net.closed.Load() {
		u.net.execute(x)
	}
}
