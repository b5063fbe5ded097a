package rsmtest

import (
	"math/rand/v2"
	"slices"
	"sync/atomic"
	"time"

	"6.824/labrpc"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/hunt"
	"6.824/labrpc/labtest/sim"
)

// A Mix is the part that the swarms of all replicated services share: episodes that a random mix
// of faults and a steady load hardly ever produce. The seed decides their order and details.
//
//   - Leaders are cut off, in one direction or both, while new clients arrive on either side.
//   - A client's request or reply is held, while other clients run far ahead.
//   - A follower lags, though clients and other groups still reach it.
//   - Faults strike at rare kinds of message: see [hunt.Rare].
//
// Meanwhile old requests arrive again: see [Replayer]. A suite adds its own load and faults, calls
// Run, stops them, and calls Verify. All that happens is a fault or an operation, so a failure
// shrinks.
type Mix struct {
	World  *sim.World
	Groups []*Replicas
	// Keys is the number of keys that clients usually choose from. Some episodes use further ones,
	// which do not exist until then.
	Keys int
	// NewUser creates a client. Only the scenario itself calls it.
	NewUser func() User
	// Await waits until clients have ended. A majority of each group is up and connected, so it is
	// a violation if that takes long.
	Await func(*sim.Workload)
	// Election is longer than an election takes.
	Election time.Duration
	// MaxRaftState is what the servers were given; -1 if they should take no snapshots, and 0 if
	// they decide themselves.
	MaxRaftState int

	rand     *rand.Rand
	users    *sim.Workload
	keys     int          // Keys and the further ones
	writing  atomic.Int32 // open writes
	replayer *Replayer    // nil if no old requests arrive
}

// A User is a client of a [Mix]. Read and Write make one request about a key, and check the
// answer. Keys are numbered from 0.
type User struct {
	Name        string // on the network
	Read, Write func(key int)
}

// Vary returns the setup of a swarm's run: three or five servers, and snapshots that are as
// frequent as with the usual maxraftstate, rarer, or off. Frequent snapshots hide bugs, too, since
// they replace a server's state. The setup follows from the seed, and repeats after twelve seeds.
// Seed 1 has three servers and the usual maxraftstate. Use the result only if [sim.World.Varies]
// reports true.
func Vary(w *sim.World, usual int) (servers, maxRaftState int) {
	if uint64(w.Seed())%12 == 11 { // five servers without snapshots, which the tables lack
		return 5, -1
	}
	n := uint64(w.Seed()) % 6
	return []int{3, 3, 5}[n%3], []int{-1, usual, usual, -1, 8 * usual, usual}[n]
}

// MixSpan is the least time that [Mix.Run] takes, and so the span for a suite's own faults.
const MixSpan = 5 * time.Second

// Run runs the episodes, in a random order. Afterwards some clients may still wait for answers.
func (m *Mix) Run() {
	w := m.World
	m.rand = w.Rand("mix")
	m.users = sim.NewWorkload(w)
	m.keys = m.Keys
	w.AtLeastInTen(countClientsAtLeaderThatIsCutOff, 10)
	w.AtLeastInTen(countStragglers, 5)
	w.AtLeastInTen(countLaggingServers, 5)
	w.AtLeastInTen(hunt.CountRareStrikes, 10)
	w.AtLeastInTen(CountOldRequests, 30)
	if w.Seed()%4 != 0 { // code that can't cope with old requests still gets the rest of some runs
		m.replayer = NewReplayer(w, m.Groups...)
		m.users.Go("replayer", m.replay)
	}
	// Arrivals have the most variants.
	episodes := []func(){m.arrivals, m.arrivals, m.straggler, m.lagging, m.strikes}
	if len(m.Groups) == 1 { // an episode costs little with one group
		episodes = append(episodes, m.arrivals)
	}
	end := w.Now() + MixSpan
	for _, i := range m.rand.Perm(len(episodes)) {
		episodes[i]()
		w.Sleep(m.between(time.Millisecond, m.Election/2))
	}
	w.Sleep(max(0, end-w.Now()))
	m.users.Stop()
}

// Verify checks the state after the faults, which must have ended. Old requests arrive once more.
// Then servers lead in turn, some of them after a restart, and each must serve all keys. In the
// end, their logs must be small.
func (m *Mix) Verify() {
	m.Await(m.users)
	if m.replayer != nil {
		m.replayer.Replay(m.World.Self(), m.rand)
	}
	user := m.NewUser()
	rotate(m.Groups, 3, func(restart func()) { restart() }, func() {
		verifier := sim.NewWorkload(m.World)
		verifier.Go(user.Name, func(*sim.Actor) {
			for key := range m.keys {
				user.Read(key)
				// Each group needs a write that its crashed server misses, which then can't lead
				// next.
				if key == 0 || len(m.Groups) > 1 {
					user.Write(key)
				}
			}
		})
		m.Await(verifier)
	})
	if m.MaxRaftState == 0 {
		return
	}
	for _, g := range m.Groups {
		// The server that has restarted last may need a moment to catch up.
		m.World.Eventually(5*m.Election, func() bool {
			return m.MaxRaftState < 0 || slices.Max(g.StateSizes()) <= largest*m.MaxRaftState
		})
		g.CheckSizes(m.MaxRaftState)
	}
}

