package quote

import (
	"slices"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/fault"
)

// RequestedMoment is the node and the virtual time requested with the flag -lab.quote, or nil. It
// is set before the tests begin.
var RequestedMoment *contract.Moment

// momentRule quotes what one node did at the time that [RequestedMoment] names, instead of the
// failure. The lab command may find a symptom in the trace that precedes the failure. It describes
// the symptom in the report's row labeled "seen", and repeats the run with -lab.quote to get the
// code for that row. If raft/1 voted twice at 2.5 s, for example:
//
//	raft/1 ran this in the step that "seen" describes:
//	  rf.votedFor = args.Candidate
//	  if args.Term >= rf.term {       // true
var momentRule = rule{
	name:    "moment",
	applies: func(*quoter) bool { return RequestedMoment != nil },
	quote:   func(q *quoter) { q.quoteMoment(*RequestedMoment) },
	isFinal: true,
}

// quoteMoment discards the failure and its quotes, and quotes how m.Node handled the request that
// it answered at m.At. If the node answered no request then, quoteMoment quotes the node's writes
// at that time or, failing that, its last condition or RPC.
func (q *quoter) quoteMoment(m contract.Moment) {
	q.quotes = nil
	q.Failure = Failure{At: m.At, Server: m.Node}

	answered := lastCall(q.calls, func(c *call) bool {
		// Calls between peers belong to Raft, so they count only if m selects Raft's code.
		isRightLayer := m.Raft || !c.isBetweenPeers()
		repliedAtMoment := c.repliedIndex > 0 && q.steps[c.repliedIndex].At == m.At
		return isRightLayer && c.To == m.Node && repliedAtMoment
	})
	f := q.explainHandler(answered)
	if answered == nil {
		steps := q.stepsAt(m)
		f = writesAmong(steps)
		setIfEmpty(&f.step, first(slices.Values(steps),
			func(s step) bool { return s.isCondition() || s.isRPC() }))
	}
	f.heading = contract.Say("%s ran this in the step that \"seen\" describes", m.Node)
	q.quoteFinding(f, secondaryLines)
}

// stepsAt returns the steps that m.Node ran at the time m.At, the latest first: those of Raft if
// m.Raft is set, and otherwise those of the service above it. A message reaches Raft before the
// service, so Raft is the package that ran first, and the service the one that ran last.
func (j *journal) stepsAt(m contract.Moment) []step {
	node := m.Node
	sent := lastCall(j.calls, func(c *call) bool { return c.From == node && c.caller.exists() })
	if sent != nil && fault.IsClient(node) {
		node = sent.caller.node() // a client's name in the test may differ from its network name
	}
	steps := slices.DeleteFunc(slices.Collect(j.between(j.indexRangeAt(m.At))),
		func(s step) bool { return s.node() != node || s.InBoot })
	if len(steps) == 0 {
		return nil
	}
	pkg := steps[0].Package
	if m.Raft {
		pkg = steps[len(steps)-1].Package
	}
	return slices.DeleteFunc(steps, func(s step) bool { return s.Package != pkg })
}

// writesAmong returns a finding, without a heading, for the writes among steps. The steps must be
// ordered latest first, and the latest write becomes the first quoted line.
func writesAmong(steps []step) finding {
	var f finding
	for _, s := range steps {
		if s.isWrite() && len(f.related) < maxRoots {
			setIfEmpty(&f.step, s)
			f.addRelated(s, fieldDistance+len(f.related)) // earlier writes rank slightly lower
		}
	}
	return f
}
