package agreetest

import (
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"reflect"
	"sync/atomic"
	"time"

	"6.824/labrpc"
	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/disk"
	"6.824/labrpc/labtest/sim"
	"6.824/main/agreement/auth"
	"6.824/main/agreement/step"
)

var (
	livenessAfterFaults = checks.Add(sim.Check{
		Name: "liveness after the faults",
		Kind: contract.Liveness,
	})
	replicaRecoversFromDisk = checks.Add(sim.Check{
		Name: "a replica starts from what it has written",
		Kind: contract.Safety,
	})
)

// Cluster is a number of replicas that run, and their clients.
type Cluster struct {
	*sim.World
	Replicas []string // names of the machines, by ID
	Rand     *rand.Rand
	Tally    auth.Tally // counts the replicas' signatures; see [Peer.Counted]

	suite   *labtest.Suite
	im      Implementation
	history *sim.History // nil in a scenario that must break
	clients int

	operations int          // see Protocol
	completed  atomic.Int64 // operations of its clients

	cluster string   // this cluster's name, if the scenario needs Named
	other   *Cluster // a second cluster, if the scenario needs Named
}

func newCluster(w *sim.World, s *labtest.Suite, p Protocol, im Implementation, n int,
	breaks bool) *Cluster {
	c := &Cluster{World: w, Rand: w.Rand("scenario"), suite: s, im: im}
	if !breaks {
		c.history = sim.NewHistory(w, model())
	}
	for i := range n {
		c.Replicas = append(c.Replicas, fmt.Sprintf("%s/%d", p.Name, i))
	}
	c.forge()
	if p.Watch != nil {
		p.Watch(c)
	}
	if p.named {
		c.startOtherCluster()
	}
	c.start(func(*Peer) {})
	return c
}

// start starts the replicas, and calls adjust with each replica's Peer before the replica starts.
func (c *Cluster) start(adjust func(*Peer)) {
	for id, name := range c.Replicas {
		format := c.cluster != ""
		c.AddMachine(name, func(process *sim.Process) (stop func()) {
			peer := c.peer(process, step.ID(id))
			adjust(&peer)
			var err error
			if format {
				err = step.Format(peer.Disk, c.cluster, peer.ID, len(c.Replicas))
				format = err != nil
			}
			if err == nil {
				stop, err = c.im.Start(peer)
			}
			if err != nil && process.Alive() && !errors.Is(err, disk.ErrDisk) &&
				!c.mayRefuse(name, err) {
				c.FailCheck(replicaRecoversFromDisk, "%s: %v", name, err)
			}
			if err != nil {
				serveNothing(process)
			}
			return stop
		}).Start()
	}
}

// machine connects a participant to its machine.
func (c *Cluster) machine(p *sim.Process, id step.ID) step.Config {
	ends := map[step.ID]*labrpc.ClientEnd{}
	twins := map[step.ID]*labrpc.ClientEnd{}
	methods := map[reflect.Type]string{} // by type of message
	return step.Config{
		Cluster: c.cluster,
		Logger:  slog.New(slog.DiscardHandler),
		ID:      id, Host: p, Disk: p.Open(),
		Observe: func(event any) { p.Report(reflect.TypeOf(event).Name(), event) },
		Send: func(to step.ID, message any) {
			if ends[to] == nil {
				ends[to] = p.Dial(c.name(to))
			}
			t := reflect.TypeOf(message).Elem()
			method, known := methods[t]
			if !known || c.cluster != "" { // only envelopes go to both replicas and clients
				service := "Replica"
				if int(to) >= len(c.Replicas) {
					service = "Client"
				}
				method = service + "." + t.Name()
				methods[t] = method
			}
			ends[to].Send(method, message)
			if twin := c.twin(to); twin != "" {
				if twins[to] == nil {
					twins[to] = p.Dial(twin)
				}
				twins[to].Send(method, message)
			}
		},
	}
}

// name returns the name of a participant on the network.
func (c *Cluster) name(id step.ID) string {
	if n := len(c.Replicas); int(id) >= n {
		return fmt.Sprintf("client/%d", int(id)-n)
	}
	return c.Replicas[max(id, 0)]
}

// patience is how long clients may wait once all faults have ended. Protocols whose timeouts
// double need some time to come back.
const patience = 30 * time.Second

// Recover ends all faults. Then clients that run, if l is not nil, must get their answers, and so
// must a new one.
func (c *Cluster) Recover(l *Clients) {
	c.Heal()
	if l != nil {
		l.Stop()
		c.await("a client", l)
	}
	c.await("a new client", c.Load(Load{Clients: 1, Operations: 2}))
	c.Count(countRecovered)
}

// await checks that clients get their last answers once all faults have ended.
func (c *Cluster) await(who string, l *Clients) {
	if !c.Eventually(patience, l.Ended) {
		c.FailAndExit(livenessAfterFaults,
			"All replicas have been up and connected for %v, and %s still waits for an answer.",
			patience, contract.Term(who))
	}
}

// loadUnderAddedFaults starts the clients that go on after a scenario: see [sim.World.OnLoad]. In
// the end, reads put what the replicas have kept into the history.
func (c *Cluster) loadUnderAddedFaults() (finish func()) {
	l := c.Load(Load{Clients: 2, Reads: 0.5})
	return func() {
		l.Stop()
		c.await("a client", l)
		c.await("a new client", c.Load(Load{Clients: 1, Operations: 10, Reads: 1}))
	}
}
