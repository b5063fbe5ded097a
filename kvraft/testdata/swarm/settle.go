package swarm

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc"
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
	for _, v := range s.Services {
		for _, i := range v.up() {
			require.NoError(s, v.server(i).Raft().Err(), "%s has stopped", v.Servers[i])
		}
	}
	s.resolveDoubts()
}

// resolveDoubts lets each client that has a write in doubt make another one.
func (s *Run) resolveDoubts() {
	u := s.newUser()
	s.await(func(a *sim.Actor) {
		for _, w := range slices.Clone(s.inDoubt) {
			if slices.Contains(s.inDoubt, w) {
				u.ask(a, request{Kind: putIf, Key: w.partition, Client: w.client, Route: w.route,
					Server: s.Services[0].leader()})
			}
		}
	})
}

// await runs f as a client, which must end.
func (s *Run) await(f func(*sim.Actor)) {
	ended := s.Eventually(Patience, s.Go("client/last", f))
	s.Ensure(ended, sim.CheckNoRequestWaits, "a request gets no answer, though all faults have ended")
}

// checkQuiet requires that an idle store logs nothing, elects nobody, and sends only heartbeats and
// the groups' queries for the next configuration.
func (s *Run) checkQuiet() {
	statuses := func() (all []raft.Status) {
		for _, v := range s.Services {
			for _, i := range v.up() {
				all = append(all, v.server(i).Raft().Status())
			}
		}
		return all
	}
	var noise string
	for end := s.Now() + Patience; s.Now() < end; {
		before := statuses()
		s.traffic.takeSent()
		s.Sleep(quietSpan)
		noise = s.noise(s.traffic.takeSent())
		if !slices.Equal(before, statuses()) {
			noise = fmt.Sprintf("the servers go from %+v to %+v", before, statuses())
		}
		if noise == "" {
			return
		}
	}
	s.FailAndExit(sim.CheckLiveness, "the idle store does not fall quiet: %s", noise)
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
			most = perTimer * (1 + 2*len(s.holders())) // each query takes a round of heartbeats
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
	for turn := range 3 {
		s.await(func(a *sim.Actor) {
			for i, v := range s.Services {
				voters := v.Members().Voters
				s.change(a, Change{Kind: transfer, Services: []int{i}, Server: voters[turn%len(voters)]})
			}
			u.ask(a, request{Kind: get, Client: u.client})
			for _, row := range s.rows {
				u.ask(a, request{Kind: scan, Key: string(row), Client: u.client})
			}
		})
	}
}

// A link is a kind of RPC from one machine to another.
type link struct{ from, to, method string }

// traffic follows the RPCs. It also signals each RPC's method as an event for aimed faults.
type traffic struct {
	mu   sync.Mutex
	open map[rpc]bool
	sent map[link]int
}

type rpc struct {
	link
	n uint64
}

func watchTraffic(w *sim.World) *traffic {
	t := &traffic{open: map[rpc]bool{}, sent: map[link]int{}}
	w.OnMessage(func(e *labrpc.Event) {
		t.mu.Lock()
		defer t.mu.Unlock()
		call := rpc{link{e.From, e.To, e.Method}, e.N}
		switch e.Kind {
		case labrpc.Sent:
			t.sent[call.link]++
			if !e.OneWay {
				t.open[call] = true
			}
		case labrpc.Returned, labrpc.Failed:
			delete(t.open, call)
		case labrpc.Delivered, labrpc.Replied:
			if w.Awaits(e.Method) && e.N%3 == 0 {
				w.Signal(e.Method, e.To)
			}
		}
	})
	return t
}

// openCalls describes the RPCs that have not ended.
func (t *traffic) openCalls() (calls []string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for c := range maps.Keys(t.open) {
		calls = append(calls, fmt.Sprintf("%s from %s to %s (%d)", c.method, c.from, c.to, c.n))
	}
	slices.Sort(calls)
	return calls
}

// takeSent returns the numbers of the RPCs since its last call.
func (t *traffic) takeSent() map[link]int {
	t.mu.Lock()
	defer t.mu.Unlock()
	sent := t.sent
	t.sent = map[link]int{}
	return sent
}
