package rules

import (
	"time"

	"6.824/labrpc"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
	"6.824/raft/internal/property"
)

// A violation is a broken rule. The monitor finds it in the middle of a simulation step, and
// reports it at the end of that step, once the event that shows the violation is in the trace.
type violation struct {
	check     sim.Check
	fact      contract.Fact    // one of check.Facts, which selects a hint; zero if none applies
	what      contract.Message // the observation, as the report states it
	eventKind string           // the kind of the event that shows the violation, or anyEvent

	// refine, if not nil, updates fact and what from the server's state at the end of the step.
	refine func(*violation)

	// These fields tell the report which lines to quote.
	server  *server       // the server that broke the rule
	method  string        // the RPC handler that was running, if any
	request *labrpc.Event // the request that should not have been sent, if any
	since   time.Duration // see [sim.Breach.Since]
}

// anyEvent is the eventKind of a violation that is reported with the next event, of any kind.
const anyEvent = ""

// violate records that s has broken a rule. It ignores all but the run's first violation, since
// later ones may only be consequences of the first.
func (m *Monitor) violate(s *server, v violation) {
	if m.pending != nil {
		return
	}
	v.server = s
	mayBeInHandler := v.eventKind != trace.KindSent && v.eventKind != trace.KindReport
	if mayBeInHandler && s.lastMethodAt == m.world.Now() {
		v.method = s.lastMethod
	}
	m.pending = &v
}

// reportPending fails the run if a violation is waiting for an event of the given kind.
func (m *Monitor) reportPending(eventKind string) {
	v := m.pending
	if v == nil {
		return
	}
	if v.eventKind != eventKind && v.eventKind != anyEvent {
		return
	}

	m.Stop()
	if v.refine != nil {
		v.refine(v)
	}
	m.world.FailWith(v.check, sim.Breach{
		What:    v.what,
		Finding: v.fact.Name,
		Server:  v.server.name,
		Method:  v.method,
		Sent:    v.request,
		Since:   v.since,
	})
}

// blamesRequest reports whether it was wrong to send the request that shows the violation.
// Otherwise the request only reveals an earlier mistake, such as a wrong write to commitIndex.
func (v *violation) blamesRequest() bool {
	switch v.check.Name {
	case property.LeaderSendsOwnLog.Name,
		property.OnlyLeaderAppends.Name,
		property.OnlyLeaderInstalls.Name:
		return true
	}
	return v.fact == contract.FactLedWithoutElection
}
