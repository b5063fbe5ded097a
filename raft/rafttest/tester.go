package rafttest

import (
	"bytes"
	"slices"
	"time"

	"6.824/labgob"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
	"6.824/raft"
	"6.824/raft/internal/property"
	"6.824/raft/rafttest/adapt"
)

// This file makes a cluster treat code of the course as the course's tester does.

// courseCode marks a suite of [RunCourse].
const courseCode = "written for the course"

// delayLostCalls lets lost calls take up to 7 s to fail, as the Raft tests of every year do.
// Scenarios beyond the course have bounds that a Raft with one call at a time could not meet then.
// They do so only for a Raft that floods a dead link, and thus does not wait for its calls.
func (c *Cluster) delayLostCalls() {
	if c.setup.course {
		c.Net().LongDelays(true)
		return
	}
	const flood = 200 // lost calls on one link in one second
	type endpoints struct{ from, to string }
	lost := map[endpoints]int{}
	second := time.Duration(0)
	c.OnEvent(func(e sim.Event) {
		if e.Kind != trace.KindDropped {
			return
		}
		if now := e.At.Truncate(time.Second); now != second {
			second = now
			clear(lost)
		}
		link := endpoints{from: e.Node, to: e.To}
		lost[link]++
		if lost[link] == flood {
			c.Net().LongDelays(true)
		}
	})
}

// readDuringMake receives from applyCh until made is called. The service gets these early messages
// before all others.
func readDuringMake[M any](s *service, applyCh <-chan M,
	convert func(M) raft.ApplyMsg) (made func()) {
	stop := make(chan struct{})
	early := make(chan []M, 1)
	go func() {
		var all []M
		defer func() { early <- all }()
		for {
			select {
			case m, ok := <-applyCh:
				if !ok {
					return
				}
				all = append(all, m)
			case <-stop:
				return
			}
		}
	}()
	listen := s.listen
	s.listen = func() {
		for _, m := range <-early {
			s.take(convert(m))
		}
		listen()
	}
	return func() { close(stop) }
}

// deliveries is what a service has received from applyCh. It belongs to the goroutine that reads.
type deliveries struct {
	sums    map[int]uint64 // the fingerprints of the commands, by index
	rewound int            // after an old snapshot, the index that must come next; else 0
	opaque  bool           // the service began with a saved snapshot that it could not read
}

// A violation is a failed check that has not been reported yet.
type violation struct {
	Check sim.Check
	What  contract.Message
}

// outOfOrder returns a violation of the order in which entries are applied.
func outOfOrder(what contract.Message) violation {
	return violation{Check: property.EntriesAreAppliedInOrder, What: what}
}

// toleratesDisorder reports whether a tester that accepts repeated commands does so in this
// scenario. Since 2022, the tests with snapshots are strict.
func (c *Cluster) toleratesDisorder() bool {
	return !c.setup.Snapshots || c.suite.Has(adapt.LaxSnapshots)
}

// admitCommand deals with the commands out of order that some tester accepts, and reports whether
// the service is to apply m.
func (s *service) admitCommand(m raft.ApplyMsg) bool {
	c := s.c
	if !c.suite.Has(adapt.AcceptsRepeats) || !s.process.Alive() {
		return true
	}
	d := &s.deliveries
	index := m.CommandIndex
	applied := s.upTo()
	sum := labgob.Fingerprint(m.Command)
	if before, ok := d.sums[index]; ok && before != sum {
		return true // the checks report it
	}

	isFirst := len(d.sums) == 0
	if isFirst {
		d.sums = map[int]uint64{}
	}
	d.sums[index] = sum
	c.mu.Lock()
	reached := c.reached[s.name]
	covered := c.covered[s.name]
	c.reached[s.name] = max(reached, index)
	c.mu.Unlock()

	switch {
	case d.rewound > 0:
		return s.admitAfterOldSnapshot(index, applied)
	case index <= applied && c.toleratesDisorder():
		// In 2021 it was the service's job to drop the commands that a snapshot had overtaken.
		if !c.setup.Snapshots {
			c.overlook(outOfOrder(property.AppliedOutOfOrder(s.name, index, m.Command, applied)))
		}
		return false
	case isFirst && index > applied+1:
		return s.admitAfterGap(m, applied, reached, covered)
	}
	return true
}

// admitAfterOldSnapshot is admitCommand while Raft repeats the commands after an old snapshot.
func (s *service) admitAfterOldSnapshot(index, applied int) bool {
	d := &s.deliveries
	if index != d.rewound && !s.c.toleratesDisorder() {
		s.c.report(outOfOrder(contract.Say(
			"%s has delivered an old snapshot, and then index %d instead of %d.",
			s.name, index, d.rewound)))
	}
	if index <= applied {
		d.rewound++
		return false
	}
	d.rewound = 0
	return true
}

// admitAfterGap is admitCommand for the first command of an incarnation, if Raft has skipped the
// commands before it. Earlier incarnations have applied up to reached, and have had snapshots up
// to covered.
func (s *service) admitAfterGap(m raft.ApplyMsg, applied, reached, covered int) bool {
	c := s.c
	index := m.CommandIndex
	followsSnapshot := index <= covered+1
	if followsSnapshot && s.deliveries.opaque {
		s.catchUp(applied, index)
		return true
	}
	if index > reached+1 {
		return true // no restart explains the gap, and the checks report it
	}

	why := contract.Say("the applied index survived a restart. lastApplied is volatile, " +
		"because the service loses its state in a crash and needs the entries again.")
	if followsSnapshot {
		why = contract.Say("before its restart it had a snapshot up to index %d, which the "+
			"service has not got back. A snapshot must be saved with Raft's state, and each "+
			"later save must keep it.", covered)
	}
	v := outOfOrder(contract.Say("%s has applied index %d (%v) after index %d: %s", s.name,
		index, property.ShortCommand(m.Command), applied, why))
	if !c.toleratesDisorder() || !c.suite.Has(adapt.AcceptsResuming) {
		c.report(v)
		return false
	}
	c.overlook(v)
	s.catchUp(applied, index)
	return true
}

