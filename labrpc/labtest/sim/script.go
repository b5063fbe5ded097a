package sim

import (
	"cmp"
	"slices"
	"time"

	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/internal/jsonl"
)

// A Script lists the faults of a finished run and the requests of its clients, in absolute times.
// Shrinking makes a [Plan] from it.
type Script struct {
	Own   fault.Schedule // caused by the scenario itself
	Now   fault.Schedule // injected at once: the scenario may rely on them
	Later fault.Schedule // injected ahead of time, as drawn schedules are
	Ops   []Operation
}

// Faults returns all faults, in order of time.
func (s Script) Faults() fault.Schedule { return slices.Concat(s.Own, s.Now, s.Later).Sorted() }

// toScript converts the log to a Script. With apart, things that happened one after the other at
// one instant are a nanosecond apart, which keeps their order. Otherwise they keep their times,
// and a replay runs the faults of an instant before its requests.
func (l *replayLog) toScript(apart bool) Script {
	var line timeline
	if apart {
		line = l.timeline()
	}
	s := Script{Own: l.ownFaults(line), Ops: l.operations(line)}
	for i, f := range l.injected {
		neverBegan := l.stoppedAt > 0 && f.At >= l.stoppedAt && !f.Added
		if neverBegan {
			continue
		}
		if f.At != l.injectedAt[i].At {
			s.Later = append(s.Later, l.endedByHeal(f))
			continue
		}
		if apart {
			f.At = line.timeOf(l.injectedAt[i]) + time.Nanosecond
		}
		s.Now = append(s.Now, l.endedByHeal(f))
	}
	return s
}

// A timeline maps an instant to the sorted sequence numbers at which the log has entries then.
type timeline map[time.Duration][]int

// timeOf returns the time of m, plus a nanosecond for each earlier entry of the same instant. A
// nil timeline adds nothing.
func (t timeline) timeOf(m moment) time.Duration {
	earlier, _ := slices.BinarySearch(t[m.At], m.Seq)
	return m.At + time.Duration(earlier)
}

// timeline returns the moments of all entries, except faults that were injected ahead of time.
func (l *replayLog) timeline() timeline {
	line := timeline{}
	add := func(m moment) { line[m.At] = append(line[m.At], m.Seq) }
	for i, m := range l.injectedAt {
		if l.injected[i].At == m.At {
			add(m)
		}
	}
	for _, f := range l.own {
		add(f.began)
		if f.over {
			add(f.ended)
		}
	}
	for _, r := range l.requests {
		add(r.when)
	}
	for at, seqs := range line {
		slices.Sort(seqs)
		line[at] = slices.Compact(seqs)
	}
	return line
}

// endedByHeal shortens a fault to end at the first [World.Heal] during it. Added faults go on.
func (l *replayLog) endedByHeal(f fault.Fault) fault.Fault {
	for _, heal := range l.healed {
		if !f.Added && isActiveAt(f, heal.At) {
			f.For = heal.At - f.At
		}
	}
	return f
}

// isActiveAt reports whether a fault has begun before the given time, and ends after it.
func isActiveAt(f fault.Fault, at time.Duration) bool {
	endsLater := f.For == 0 || f.At+f.For > at
	return f.At < at && endsLater && !f.Instant()
}

// ownFaults returns the faults that the scenario has caused directly, except those of no duration.
func (l *replayLog) ownFaults(line timeline) fault.Schedule {
	// The Go scheduler decides in which order the faults of one step were logged, so sort them.
	sorted := slices.SortedStableFunc(slices.Values(l.own), func(a, b ownFault) int {
		return cmp.Or(a.began.Compare(b.began), cmp.Compare(a.Kind, b.Kind),
			slices.Compare(a.Nodes, b.Nodes))
	})
	var faults fault.Schedule
	for _, f := range sorted {
		f.At = line.timeOf(f.began)
		if f.over && !f.Instant() {
			f.For = line.timeOf(f.ended) - f.At
			if f.For <= 0 {
				continue
			}
		}
		faults = append(faults, f.Fault)
	}
	return faults
}

// operations returns the clients' requests, with their arguments as JSON.
func (l *replayLog) operations(line timeline) []Operation {
	var ops []Operation
	for _, r := range l.requests {
		r.At = line.timeOf(r.when)
		if r.arg != nil {
			text, err := jsonl.Marshal(r.arg)
			if err != nil {
				continue // the replay then lacks this request, which shrinking will notice
			}
			r.Arg = text
		}
		ops = append(ops, r.Operation)
	}
	return InOrder(ops)
}