// between draws whole milliseconds, which are easy to read in a case.
func (m *Mix) between(least, most time.Duration) time.Duration {
	return sim.LogUniform(m.rand, least, most).Round(time.Millisecond)
}

// replay has old requests arrive again, at random times, until the episodes are over.
func (m *Mix) replay(a *sim.Actor) {
	r := a.Rand("replayer")
	for pause := sim.RandomPause(r, m.Election/2); !m.users.Stopped(); a.Sleep(pause()) {
		m.replayer.Replay(a, r)
	}
}

// leaders returns the leader of each group. If other faults prevent an election, any server stands
// in.
func (m *Mix) leaders() (leaders []int) {
	deadline := m.World.Now() + m.Election
	for _, g := range m.Groups {
		leader, _, found := g.LeaderNow()
		for ; !found && m.World.Now() < deadline; leader, _, found = g.LeaderNow() {
			m.World.Sleep(m.Election / 10)
		}
		leaders = append(leaders, leader)
	}
	return leaders
}

// sides returns the names of one server of each group, and of all others.
func (m *Mix) sides(chosen []int) (those, others []string) {
	for i, g := range m.Groups {
		those = append(those, g.Servers[chosen[i]])
		others = append(others, g.Names(g.Others(chosen[i])...)...)
	}
	return those, others
}

// disturb injects a fault of the links from some names to others. It begins after a delay, and
// ends at a time since the world began. The delay is never 0: shrinking keeps a fault that begins
// at once, since a scenario may rely on it.
func (m *Mix) disturb(kind string, from, to []string, delay, end time.Duration) {
	delay += time.Microsecond
	if long := end - m.World.Now() - delay; long > 0 {
		m.World.Count(countFaults)
		m.World.Inject(fault.Schedule{{At: delay, For: long, Kind: kind, From: from, To: to}})
	}
}

// cutOff cuts one server of each group off from its peers: the server stops hearing them after the
// delay deaf, and they stop hearing it after the delay mute. At end it hears them again. They may
// hear it only a little later, so that it learns of a new term together with the new entries.
func (m *Mix) cutOff(servers []int, deaf, mute, end time.Duration) {
	heard := end + time.Duration(m.rand.IntN(3))*m.Election/10
	for i, g := range m.Groups {
		one := g.Names(servers[i])
		peers := g.Names(g.Others(servers[i])...)
		m.disturb(fault.KindCut, peers, one, deaf, end)
		m.disturb(fault.KindCut, one, peers, mute, heard)
	}
}

// steady starts a client that makes at most the given number of requests, until end. writes is the
// share of writes, gap the mean pause between requests, and key draws their keys.
func (m *Mix) steady(requests int, writes float64, gap, end time.Duration,
	key func(*rand.Rand) int) {
	user := m.NewUser()
	r := m.World.Rand("mix of " + user.Name)
	m.users.Go(user.Name, func(a *sim.Actor) {
		for pause := sim.RandomPause(r, gap); requests > 0 && a.Now() < end; requests-- {
			m.request(user, r.Float64() < writes, key(r))
			a.Sleep(pause())
		}
	})
}

// mostWrites is how many writes may be open before clients read instead. The check of a history
// takes time exponential in that number.
const mostWrites = 5

// request has a client read or write a key.
func (m *Mix) request(u User, write bool, key int) {
	if !write || m.writing.Load() >= mostWrites {
		u.Read(key)
		return
	}
	m.writing.Add(1)
	defer m.writing.Add(-1)
	u.Write(key)
}

func (m *Mix) anyKey(r *rand.Rand) int { return r.IntN(m.Keys) }

