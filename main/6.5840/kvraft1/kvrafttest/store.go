package kvrafttest

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"time"

	"6.5840/versiontest"
	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
	replicas "6.824/raft/rsm/rsmtest"
)

// scenario runs on one store. A bare section number in its Paper is one of "Raft extended".
type scenario = labtest.Spec[setup, *Store]

// setup describes a store.
type setup struct {
	Servers      int // 0 means 3
	MaxRaftState int // 0 means no snapshots
	// Servers and MaxRaftState depend on the seed: see replicas.Vary.
	Varied bool
}

// fixture starts a store for each scenario.
func fixture(suite *labtest.Suite, im Implementation) labtest.Fixture[setup, *Store] {
	newStore := func(w *sim.World, s setup) *Store {
		limit := cmp.Or(s.MaxRaftState, -1)
		if n, varied := replicas.Vary(w, limit); s.Varied && w.Varies() {
			s.Servers = cmp.Or(s.Servers, n)
			limit = varied
		} else if s.Varied { // cases of release 184a5fc5 ran on five servers
			s.Servers = cmp.Or(s.Servers, 5)
		}
		servers, clerk := start(w, im, s.Servers, limit)
		return &Store{versiontest.New(w, clerk), servers, suite, w.Rand("scenario"), limit}
	}
	return labtest.Fixture[setup, *Store]{
		Seeds: 3, Start: newStore, Load: (*Store).GoOn, Recover: (*Store).CheckProgress,
		Play: func(w *sim.World, s setup, nodes int) func(*sim.Actor, sim.Operation) {
			s.Servers = nodes
			store := newStore(w, s)
			return replicas.NewReplayer(w, store.Replicas).Player(store.Player())
		},
	}
}

// start starts servers in a world, and returns a function that makes clerks.
func start(w *sim.World, im Implementation, n, limit int) (*replicas.Replicas,
	func(client string) versiontest.Clerk) {
	if n == 0 {
		n = 3
	}
	servers := replicas.NewReplicas(w, "kv", n, func(p replicas.Peer) replicas.Server {
		return versiontest.Serve(p, im.Start(Peer{p, replicas.MaxRaftState(w, limit)}))
	})
	servers.Start()
	return servers, func(client string) versiontest.Clerk {
		return im.Clerk(versiontest.Connect(w, client), servers.Servers)
	}
}

// A Store is a store and its clients.
type Store struct {
	*versiontest.Clients
	*replicas.Replicas
	suite *labtest.Suite
	rand  *rand.Rand
	limit int // maxraftstate
}

const healthy = versiontest.Healthy

// elected waits for a leader and returns its number.
func (s *Store) elected() int { return s.Leader(versiontest.Patience) }

// part divides the servers into those and the others, for a time; 0 means until the network heals.
func (s *Store) part(long time.Duration, group ...int) {
	var those, others []string
	for i, name := range s.Servers {
		if slices.Contains(group, i) {
			those = append(those, name)
		} else {
			others = append(others, name)
		}
	}
	s.Inject(
		fault.Schedule{{Kind: fault.KindPartition, For: long, Groups: [][]string{those, others}}})
}

// only lets a client reach some servers only, until the network heals.
func (s *Store) only(k *versiontest.Client, servers ...int) {
	s.Inject(fault.Schedule{{Kind: fault.KindCut, From: []string{k.Name},
		To: s.Names(s.Others(servers...)...)}})
}

// recover ends all faults. Then the load must finish.
func (s *Store) recover(l *versiontest.Running) {
	s.Unreliable(false)
	s.Heal()
	l.Finish(versiontest.Patience, healthy)
}
