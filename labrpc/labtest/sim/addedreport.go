package sim

import (
	"maps"
	"slices"

	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/internal/checks"
)

// This file judges each of the user's faults by its own effect. The results are counters, which
// contract.DescribeFaults puts into words.

// A setting is one fault as the user has written it, such as "crash=leader/2s". World.mu guards
// it.
type setting struct {
	name     string
	obstacle string // why it has not struck: a prefix of a counter, such as [checks.MissedEvent]
	strikes  []*strike

	awaitedRPC string // the event at which it strikes, if that is an RPC
}

// A strike is one fault that a setting has begun. It has an effect if it has hits.
type strike struct {
	fault   *fault.Fault
	victims []string
	hits    int64 // how many messages, writes or processes it has affected
}

// addSetting registers a fault of the user under its name.
func (w *World) addSetting(name string) *setting {
	s := &setting{name: name, obstacle: checks.MissedTime}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.added.settings = append(w.added.settings, s)
	return s
}

// noteObstacle records why s can't strike now.
func (w *World) noteObstacle(s *setting, obstacle string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	s.obstacle = obstacle
}

// creditStrike counts a hit of f, if the user has added it. The caller must hold w.mu.
func (w *World) creditStrike(f *fault.Fault) {
	if !f.Added || w.added == nil {
		return
	}
	w.added.begun.Store(true)
	if s := w.added.strikes[f]; s != nil { // A replay has none.
		s.hits++
	}
}

func (s stage) Prolong(f *fault.Fault) {
	s.w.mu.Lock()
	defer s.w.mu.Unlock()
	s.w.creditStrike(f)
}

// victimsOf returns the machines that a drawn or listed fault is about: for a partition its
// smallest side, and for a fault in one direction the senders.
func victimsOf(f fault.Fault) []string {
	switch {
	case len(f.Groups) > 0:
		return slices.MinFunc(f.Groups, func(a, b []string) int { return len(a) - len(b) })
	case len(f.Nodes) > 0:
		return f.Nodes
	case len(f.From) > 0:
		return f.From
	}
	return []string{"*"}
}

// countSettings counts, for each fault of the user, whom it has struck, or else why it has not.
func (w *World) countSettings() {
	if w.config.Plan != nil {
		return
	}
	for _, f := range w.config.Faults {
		if f.At > w.ending.at {
			w.Count(checks.MissedTime + f.String())
		}
	}
	if w.added == nil {
		return
	}
	for _, s := range w.added.settings {
		hasEffect := false
		for _, st := range s.strikes {
			if st.hits > 0 {
				hasEffect = true
				w.countStrike(s.name, st)
			}
		}
		if !hasEffect {
			w.countMiss(s)
		}
	}
}

// countStrike counts a strike that has had an effect.
func (w *World) countStrike(name string, s *strike) {
	w.Count(checks.Struck + name)
	for _, victim := range s.victims {
		w.Count(checks.Victim + name + checks.Detail + victim)
	}
	switch {
	case s.fault.AffectsMessages():
		w.Add(checks.AffectedMessages+name, s.hits)
	case s.fault.AffectsWrites():
		w.Add(checks.AffectedWrites+name, s.hits)
	}
}

// countMiss counts a setting that has had no effect, under the reason.
func (w *World) countMiss(s *setting) {
	methods := slices.Collect(maps.Keys(w.aiming.methods))
	wasCalled := func(method string) bool {
		selector := fault.Fault{Method: method}
		return method == "" || slices.ContainsFunc(methods, selector.SelectsMethod)
	}
	reason := s.obstacle
	if len(s.strikes) > 0 {
		switch f := s.strikes[0].fault; {
		case !wasCalled(f.Method):
			reason = checks.MissedMethod
		case f.AffectsMessages():
			reason = checks.MissedMessages
		case f.AffectsWrites():
			reason = checks.MissedWrites
		case f.Kind == fault.KindSkew:
			reason = checks.MissedClock
		default:
			reason = checks.MissedEffect
		}
	} else if !wasCalled(s.awaitedRPC) {
		reason = checks.MissedMethod
	}
	w.Count(reason + s.name)
	if reason == checks.MissedMethod {
		for _, method := range methods {
			w.Count(checks.Called + method)
		}
	}
}
