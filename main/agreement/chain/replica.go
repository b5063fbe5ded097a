package chain

import (
	"fmt"
	"time"

	"6.824/main/agreement/service"
	"6.824/main/agreement/step"
)

// Replica is a replica of a chain on the network, with the RPC handlers that all chains have. A
// protocol embeds it and adds one for each of its own messages.
type Replica[R any] struct{ *step.Node[R] }

// Start starts a replica on a machine. Clock returns the time since the chain began, which is the
// same for all replicas; the machine's own clock is set by it once per period.
func Start[R any](machine step.Config, period time.Duration, clock func() time.Duration,
	boot func(written []R) step.Core[R]) (Replica[R], error) {
	if period <= 0 {
		return Replica[R]{}, fmt.Errorf("a slot or epoch of %v: it must be positive", period)
	}
	node, err := step.Start(machine, func(written []R) step.Core[R] {
		return step.Synchronized(boot(written), clock, period)
	})
	return Replica[R]{node}, err
}

// Request takes a client's request.
func (r Replica[R]) Request(q *service.Request) { r.Receive(q.Client, q) }

// Relay takes a request that another replica passes on.
func (r Replica[R]) Relay(m *Relay) { r.Receive(m.From, m) }
