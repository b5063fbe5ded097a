package kvrafttest

import (
	"math/rand/v2"
	"slices"
	"time"

	"6.5840/versiontest"
	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
	replicas "6.824/raft/rsm/rsmtest"
)

// scenario is a scenario with one store.
type scenario struct {
	Name, Doc string
	Paper     string // a section of "Raft extended"
	Course    bool   // it is one of the course's own
	Seeds     int    // 0 means 3
	Servers   int    // 0 means 3
	Snapshots int    // maxraftstate; 0 means no snapshots
	Stalls    sim.Stalls
	Run       func(*Store)
}

func (sc scenario) scenario(suite *labtest.Suite, im Implementation) labtest.Scenario {
	if sc.Seeds == 0 {
		sc.Seeds = 3
	}
	if sc.Snapshots == 0 {
		sc.Snapshots = -1
	}
	return labtest.Scenario{Name: sc.Name, Doc: sc.Doc, Paper: sc.Paper, Course: sc.Course,
		Seeds:  sc.Seeds,
		Stalls: sc.Stalls,
		Run: func(w *sim.World) {
			servers, clerk := start(w, im, sc.Servers, sc.Snapshots)
			sc.Run(&Store{versiontest.New(w, clerk), servers, suite, w.Rand("scenario"),
				sc.Snapshots})
		},
		Play: func(w *sim.World, n int) func(*sim.Actor, sim.Operation) {
			_, clerk := start(w, im, n, sc.Snapshots)
			return versiontest.New(w, clerk).Player()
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
		return versiontest.Serve(p, im.Start(Peer{p, limit}))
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
	s.Inject(fault.Schedule{{Kind: "partition", For: long, Groups: [][]string{those, others}}})
}

// only lets a client reach some servers only, until the network heals.
func (s *Store) only(k *versiontest.Client, servers ...int) {
	s.Inject(fault.Schedule{{Kind: "cut", From: []string{k.Name},
		To: s.Names(s.Others(servers...)...)}})
}

// recover ends all faults. Then the load must finish.
func (s *Store) recover(l *versiontest.Running) {
	s.Unreliable(false)
	s.Heal()
	l.Finish(versiontest.Patience, healthy)
}