// catchUp applies the commands between two indices, which Raft has left out.
func (s *service) catchUp(applied, next int) {
	for i := applied + 1; i < next; i++ {
		s.apply(raft.ApplyMsg{CommandIndex: i, Command: s.c.commandAt(i)})
	}
}

// noteTaken keeps a snapshot for loadForeign, and returns it.
func (c *Cluster) noteTaken(snapshot []byte) []byte {
	if c.suite.Has(adapt.LaxSnapshots) {
		c.mu.Lock()
		defer c.mu.Unlock()
		c.taken = append(c.taken, slices.Clone(snapshot))
	}
	return snapshot
}

// loadForeign starts the service from a saved snapshot that is not as any service took it. If the
// tester allows that, a real service would know Raft's format. This one looks for a snapshot
// within the bytes, and else learns from the first command where the snapshot ended.
func (s *service) loadForeign(saved []byte) {
	c := s.c
	if !c.suite.Has(adapt.LaxSnapshots) {
		var year contract.Message
		if c.suite.Has(courseCode) {
			year = contract.Say(
				" The course's tester does so since 2022; for code of 2021, pass -year 2021.")
		}
		c.FailCheck(snapshotsAreUnchanged,
			"%s restarts with a saved snapshot of %d bytes that no service has taken. Raft must "+
				"save exactly the bytes that it was given, and their index and term with its own "+
				"state, because a service that restarts reads them with ReadSnapshot.%s",
			s.name, len(saved), year)
		return
	}
	if snapshot := c.unwrap(saved); snapshot != nil {
		s.load(snapshot, -1)
	} else {
		s.deliveries.opaque = true
	}
}

// savedIndex is [snapshotIndex] for bytes that a Raft has saved, and may have wrapped.
func (c *Cluster) savedIndex(saved []byte) (int, bool) {
	if index, ok := snapshotIndex(saved); ok {
		return index, true
	}
	return snapshotIndex(c.unwrap(saved))
}

// unwrap returns the service's snapshot within saved bytes, or nil.
func (c *Cluster) unwrap(saved []byte) []byte {
	c.mu.Lock()
	taken := c.taken
	c.mu.Unlock()
	for _, snapshot := range slices.Backward(taken) {
		if bytes.Contains(saved, snapshot) {
			return snapshot
		}
	}
	return nil
}

// noteSnapshot notes the last index of a snapshot that the server has, and so must save.
func (s *service) noteSnapshot(index int) {
	s.c.mu.Lock()
	defer s.c.mu.Unlock()
	s.c.covered[s.name] = max(s.c.covered[s.name], index)
}

// admitSnapshot is like admitCommand for a snapshot.
func (s *service) admitSnapshot(m raft.ApplyMsg) bool {
	c := s.c
	applied := s.upTo()
	if !c.suite.Has(adapt.AcceptsRepeats) || !s.process.Alive() {
		return true
	}
	if !c.setup.Snapshots && len(m.Snapshot) == 0 {
		return false // some Rafts announce at their start that they have none
	}
	s.deliveries.rewound = 0
	if index, _, _, ok := decodeSnapshot(m.Snapshot); !ok || index != m.SnapshotIndex ||
		index >= applied {
		return true
	}
	s.deliveries.rewound = m.SnapshotIndex + 1
	c.overlook(violation{
		Check: property.SnapshotMovesForward,
		What:  property.AppliedOldSnapshot(s.name, applied, m.SnapshotIndex),
	})
	return false
}

// firstTerm returns the lowest term in which a server may lead.
func (c *Cluster) firstTerm() int {
	if c.suite.Has(adapt.AcceptsTermZero) {
		return 0
	}
	return 1
}

// violate reports a failed check. Two checks are overlooked for code of the course: none of the
// course's testers compares the terms of one server over time, and they only warn of an election
// without need.
func (c *Cluster) violate(check sim.Check, format string, args ...any) {
	v := violation{Check: check, What: contract.Say(format, args...)}
	if c.suite.Has(courseCode) &&
		(check.Name == property.TermsNeverFall.Name || check.Name == noElectionWithoutNeed.Name) {
		c.overlook(v)
		return
	}
	// The course looks for two leaders only now and then: see LeaderNow.
	c.breach(v, check.Name != property.ElectionSafety.Name)
}

func (c *Cluster) report(v violation) { c.breach(v, true) }

// overlook reports a violation that the course's tester does not notice.
func (c *Cluster) overlook(v violation) {
	v.What = contract.Say(
		"%s The course accepts this: the Raft tester of this code's year does not check it.",
		v.What)
	c.breach(v, false)
}

// breach reports a violation with the lines of the server that is the first argument of its
// message. ofCourse says that the course's tests make this check.
func (c *Cluster) breach(v violation, ofCourse bool) {
	c.FailWith(v.Check, sim.Breach{What: v.What, Course: ofCourse, Server: c.serverIn(v.What)})
}

// serverIn returns the first argument of a message that is a server, "" if there is none.
func (c *Cluster) serverIn(m contract.Message) string {
	if slices.Contains(c.Servers, m.Text) {
		return m.Text
	}
	for _, arg := range m.Args {
		if server := c.serverIn(arg); server != "" {
			return server
		}
	}
	return ""
}