// arrivals cuts the leaders off while clients use one key, and then has new clients arrive. The
// earlier clients are soon all stuck at the old leader, so only a new client can ask that leader
// about what the majority has done since.
func (m *Mix) arrivals() {
	w := m.World
	key := m.anyKey(m.rand)
	writes := 0.3
	if m.rand.IntN(3) == 0 { // a key that the old leader has never heard of
		key, writes = m.keys, 0
		m.keys++
	}
	leaders := m.leaders()
	old, others := m.sides(leaders)
	const before = 200 * time.Millisecond // in which clients find the leader
	long := m.between(m.Election, 2*m.Election)
	end := w.Now() + before + long
	for range 2 + m.rand.IntN(2) {
		m.steady(15, writes, 30*time.Millisecond, end, func(*rand.Rand) int { return key })
	}
	w.Sleep(before)
	// A deaf leader still replicates what it is asked for, and its successor commits that.
	lag := m.between(30*time.Millisecond, m.Election/3)
	var deaf, mute time.Duration
	switch n := m.rand.IntN(6); {
	case n == 1:
		deaf = lag
	case n > 1:
		mute = lag
	}
	m.cutOff(leaders, deaf, mute, end)
	for n := 0; w.Now() < end; n++ {
		user := m.NewUser()
		write := m.rand.IntN(4) > 0
		unreachable := old
		if n%2 == 0 {
			write = m.rand.IntN(5) == 0
			unreachable = others
			w.Count(countClientsAtLeaderThatIsCutOff)
		}
		m.disturb(fault.KindCut, []string{user.Name}, unreachable, 0, end)
		w.Sleep(time.Millisecond)
		m.users.Go(user.Name, func(*sim.Actor) { m.request(user, write, key) })
		w.Sleep(min(m.between(long/24, long/6), end-w.Now()))
	}
}

// straggler holds the requests of a few clients, or the replies to them, which may then be lost.
// Meanwhile other clients make many requests, and many new ones come and go. So whatever servers
// keep only for a while is gone when a straggler needs it.
func (m *Mix) straggler() {
	w := m.World
	leaders, _ := m.sides(m.leaders())
	const before = 200 * time.Millisecond // for a first request
	end := w.Now() + before + m.between(m.Election/2, 3*m.Election)
	for range 1 + m.rand.IntN(3) {
		user := m.NewUser()
		key := m.anyKey(m.rand)
		write := m.rand.IntN(4) > 0
		me := []string{user.Name}
		begin := w.Now() + before + time.Millisecond
		switch m.rand.IntN(4) {
		case 0:
			m.disturb(fault.KindHold, me, leaders, before, end)
		case 1:
			m.disturb(fault.KindHold, leaders, me, before, end)
		default:
			m.disturb(fault.KindHold, leaders, me, before, end)
			m.disturb(fault.KindCut, leaders, me, end-w.Now()-time.Millisecond,
				end+time.Millisecond)
		}
		w.Count(countStragglers)
		m.users.Go(user.Name, func(a *sim.Actor) {
			m.request(user, true, key)
			a.Sleep(max(0, begin-a.Now()))
			m.request(user, write, key)
			user.Read(key)
		})
	}
	w.Sleep(before + 20*time.Millisecond)
	most := 80
	if m.MaxRaftState <= 0 { // the course's Raft encodes its whole log for each entry
		most = 30
	}
	for range 2 {
		m.steady(10+m.rand.IntN(most), 0.6, 2*time.Millisecond, end, m.anyKey)
	}
	for range m.rand.IntN(2) * m.rand.IntN(20) {
		m.steady(1, 1, time.Millisecond, end, m.anyKey)
		w.Sleep(10 * time.Millisecond)
	}
	w.Sleep(max(0, end-w.Now()))
}

// lagging cuts a follower of each group off from its peers while the group goes on, and then
// another follower. Clients and other groups may still ask them. In the end the leaders may be cut
// off, so that a server that has just caught up is needed.
func (m *Mix) lagging() {
	w := m.World
	first := m.rand.IntN(4)
	for turn := range 2 {
		var followers []int
		for i, leader := range m.leaders() {
			others := m.Groups[i].Others(leader)
			followers = append(followers, others[(first+turn)%len(others)])
			w.Count(countLaggingServers)
		}
		long := m.between(m.Election/2, 3*m.Election/2)
		m.cutOff(followers, 0, 0, w.Now()+long)
		for range 2 { // a new client does not know yet who leads
			m.steady(6, 0.5, 20*time.Millisecond, w.Now()+long, m.anyKey)
			w.Sleep(long / 2)
		}
	}
	if m.rand.IntN(2) == 0 {
		w.Sleep(m.between(10*time.Millisecond, m.Election/2))
		m.cutOff(m.leaders(), 0, 0, w.Now()+m.Election)
		w.Sleep(m.Election / 2)
	}
}

// strikes has faults strike at rare messages. Half of the time only the service's own messages
// count, since Raft's many kinds would draw most strikes.
func (m *Mix) strikes() {
	var h hunt.Rare
	for _, g := range m.Groups {
		h.Groups = append(h.Groups, g.Servers)
	}
	if m.rand.IntN(2) == 0 {
		h.Wanted = func(e *labrpc.Event) bool {
			g := groupOf(m.Groups, e.To)
			return g != nil && !slices.Contains(g.Servers, e.From)
		}
	}
	h.Hunt(m.World.Self(), 2*m.Election)
}

// groupOf returns the group of a server, nil if it is in none of these.
func groupOf(groups []*Replicas, server string) *Replicas {
	for _, g := range groups {
		if slices.Contains(g.Servers, server) {
			return g
		}
	}
	return nil
}
