package labrpc

import "time"

// A driver decides when the steps of a call (see call.go) run, and on which goroutine. It is all
// that differs between the kinds of network:
//
//   - An [engine] simulates. It runs all steps but the handlers on one goroutine, one event at a
//     time, in an order that depends only on the seed.
//   - [realTime] runs a step on the goroutine of the previous one, unless it has to wait.
//   - [unordered] gives each message a goroutine of its own, so that data races show.
type driver interface {
	// The steps of a call use these. In a simulation, only the engine's goroutine may call any
	// but the first two.

	// postRequest enlists a new call, gives it a route and a number, and calls sendRequest. If the
	// network is closed, it refuses the call instead.
	postRequest(c *call)
	// postReply calls sendReply.
	postReply(m *message)
	// arriveAt calls arrive at the given time.
	arriveAt(due instant, m *message)
	// startHandler calls serve, on a goroutine that may block.
	startHandler(request *message, s *Server)
	// failAt calls finish at the given time, and never on the goroutine that made the call.
	failAt(due instant, c *call, err error)
	// ended is told that c is over, before its caller is.
	ended(c *call)
	now() instant

	// The methods that control a network use these, on any goroutine.

	// at is [Network.At].
	at(when time.Time, callback *timerEvent)
	// resume makes the messages that one link has held arrive, in order.
	resume(held []*message)
	// failCanceled calls timeOut for each call.
	failCanceled(canceled []*call)
	// oneAtATime returns an observer that passes its events to f, but never two at once.
	oneAtATime(f func(Event)) func(Event)
	// stop fails the pending calls of a closed network, and ends the driver's goroutines.
	stop()
}

// startDriver chooses the kind of a new network.
func (n *Network) startDriver() {
	switch {
	case n.options.Settle != nil:
		g := &engine{net: n, outbox: newOutbox(), workers: workers{net: n}, base: n.base.UnixNano()}
		n.driver = g
		go g.run()
	case n.options.Unordered:
		n.driver = unordered{newRealTime(n)}
	default:
		n.driver = newRealTime(n)
	}
}

// At calls f at the given time, or now if that has passed. F must not block, and so must not wait
// for a call through this network.
//
// In a simulation, f runs as an event of its own: everything it causes happens before the next
// event. Callbacks of one instant run before the messages of that instant, in the order of their
// keys. Those with equal keys run in the order in which they were added.
func (n *Network) At(when time.Time, key string, f func()) {
	n.driver.at(when, &timerEvent{key: key, callback: f})
}

// execute executes an event whose time has come.
func (n *Network) execute(x entry) {
	switch {
	case x.message != nil:
		n.arrive(x.message)
	case x.timer.callback != nil:
		x.timer.callback()
	default:
		x.timer.call.finish(nil, x.timer.err)
	}
}
