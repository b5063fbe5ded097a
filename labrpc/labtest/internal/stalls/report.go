package stalls

import (
	"slices"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/internal/wording"
	"6.824/labrpc/labtest/trace"
)

// maxStallsShown is the number of stalls that a failure report describes.
const maxStallsShown = 3

// Summary describes a stall in one line of a trace, such as "stalls in Start before Lock
// (raft.go:12), for 3ms".
func (s *Stall) Summary() contract.Message {
	op := s.Site.Op.describe()
	length := wording.Rounded(s.For)
	followsOp := s.Site.After
	if followsOp {
		return contract.Say("stalls in %s after %s, for %v", s.Site.Func, op, length)
	}
	return contract.Say("stalls in %s before %s, for %v", s.Site.Func, op, length)
}

// Report describes the last few stalls for a failure report: the lines between which each
// goroutine stalled, and what its node did meanwhile. The latest stall comes first, since a short
// report has room for only one. Each source line is shown at most once. quotes holds the lines
// that the failure report shows elsewhere, and Report omits those lines. If there were no stalls,
// Report returns the zero message.
func (d *Director) Report(now time.Duration, quotes []contract.Quote) contract.Message {
	d.mu.Lock()
	defer d.mu.Unlock()
	var rows []contract.Message
	shown := d.stalls
	if len(shown) > maxStallsShown {
		shown = d.lastEndedStalls(now)
		if len(shown) == 0 {
			return contract.Say("There were %d stalls, and none has ended.", len(d.stalls))
		}
		rows = append(rows, contract.Say(
			"There were %d stalls. These ended last, and need not be the cause:", len(d.stalls)))
	}

	var quoted []contract.SourceLine
	for _, q := range quotes {
		quoted = append(quoted, q.Lines...)
	}
	for _, s := range slices.Backward(shown) {
		where := contract.Say("%s stalled between %s and %s", s.Node, s.from.describe(),
			s.to.describe())
		rows = append(rows, contract.Join(";\n", where, s.activity.describe()))
		for _, p := range []Place{s.from, s.to} {
			if !ContainsPlace(quoted, p) {
				rows = append(rows, p.sourceRow())
				quoted = append(quoted,
					contract.SourceLine{File: p.File, Line: p.Line, Code: p.Code})
			}
		}
		when := contract.Say("at %s, for %v", trace.ShortStamp(s.At), wording.Rounded(s.For))
		if s.blockedOthers {
			when = contract.Say("%s, holding a lock that others wanted", when)
		}
		rows = append(rows, when)
	}
	return contract.Join("\n", rows...)
}

// lastEndedStalls returns the last maxStallsShown stalls that have ended, ordered by end time.
func (d *Director) lastEndedStalls(now time.Duration) []*Stall {
	ended := slices.DeleteFunc(slices.Clone(d.stalls),
		func(s *Stall) bool { return s.end() > now })
	slices.SortStableFunc(ended, compareEnds)
	return ended[max(0, len(ended)-maxStallsShown):]
}
