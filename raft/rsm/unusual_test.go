package rsm_test

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
	"6.824/raft/rsm"
	"6.824/raft/rsm/rsmtest"
)

func init() {
	suite.Add(labtest.Scenario{Name: "TestUnusualMachine", Seeds: 40, Run: unusualMachine,
		Doc: "retries meet faults and an upgrade, and some results can't be encoded"})
}

// The stores' swarms can't reach this code of rsm, since their machines are too regular.
func TestUnusualMachine(t *testing.T) { suite.Test(t) }

// An order asks for the next number. If Spoiled is set, its result can't be encoded.
type order struct {
	Name    string
	Spoiled bool
}

// ticketV1 and ticketV2 are the results before and after the upgrade.
type (
	ticketV1 struct {
		Number int
		Note   string // always empty
		Err    error
	}
	ticketV2 struct {
		Err    error
		Number int
	}
)

// A dispenser numbers the orders. One state has encodings of two sizes.
type dispenser struct {
	world    *sim.World
	numbers  map[string]int // by the order's name
	captures int
}

func (d *dispenser) dispense(o order) (number int, err error) {
	assert.NotContains(d.world, d.numbers, o.Name, "an order is executed twice")
	d.numbers[o.Name] = len(d.numbers) + 1
	if o.Spoiled {
		err = errors.New("spoiled")
	}
	return d.numbers[o.Name], err
}

func (d *dispenser) Capture() func() ([]byte, error) {
	d.captures++
	numbers, padding := maps.Clone(d.numbers), bytes.Repeat([]byte(" "), d.captures%2)
	return func() ([]byte, error) {
		b, err := json.Marshal(numbers)
		return append(b, padding...), err
	}
}

func (d *dispenser) Restore(b []byte) error {
	d.numbers = nil
	return json.Unmarshal(b, &d.numbers)
}

type dispenserV1 struct{ *dispenser }

func (d dispenserV1) Apply(o order) ticketV1 {
	number, err := d.dispense(o)
	return ticketV1{Number: number, Err: err}
}

// dispenserV2 is also a Streamer, and a Shrinker that asks for early snapshots.
type dispenserV2 struct{ *dispenser }

func (d dispenserV2) Shrunk() bool { return len(d.numbers)%4 == 0 }

func (d dispenserV2) Stream() func(io.Writer) error {
	encode := d.Capture()
	return func(w io.Writer) error {
		b, err := encode()
		if err == nil {
			_, err = w.Write(b)
		}
		return err
	}
}

func (d dispenserV2) Apply(o order) ticketV2 {
	number, err := d.dispense(o)
	return ticketV2{err, number}
}

func (d dispenserV2) Formats() (int, map[int]rsm.Format[ticketV2]) {
	return 2, map[int]rsm.Format[ticketV2]{1: rsm.NewFormat[order, ticketV1](d.Apply, d.Restore)}
}

// A ticketServer is a server of either version.
type ticketServer struct {
	open   func(ctx context.Context, closes int64) (int64, error)
	submit func(context.Context, rsm.Request, order) (ticketV2, error)
}

// A ticketService is three such servers, and what their clients have been told.
type ticketService struct {
	*sim.World
	replicas *rsmtest.Replicas
	orders   map[int]string // by number

	mu       sync.Mutex // the machines use these fields when they start
	upgraded bool
	servers  [3]ticketServer
}

func (s *ticketService) boot(p rsmtest.Peer) rsmtest.Server {
	config := rsm.Config{Servers: p.Ends, Me: p.Me, Persister: p.Persister, MaxRaftState: 1000}
	p.Simulated(&config)
	d := &dispenser{world: s.World, numbers: map[string]int{}}
	s.mu.Lock()
	upgraded := s.upgraded
	s.mu.Unlock()
	if upgraded {
		return serveTickets(s, p, rsm.Start(dispenserV2{d}, config),
			func(t ticketV2) ticketV2 { return t })
	}
	return serveTickets(s, p, rsm.Start(dispenserV1{d}, config),
		func(t ticketV1) ticketV2 { return ticketV2{t.Err, t.Number} })
}

