package steptest

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/main/agreement/step"
)

// counter counts what it receives, writes the sum down, and passes each message on to the next
// participant. Every second it reports the sum.
type counter struct {
	id   step.ID
	sum  int
	next time.Duration
}

func (c *counter) Deadline() time.Duration { return c.next }

func (c *counter) Step(now time.Duration, e step.Event, out *step.Output[int]) {
	if m, ok := e.Message.(*int); ok {
		c.sum += *m
		out.Write(c.sum)
		out.Send(c.id+1, m)
	} else if now >= c.next {
		out.Report(c.sum)
		c.next = now + time.Second
	}
}

func TestNet(t *testing.T) {
	reports, passed := map[step.ID][]int{}, 0
	var last time.Duration
	var n *Net[int]
	n = &Net[int]{
		Boot: func(id step.ID, written []int) step.Core[int] {
			c := &counter{id: id}
			if len(written) > 0 {
				c.sum = written[len(written)-1]
			}
			return c
		},
		Delay: func(_, to step.ID, message any) time.Duration {
			if *message.(*int) == 0 {
				return Lost
			}
			return time.Duration(to) * time.Millisecond
		},
		Arrive: func(_, to step.ID, _ any) {
			if to == 2 { // who does not exist
				passed, last = passed+1, n.Now()
			}
		},
		Observe: func(id step.ID, event any) { reports[id] = append(reports[id], event.(int)) },
	}
	n.Start(2)
	for i := range 4 {
		n.Send(9, 0, &i)
	}
	n.Run(time.Second)
	require.Equal(t, 3, passed)
	require.Equal(t, 3*time.Millisecond, last)
	require.Equal(t, map[step.ID][]int{0: {0, 6}, 1: {0, 6}}, reports)

	n.Crash(0)
	n.Crash(1)
	one := 1
	n.Send(9, 0, &one)
	n.Run(2500 * time.Millisecond)
	n.Restart(1)
	n.Run(4 * time.Second)
	require.Equal(t, map[step.ID][]int{0: {0, 6}, 1: {0, 6, 6, 6}}, reports,
		"who is down hears nothing, and then knows what was written")
}
