package labrpc

import (
	"cmp"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestIntercept(t *testing.T) {
	const hop = 10 * time.Millisecond
	for name, c := range map[string]struct {
		hold    bool // the message waits at the end of its link
		verdict Verdict
		got     []JunkArgs
		took    time.Duration // 0 if the call fails
	}{
		"pass":      {got: []JunkArgs{{1}}, took: 2 * hop},
		"drop":      {verdict: Verdict{Drop: true}},
		"delay":     {verdict: Verdict{Delay: 5 * hop}, got: []JunkArgs{{1}}, took: 7 * hop},
		"duplicate": {verdict: Verdict{Duplicates: 1}, got: []JunkArgs{{1}, {1}}, took: 2 * hop},
		"drop held": {hold: true, verdict: Verdict{Drop: true}},
		"delay held": {hold: true, verdict: Verdict{Delay: hop}, got: []JunkArgs{{1}},
			took: 4 * hop},
	} {
		t.Run(name, func(t *testing.T) {
			simulate(t, 1, func(t *testing.T, n *Network) {
				e, h := serveHooked(n)
				healthy, start, wait := Conditions{Delay: Constant(hop)}, time.Now(), hop/2
				n.SetDefault(healthy)
				if c.hold {
					wait = 2 * hop
					n.SetLink("a", "b", Conditions{Delay: Constant(hop), Hold: true})
				}
				var m Event
				n.At(start.Add(wait), "", func() {
					m = n.InFlight()[0]
					assert.Equal(t, c.hold, m.Kind == Held)
					assert.Equal(t, &JunkArgs{1}, m.Body())
					assert.True(t, n.Intercept(m, c.verdict))
					n.SetLink("a", "b", healthy)
				})
				ok := e.Call("hooked.Tell", &JunkArgs{1}, new(JunkReply))
				if require.Equal(t, c.took > 0, ok); ok {
					require.Equal(t, c.took, time.Since(start))
				}
				done := make(chan struct{})
				n.At(start.Add(time.Second), "", func() {
					assert.Empty(t, n.InFlight())
					assert.False(t, n.Intercept(m, c.verdict))
					close(done)
				})
				<-done
				require.Equal(t, c.got, h.got)
			})
		})
	}
}

func TestInterceptLeavesTheOtherMessagesOnTheirWay(t *testing.T) {
	for victim := range 20 {
		simulate(t, 1, func(t *testing.T, n *Network) {
			n.SetDefault(Conditions{Delay: Uniform(time.Millisecond, 100*time.Millisecond)})
			e, _, log := pair(n)
			var listed []Event
			n.At(time.Now().Add(40*time.Millisecond), "", func() {
				listed = n.InFlight()
				assert.True(t, n.Intercept(listed[victim], Verdict{Drop: true}))
			})
			require.Equal(t, 29, many(e, 30))
			require.True(t, slices.IsSortedFunc(listed,
				func(a, b Event) int { return cmp.Compare(a.N, b.N) }))
			history, arrival := log.history(), map[EventKind]EventKind{
				Sent: Delivered, Replied: Returned}
			for i, m := range listed {
				arrived := slices.ContainsFunc(history, func(h moment) bool {
					return h.n == m.N && h.kind == arrival[m.Kind] && h.at == m.Due.Sub(log.start)
				})
				require.Equal(t, i != victim, arrived, "%+v", m)
			}
		})
	}
}