func serveTickets[T any](s *ticketService, p rsmtest.Peer, server *rsm.Server[order, T],
	convert func(T) ticketV2) rsmtest.Server {
	p.Serve(server.Raft())
	submit := func(ctx context.Context, r rsm.Request, o order) (ticketV2, error) {
		ticket, err := server.Submit(ctx, r, o)
		return convert(ticket), err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if p.Process.Alive() { // otherwise its successor may have started already
		s.servers[p.Me] = ticketServer{server.Open, submit}
	}
	return server
}

// untilAnswered calls the servers in turn, until one gives a result or rsm.ErrStale.
func (s *ticketService) untilAnswered(a *sim.Actor,
	call func(context.Context, ticketServer) error) error {
	for i := 0; ; i++ {
		a.Sleep(10 * time.Millisecond)
		s.mu.Lock()
		server := s.servers[i%len(s.servers)]
		s.mu.Unlock()
		if server.open == nil {
			continue
		}
		ctx, cancel := context.WithTimeout(context.Background(), 500*time.Millisecond)
		err := call(ctx, server)
		cancel()
		a.Yield()
		if err == nil || errors.Is(err, rsm.ErrStale) {
			return err
		}
	}
}

// use makes orders until the work stops. It repeats each later, as if the reply was lost.
func (s *ticketService) use(a *sim.Actor, work *sim.Workload) {
	r := s.Rand(a.Name())
	var request rsm.Request
	require.NoError(s, s.untilAnswered(a, func(ctx context.Context, v ticketServer) (err error) {
		request.Session, err = v.open(ctx, 0)
		return err
	}))
	for !work.Stopped() {
		request.Seq++
		o := order{fmt.Sprint(a.Name(), "#", request.Seq), r.IntN(3) == 0}
		number := 0
		for range 2 {
			var ticket ticketV2
			err := s.untilAnswered(a, func(ctx context.Context, v ticketServer) (err error) {
				ticket, err = v.submit(ctx, request, o)
				return err
			})
			if err != nil {
				require.True(s, o.Spoiled, "the result of %+v is lost: %v", o, err)
				s.Count(countUnsaved)
				break
			}
			require.Equal(s, o.Spoiled, ticket.Err != nil, "the error in the result of %+v", o)
			require.Positive(s, ticket.Number, "the number of %+v", o)
			require.Contains(s, []int{0, ticket.Number}, number, "the retry of %+v", o)
			require.Contains(s, []string{"", o.Name}, s.orders[ticket.Number], "a number's order")
			number, s.orders[ticket.Number] = ticket.Number, o.Name
			a.Sleep(sim.LogUniform(r, time.Millisecond, 3*time.Second))
		}
	}
}

func (s *ticketService) restartAll() {
	for _, m := range s.Machines() {
		if m.Up() {
			m.Reboot()
		}
	}
}

const countUnsaved = "retries whose result was left out"

func unusualMachine(w *sim.World) {
	const span = 4 * time.Second
	w.AtLeastInTen(countUnsaved, 3)
	s := &ticketService{World: w, orders: map[int]string{}}
	s.replicas = rsmtest.NewReplicas(w, "tickets", len(s.servers), s.boot)
	w.Permit(func(fault.Fault, string) bool { return false }) // no wrong disks
	s.replicas.Start()
	work := sim.NewWorkload(w)
	for i := range 2 + w.Rand("clients").IntN(5) {
		work.Go(fmt.Sprint("client/", i), func(a *sim.Actor) { s.use(a, work) })
	}
	w.Inject(fault.Swarm(w.Rand("faults"), s.replicas.Servers, span, fault.GeneratorNames()...))
	w.Sleep(span / 2)
	s.mu.Lock()
	s.upgraded = true
	s.mu.Unlock()
	s.restartAll()
	w.Sleep(span / 2)
	w.Heal()
	s.restartAll()
	w.Sleep(span / 4)
	work.Stop()
	w.Ensure(w.Eventually(20*time.Second, work.Ended), sim.CheckNoRequestWaits,
		"%v still wait", work.Running())
}
