package trial

import (
	"maps"
	"math"
	"slices"
	"time"

	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
	"6.824/main/agreement/internal/protocol"
)

// spread notes when each replica executes a client's request.
type spread struct {
	executes func(state any) bool // see [protocol.Protocol]
	at       map[string]time.Duration
}

func observe(w *sim.World, c protocol.Protocol) *spread {
	s := &spread{c.Executes, map[string]time.Duration{}}
	w.OnEvent(s.see)
	return s
}

func (s *spread) see(e sim.Event) {
	executed := e.Kind == trace.KindSent && fault.IsClient(e.To)
	if s.executes != nil {
		executed = s.executes(e.State)
	}
	if _, before := s.at[e.Node]; executed && !before {
		s.at[e.Node] = e.At
	}
}

// forget begins with another request.
func (s *spread) forget() { clear(s.at) }

// after returns how many δ after a time the first and the last of n replicas have executed the
// request, NaN if some have not.
func (s *spread) after(since time.Duration, n int) (first, last float64) {
	if len(s.at) < n {
		return math.NaN(), math.NaN()
	}
	all := slices.Collect(maps.Values(s.at))
	delays := func(at time.Duration) float64 {
		return float64(at-since) / float64(protocol.Delta)
	}
	return delays(slices.Min(all)), delays(slices.Max(all))
}
