package paxos_test

import (
	"fmt"
	"math/rand/v2"
	"reflect"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/main/agreement/internal/steptest"
	"6.824/main/agreement/paxos"
	"6.824/main/agreement/service"
	"6.824/main/agreement/step"
)

// delta is the time that each message takes.
const delta = time.Millisecond

// cluster is a number of servers and a client, whose messages all take delta.
type cluster struct {
	*steptest.Net[paxos.Record]
	client   step.ID
	arrived  map[string]int           // messages by type
	at       map[string]time.Duration // when something happened last
	learned  []int                    // the last slot that each server has executed
	requests uint64
}

func newCluster(n int) *cluster {
	c := &cluster{client: step.ID(n), arrived: map[string]int{}, at: map[string]time.Duration{},
		learned: make([]int, n)}
	c.Net = &steptest.Net[paxos.Record]{
		Boot: func(id step.ID, written []paxos.Record) step.Core[paxos.Record] {
			return paxos.New(paxos.Config{ID: id, Servers: n,
				Rand: rand.New(rand.NewPCG(uint64(id), 0))}, written)
		},
		Delay: func(step.ID, step.ID, any) time.Duration { return delta },
		Arrive: func(_, _ step.ID, message any) {
			name := reflect.TypeOf(message).Elem().Name()
			c.arrived[name]++
			c.at[name] = c.Now()
		},
		Observe: func(id step.ID, event any) {
			name := reflect.TypeOf(event).Name()
			c.at[name] = c.Now()
			if l, ok := event.(paxos.Learned); ok {
				c.learned[id] = l.Slot
				c.at[fmt.Sprint("learned by ", id)] = c.Now()
			}
		},
	}
	c.Start(n)
	c.Run(100 * time.Millisecond)
	return c
}

// request sends the client's next request.
func (c *cluster) request(to step.ID) {
	c.requests++
	c.Send(c.client, to, &service.Request{Client: c.client, N: c.requests,
		Op: service.Op{Key: "x", Value: fmt.Sprint(c.requests)}})
}

// With a stable leader, only phase 2 is executed for each slot: 2(n-1) messages and 2 message
// delays until the leader knows that the value is chosen (§3). The others learn it from the next
// accept request, or the next heartbeat.
func TestCostOfDecision(t *testing.T) {
	for _, n := range []int{1, 2, 3, 4, 5, 9, 31} {
		t.Run(fmt.Sprint(n), func(t *testing.T) {
			c := newCluster(n)
			require.Equal(t, n-1, c.arrived["Prepare"])
			for i := range 5 {
				clear(c.arrived)
				sent := c.Now()
				c.request(0)
				c.Run(sent + 10*delta)
				require.Equal(t, n-1, c.arrived["Accept"])
				require.Equal(t, n-1, c.arrived["Accepted"])
				require.Zero(t, c.arrived["Prepare"]+c.arrived["Promise"], "phase 1 is over")
				proposed := c.at["Proposed"]
				require.Equal(t, sent+delta, proposed)
				if n > 1 {
					require.Equal(t, proposed+2*delta, c.at["learned by 0"])
				}
				require.Equal(t, c.at["learned by 0"]+delta, c.at["Reply"])
				for id := 1; id < n; id++ {
					require.GreaterOrEqual(t, c.learned[id], i-1)
				}
			}
			c.Run(c.Now() + time.Second)
			for id := range n {
				require.Equal(t, 4, c.learned[id])
			}
		})
	}
}

// A new leader needs 2 message delays for phase 1, and 2 for phase 2 of everything that is open.
func TestFailover(t *testing.T) {
	c := newCluster(5)
	c.request(0)
	c.Run(c.Now() + delta) // it has proposed the value, and fails before anybody has it
	c.Crash(0)
	c.requests--
	for id := range step.ID(5) {
		c.request(id) // the client asks everybody
		c.requests--
	}
	crashed := c.Now()
	c.Run(crashed + time.Second)
	began := c.at["Began"]
	require.Less(t, began, crashed+400*time.Millisecond+delta, "twice the timeout")
	require.Equal(t, began+2*delta, c.at["Leads"])
	require.Equal(t, began+5*delta, c.at["Reply"])
}

// A leader proposes only Alpha slots ahead of what is chosen (§3), and then goes on when the
// client asks again.
func TestAlpha(t *testing.T) {
	var out step.Output[paxos.Record]
	s := paxos.New(paxos.Config{Servers: 3, Alpha: 2, Rand: rand.New(rand.NewPCG(1, 1))}, nil)
	receive := func(message any) {
		s.Step(time.Second, step.Event{Message: message}, &out)
	}
	slots := func() (slots []int) {
		for _, e := range out.Events {
			if p, ok := e.(paxos.Proposed); ok {
				slots = append(slots, p.Slot)
			}
		}
		return slots
	}
	receive(nil)
	b := out.Events[len(out.Events)-1].(paxos.Began).Ballot
	receive(&paxos.Promise{From: 0, Ballot: b})
	receive(&paxos.Promise{From: 1, Ballot: b})
	for client := step.ID(3); client < 6; client++ {
		receive(&service.Request{Client: client, N: 1})
	}
	require.Equal(t, []int{0, 1}, slots())
	receive(&paxos.Accept{Ballot: b, Value: service.Request{Client: 3, N: 1}})
	receive(&paxos.Accepted{From: 0, Ballot: b})
	receive(&paxos.Accepted{From: 1, Ballot: b})
	receive(&service.Request{Client: 5, N: 1})
	receive(&service.Request{Client: 4, N: 1})
	require.Equal(t, []int{0, 1, 2}, slots(), "nothing is proposed twice")
}
