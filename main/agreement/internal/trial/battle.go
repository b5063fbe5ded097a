package trial

import (
	"maps"
	"math"
	"slices"
	"time"

	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
	"6.824/main/agreement/generals"
	"6.824/main/agreement/internal/protocol"
)

// measureBattle measures one decision of n loyal generals. The commander's order is the request.
//
// Generals send when a round begins, not when a message arrives. So a message continues the
// longest chain that has reached its sender at any time before.
func measureBattle(w *sim.World, c protocol.Protocol, n int) Steady {
	s := Steady{Decisions: 1, Heartbeats: math.NaN()}
	var ordered time.Duration
	load, heard, chains := map[string]int{}, map[string]int{}, map[message]int{}
	w.OnEvent(func(e sim.Event) {
		m := message{from: e.Node, to: e.To, method: e.Method, n: e.N}
		switch e.Kind {
		case trace.KindSent:
			s.Messages++
			s.Bytes += float64(e.Bytes)
			load[e.Node]++
			load[e.To]++
			chains[m] = heard[e.Node] + 1
		case trace.KindDelivered:
			heard[e.To] = max(heard[e.To], chains[m])
		}
		switch e.State.(type) {
		case generals.Ordered:
			ordered = e.At
		case generals.Decided:
			s.Latency, s.Chain = e.At-ordered, max(s.Chain, heard[e.Node])
		}
	})
	obeyed := observe(w, c)
	s.Work = c.DecideOnce(w, n)
	s.First, s.Last = obeyed.after(ordered, n-1)
	s.Busiest = float64(slices.Max(slices.Collect(maps.Values(load))))
	return s
}
