package sim

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/internal/jsonl"
	"6.824/labrpc/labtest/trace"
)

// script notes what was broken in a run and what clients asked for: what a [Plan] needs to repeat
// it. It is guarded by World.mu.
type script struct {
	injected  fault.Schedule // by World.Inject, in absolute times
	when      []moment       // when each of them was injected
	injectors map[string]int // how many of them, by the injector's name
	own       []ownFault     // caused by the scenario itself
	healed    []moment       // when all faults ended
	asked     []asked
	sizes     map[string]int // by the names given to World.Size
	varied    bool           // see World.Varies
	undone    time.Duration  // when added faults have stopped the scenario, or 0
}

// ownFault is a fault that the scenario causes itself, with the moments of its begin and end.
type ownFault struct {
	fault.Fault
	began, ended moment
	over         bool
}

// asked is an operation with the moment at which a client asked for it.
type asked struct {
	Operation // without its Arg
	arg       any
	when      moment
}

// NoteFault notes that the scenario causes a fault, or ends it, by other means than
// [World.Inject], so that the run can be repeated from data. At and For are ignored. on is false
// when the fault of that kind and these nodes ends. The methods of [Machine] note what they do
// themselves.
func (w *World) NoteFault(on bool, f fault.Fault) {
	now := w.moment()
	w.mu.Lock()
	defer w.mu.Unlock()
	own := w.script.own
	i := slices.IndexFunc(own, func(o ownFault) bool {
		return !o.over && o.Kind == f.Kind && slices.Equal(o.Nodes, f.Nodes)
	})
	switch {
	case on && i < 0:
		f.At = now.At
		w.script.own = append(own, ownFault{Fault: f, began: now})
		w.showFault(trace.FaultBegan, f)
	case !on && i >= 0:
		own[i].end(now)
		w.showFault(trace.FaultEnded, f)
	}
}

// end ends the fault. A crash that takes no time is a restart.
func (f *ownFault) end(now moment) {
	f.ended, f.over = now, true
	if f.Kind == fault.KindCrash && now.At == f.At {
		f.Kind = fault.KindRestart
	}
}

// noteHealed notes that all faults end.
func (w *World) noteHealed() {
	now := w.moment()
	w.mu.Lock()
	defer w.mu.Unlock()
	w.script.healed = append(w.script.healed, now)
	for i := range w.script.own {
		if f := &w.script.own[i]; !f.over &&
			(f.Kind == fault.KindCrash || f.Kind == fault.KindPause) {
			f.end(now)
		}
	}
}

// noteUndone notes that the scenario's own faults end, and that no more of them begin.
func (w *World) noteUndone() {
	w.mu.Lock()
	own := slices.Clone(w.script.own)
	w.script.undone = cmp.Or(w.script.undone, w.Now())
	w.mu.Unlock()
	for _, f := range own {
		if !f.over {
			w.NoteFault(false, f.Fault)
		}
	}
}

// endAdded notes that the added faults end.
func (n *script) endAdded(now time.Duration) {
	for i, f := range n.injected {
		if f.Added && f.At < now && !f.Instant() && (f.For == 0 || f.At+f.For > now) {
			n.injected[i].For = now - f.At
		}
	}
}

// Asks notes that a client makes a request, for scenarios with a [Player]. arg is anything that
// JSON can express, nil if there is none. It must not be modified afterwards. Call matters once
// the request is known to matter, perhaps later.
func (w *World) Asks(op, node string, arg any) (matters func()) {
	if w.config.Plan != nil && w.config.Plan.Played {
		return func() {}
	}
	when := w.moment()
	return func() {
		w.mu.Lock()
		defer w.mu.Unlock()
		w.script.asked = append(w.script.asked,
			asked{Operation{At: when.At, Op: op, Node: node}, arg, when})
	}
}

// Script is what was broken in a run, and what clients asked for, in absolute times.
type Script struct {
	Own   fault.Schedule // caused by the scenario itself
	Now   fault.Schedule // injected at once: the scenario may rely on them
	Later fault.Schedule // injected ahead of time, as drawn schedules are
	Ops   []Operation
}

// Faults returns all faults, in order of time.
func (s Script) Faults() fault.Schedule { return slices.Concat(s.Own, s.Now, s.Later).Sorted() }

// data returns the script. With apart, things that happened one after the other at one instant are
// a nanosecond apart, which keeps their order; otherwise the faults of an instant come first.
func (n *script) data(apart bool) (d Script) {
	// The sequence numbers, per instant, at which something happened.
	steps := map[time.Duration][]int{}
	see := func(m moment) { steps[m.At] = append(steps[m.At], m.Seq) }
	for i, m := range n.when {
		if n.injected[i].At == m.At {
			see(m)
		}
	}
	for _, f := range n.own {
		see(f.began)
		if f.over {
			see(f.ended)
		}
	}
	for _, op := range n.asked {
		see(op.when)
	}
	for at, seqs := range steps {
		slices.Sort(seqs)
		steps[at] = slices.Compact(seqs)
	}
	place := func(m moment) time.Duration {
		if !apart {
			return m.At
		}
		i, _ := slices.BinarySearch(steps[m.At], m.Seq)
		return m.At + time.Duration(i)
	}

	for i, f := range n.injected {
		if n.undone > 0 && f.At >= n.undone && !f.Added {
			continue
		}
		m := n.when[i]
		atOnce := f.At == m.At
		if atOnce && apart {
			f.At = place(m) + 1
		}
		for _, heal := range n.healed {
			lasts := f.For == 0 || f.At+f.For > heal.At
			if f.At < heal.At && lasts && !f.Instant() && !f.Added {
				f.For = heal.At - f.At
			}
		}
		if atOnce {
			d.Now = append(d.Now, f)
		} else {
			d.Later = append(d.Later, f)
		}
	}
	own := slices.SortedStableFunc(slices.Values(n.own), func(a, b ownFault) int {
		// Those of one step need an order that is always the same.
		return cmp.Or(a.began.Compare(b.began), cmp.Compare(a.Kind, b.Kind),
			slices.Compare(a.Nodes, b.Nodes))
	})
	for _, o := range own {
		o.At = place(o.began)
		if o.over && !o.Instant() {
			o.For = place(o.ended) - o.At
			if o.For <= 0 {
				continue
			}
		}
		d.Own = append(d.Own, o.Fault)
	}
	for _, op := range n.asked {
		op.At = place(op.when)
		if op.arg != nil {
			text, err := jsonl.Marshal(op.arg)
			if err != nil {
				continue // then the run can't be played, as shrinking will find out
			}
			op.Arg = text
		}
		d.Ops = append(d.Ops, op.Operation)
	}
	d.Ops = InOrder(d.Ops)
	return d
}

// noSuchSize returns a size of the plan that the scenario has not asked for, "" if there is none.
func (w *World) noSuchSize() string {
	if w.config.Plan == nil {
		return ""
	}
	for _, name := range slices.Sorted(maps.Keys(w.config.Plan.Sizes)) {
		if _, ok := w.script.sizes[name]; !ok {
			return name
		}
	}
	return ""
}
