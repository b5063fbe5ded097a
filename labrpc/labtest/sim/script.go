package sim

import (
	"cmp"
	"slices"
	"time"

	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/internal/jsonl"
)

// A Script lists the faults of a finished run and the requests of its clients, with times from the
// start of the run. It is the starting point for a [Plan] that reproduces a failure in a smaller
// run.
type Script struct {
	Own   fault.Schedule // faults that the scenario caused directly, as with [Machine.Crash]
	Now   fault.Schedule // faults injected to begin immediately; the scenario may rely on them
	Later fault.Schedule // faults injected to begin later, as in a random schedule
	Ops   []Operation    // the clients' requests
}

// Faults returns all faults, in order of time.
func (s Script) Faults() fault.Schedule { return slices.Concat(s.Own, s.Now, s.Later).Sorted() }

// toScript converts the log to a Script. If spread is true, consecutive entries of the same
// instant get times a nanosecond apart, which preserves their order. Otherwise they keep their
// times, and a replay runs the faults of an instant before its requests.
func (l *replayLog) toScript(spread bool) Script {
	var times timeline
	if spread {
		times = l.timeline()
	}
	s := Script{Own: l.ownFaults(times), Ops: l.operations(times)}
	for i, f := range l.injected {
		// Stopping a scenario early cancels its later faults, but not those added by the user.
		neverBegan := l.stoppedAt > 0 && f.At >= l.stoppedAt && !f.Added
		if neverBegan {
			continue
		}
		injectedAhead := f.At != l.injectedAt[i].At
		if injectedAhead {
			s.Later = append(s.Later, l.endedByHeal(f))
			continue
		}
		if spread {
			f.At = times.timeOf(l.injectedAt[i]) + time.Nanosecond
		}
		s.Now = append(s.Now, l.endedByHeal(f))
	}
	return s
}

// A timeline maps a virtual time to the sorted event numbers of the log's entries at that time.
type timeline map[time.Duration][]int

// timeOf returns the time of m, plus a nanosecond for each earlier entry of the same instant. A
// nil timeline adds nothing.
func (t timeline) timeOf(m moment) time.Duration {
	earlier, _ := slices.BinarySearch(t[m.At], m.Seq)
	return m.At + time.Duration(earlier)
}

// timeline returns the moments of all entries, except faults that were injected ahead of time.
func (l *replayLog) timeline() timeline {
	times := timeline{}
	add := func(m moment) { times[m.At] = append(times[m.At], m.Seq) }
	for i, m := range l.injectedAt {
		if l.injected[i].At == m.At {
			add(m)
		}
	}
	for _, f := range l.own {
		add(f.began)
		if f.hasEnded {
			add(f.ended)
		}
	}
	for _, r := range l.requests {
		add(r.when)
	}
	for at, seqs := range times {
		slices.Sort(seqs)
		times[at] = slices.Compact(seqs)
	}
	return times
}

// endedByHeal returns f, shortened to end at the first call of [World.Heal] while it was active.
// Faults added by the user are unchanged, since Heal does not end them.
func (l *replayLog) endedByHeal(f fault.Fault) fault.Fault {
	for _, heal := range l.heals {
		if !f.Added && isActiveAt(f, heal.At) {
			f.For = heal.At - f.At
		}
	}
	return f
}

// isActiveAt reports whether a fault has begun before the given time, and ends after it.
func isActiveAt(f fault.Fault, at time.Duration) bool {
	endsLater := f.For == 0 || f.At+f.For > at // A duration of 0 means "until healed".
	return f.At < at && endsLater && !f.Instant()
}

// ownFaults returns the faults that the scenario caused directly. It omits any fault that ended at
// the instant it began.
func (l *replayLog) ownFaults(times timeline) fault.Schedule {
	// The order in which simultaneous faults were logged depends on the Go scheduler, so sort
	// them.
	sorted := slices.SortedStableFunc(slices.Values(l.own), func(a, b ownFault) int {
		return cmp.Or(a.began.Compare(b.began), cmp.Compare(a.Kind, b.Kind),
			slices.Compare(a.Nodes, b.Nodes))
	})
	var faults fault.Schedule
	for _, f := range sorted {
		f.At = times.timeOf(f.began)
		if f.hasEnded && !f.Instant() {
			f.For = times.timeOf(f.ended) - f.At
			if f.For <= 0 {
				continue
			}
		}
		faults = append(faults, f.Fault)
	}
	return faults
}

// operations returns the clients' requests, with their arguments as JSON.
func (l *replayLog) operations(times timeline) []Operation {
	var ops []Operation
	for _, r := range l.requests {
		r.At = times.timeOf(r.when)
		if r.arg != nil {
			text, err := jsonl.Marshal(r.arg)
			if err != nil {
				continue // This is safe, since a plan is used only if it reproduces the failure.
			}
			r.Arg = text
		}
		ops = append(ops, r.Operation)
	}
	return InOrder(ops)
}
