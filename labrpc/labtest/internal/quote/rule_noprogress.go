package quote

import (
	"slices"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/internal/stalls"
)

// noProgressRule explains a liveness failure in which no client is stuck. It quotes goroutines
// that should have woken up (blocked.go), and an RPC that hangs or repeats without effect
// (exchanges.go). If a leader never lowers nextIndex, for example:
//
//	raft/0 has got the same reply from raft/1 to the same AppendEntries at least 29 times.
//	raft/0 took the reply of raft/1 to AppendEntries:
//	  if reply.Success {        // false
//	raft/1 handled AppendEntries of raft/0:
//	  reply.Success = false
//
// Without such an RPC, it quotes the decisions not to write the field that the check names. If
// Failure.OnlyWaits is set, the rule quotes only blocked goroutines. With OnlyWaits, the rule also
// applies to failures that are not about liveness. It quotes nothing for them, and serves only to
// keep the later rules from running.
var noProgressRule = rule{
	name:    "no progress",
	applies: func(q *quoter) bool { return q.Kind == contract.Liveness || q.OnlyWaits },
	quote:   (*quoter).quoteNoProgress,
	isFinal: true,
}

// quoteNoProgress implements [noProgressRule].
func (q *quoter) quoteNoProgress() {
	if q.Kind != contract.Liveness {
		return
	}
	if q.OnlyWaits {
		q.quoteFindings(q.blockedGoroutines()...)
	} else {
		q.quoteFindings(q.explainNoProgress()...)
	}
}

// explainNoProgress returns findings for the blocked goroutines, followed by findings for the
// stuck RPC or, if there is none, for the skipped writes.
func (q *quoter) explainNoProgress() []finding {
	findings := q.blockedGoroutines()
	e := q.stuckExchange()
	switch {
	case e == nil:
		findings = append(findings, q.skippedWrites()...)
	case e.reply == nil:
		findings = append(findings, q.hangingHandler(e.call))
	default:
		sides := q.explainExchange(e)
		// A repeated RPC is the likely cause. Goroutines blocked in other packages are merely
		// waiting for that RPC to succeed, so drop their findings.
		if e.isRepeated && sides[0].exists() {
			findings = slices.DeleteFunc(findings,
				func(f finding) bool { return f.exists() && f.Package != sides[0].Package })
		}
		findings = append(findings, sides...)
	}
	return findings
}

// skipsWrite reports whether s is a condition whose outcome skipped a write to a field.
func (s step) skipsWrite() bool {
	skippedBranch := s.is(stalls.Condition) && !s.True
	leftEarly := s.is(stalls.Exit) && s.True
	controlsWrite := s.isDecision() && slices.ContainsFunc(s.targets(), isField)
	return controlsWrite && (skippedBranch || leftEarly)
}
