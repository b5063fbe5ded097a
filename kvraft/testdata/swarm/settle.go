package swarm

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/sim"
	"6.824/raft"
)

// Patience is how long anything may take when no fault is active.
const Patience = 20 * time.Second

// settle requires that all work ends, now that there are no faults. It makes no request of its own
// until then, since a request might wake a server that has forgotten another one.
func (s *Run) settle(work *sim.Workload) {
	if !s.Eventually(Patience, work.Ended) {
		s.FailAndExit(sim.CheckNoRequestWaits, "%v still wait", work.Running())
	}
	s.awaitSlowMessages()
	calls := s.traffic.openCalls()
	ended := s.Eventually(Patience, func() bool {
		open := s.traffic.openCalls()
		calls = slices.DeleteFunc(calls, func(c string) bool { return !slices.Contains(open, c) })
		return len(calls) == 0
	})
	s.Ensure(ended, sim.CheckNoRequestWaits, "these RPCs never end: %v", calls)
	if s.Shards != nil {
		s.Shards.Settle()
	}
	// The end of a disk's fault restarts its machine, which may not have happened yet.
	s.Eventually(ms, func() bool { return s.stopError() == nil })
	require.NoError(s, s.stopError())
	s.await(s.wrapUp)
}

// awaitSlowMessages waits for the messages that would use up most of the patience on their way. A
// large message on a thin link can outlast the link's fault by minutes.
func (s *Run) awaitSlowMessages() {
	longest := make(chan time.Duration, 1)
	s.Net().At(time.Now(), "slow messages", func() {
		var wait time.Duration
		for _, e := range s.Net().InFlight() {
			wait = max(wait, time.Until(e.Due))
		}
		longest <- wait
	})
	if wait := <-longest; wait > Patience/2 {
		s.Sleep(wait)
	}
}

// stopError returns why a server has stopped although its machine is up, or nil if none has.
func (s *Run) stopError() error {
	for _, v := range s.Services {
		for _, i := range v.up() {
			if err := v.server(i).Raft().Err(); err != nil {
				return fmt.Errorf("%s has stopped: %w", v.Servers[i], err)
			}
		}
	}
	return nil
}

// wrapUp lets each client that has a write in doubt make another one. Then it tries some scans.
func (s *Run) wrapUp(a *sim.Actor) {
	u := s.newUser()
	for _, w := range slices.Clone(s.inDoubt) {
		q := barrier(w.Key, w.Client)
		q.Route, q.Server = w.Route, s.Services[0].leader()
		u.ask(a, q)
	}
	for _, k := range []kind{scan, scan, rangeQuery, rangeQuery, rangeQuery} {
		u.ask(a, u.draw(k, ""))
	}
}

// await runs f as a client, which must end.
func (s *Run) await(f func(*sim.Actor)) {
	ended := s.Eventually(Patience, s.Go("client/last", f))
	s.Ensure(ended, sim.CheckNoRequestWaits, "a request gets no answer, without any fault")
}

// checkQuiet requires that an idle store logs nothing, elects nobody, and sends only heartbeats
// and the groups' queries for the next configuration.
func (s *Run) checkQuiet() {
	statuses := func() (all []raft.Status) {
		for _, v := range s.Services {
			for _, i := range v.up() {
				all = append(all, v.server(i).Raft().Status())
			}
		}
		return all
	}
	needed := OneOf(s.Rand("quiet spans"), 1, 1, 4) // in a row
	var lastNoise string
	for quiet, end := 0, s.Now()+Patience; quiet < needed; {
		s.Ensure(quiet > 0 || s.Now() < end, sim.CheckLiveness,
			"the idle store does not fall quiet: %s", lastNoise)
		before := statuses()
		s.traffic.takeSent()
		s.Sleep(quietSpan)
		noise := s.noise(s.traffic.takeSent())
		if !slices.Equal(before, statuses()) {
			noise = fmt.Sprintf("the servers go from %+v to %+v", before, statuses())
		}
		quiet++
		if noise != "" {
			quiet, lastNoise = 0, noise
		}
	}
}

// quietSpan is longer than the interval of anything that a server does regularly.
const quietSpan = 1500 * ms

// noise describes the first link on which an idle store has sent too much in quietSpan.
func (s *Run) noise(sent map[link]int) string {
	const perTimer = int(quietSpan/(100*ms)) + 3 // heartbeats or queries, with a leader's reviews
	var noisy []string
	for l, n := range sent {
		most := 0
		switch toCtrler := s.Shards != nil && slices.Contains(s.Services[0].Servers, l.to); {
		case toCtrler && !strings.HasPrefix(l.from, "client") && slices.Contains(
			[]string{"Raft.AppendEntries", "Raft.ForwardedRead", "ShardCtrler.Read"}, l.method):
			most = perTimer * (1 + 3*len(s.holders())) // each query takes a round of heartbeats
		case l.method == "Raft.AppendEntries":
			most = perTimer
		}
		if n > most {
			noisy = append(noisy, fmt.Sprintf("%d times %+v", n, l))
		}
	}
	slices.Sort(noisy)
	return strings.Join(noisy, ", ")
}

// checkLogSizes requires that snapshots have kept the logs of the idle servers short.
func (s *Run) checkLogSizes() {
	const fixed = 500 // bytes of Raft's state besides its entries
	for _, v := range s.Services {
		states, snapshots := v.StateSizes(), v.SnapshotSizes()
		for _, i := range v.up() {
			if c := v.booted[i]; c.MaxRaftState > 0 {
				due := max(c.MaxRaftState, int(c.LogRatio*float64(snapshots[i])))
				require.LessOrEqual(s, states[i], 2*due+fixed, "the log of %s", v.Servers[i])
			}
		}
	}
}

// checkEachVoter lets the voters lead in turn, and reads all keys from each.
func (s *Run) checkEachVoter() {
	u := s.newUser()
	turns := 0
	for _, v := range s.Services {
		turns = max(turns, len(v.Voters()))
	}
	for turn := range turns {
		s.await(func(a *sim.Actor) {
			for i, v := range s.Services {
				voters := v.Members().Voters
				next := voters[turn%len(voters)]
				for v.leader() != next {
					s.change(a, Change{Kind: transfer, Services: []int{i}, Server: next})
					a.Sleep(10 * ms)
				}
			}
			u.ask(a, request{Kind: get, Client: u.client})
			for _, row := range s.rows {
				u.ask(a, request{Kind: scan, Key: string(row), Client: u.client})
			}
		})
	}
}
