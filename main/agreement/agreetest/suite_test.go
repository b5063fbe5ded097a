package agreetest

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/loop"
	"6.824/main/agreement/service"
	"6.824/main/agreement/step"
)

// solo is the simplest protocol: replica 0 decides everything alone, and writes it down.
type solo struct {
	Peer
	registers *service.Registers
	forgetful bool // a bug: it writes nothing
}

func (s *solo) Membership() step.Membership {
	return step.Membership{Replicas: s.Replicas, Protocol: "solo"}
}

func (s *solo) Deadline() time.Duration { return loop.Never }

func (s *solo) Step(_ time.Duration, e step.Event, out *step.Output[service.Request]) {
	q, ok := e.Message.(*service.Request)
	if !ok || s.ID != 0 {
		return
	}
	if _, done := s.registers.Answered(q.Client, q.N); !done && !s.forgetful {
		out.Write(*q)
	}
	if value, ok := s.registers.Apply(*q); ok {
		out.Send(q.Client, &service.Reply{From: s.ID, N: q.N, Value: value})
	}
}

// Replica is a solo on the network.
type Replica struct{ *step.Node[service.Request] }

func (r Replica) Request(q *service.Request) { r.Receive(q.Client, q) }

func (r Replica) Envelope(e *step.Envelope) { r.Open(e, r) }

func soloSuite(forgetful bool) *labtest.Suite {
	start := func(p Peer) (stop func(), err error) {
		node, err := step.Start(p.Config, func(log []service.Request) step.Core[service.Request] {
			s := &solo{p, service.NewRegisters(), forgetful}
			for _, q := range log {
				s.registers.Apply(q)
			}
			return s
		})
		return p.Serve(Replica{node}, err)
	}
	trusts := func(int) int { return 1 } // which is wrong
	p := Protocol{Name: "solo", Sizes: []int{3, 1}, Scenarios: Liars(trusts, nil)}
	return p.Suite(Implementation{Start: start}, labtest.Strict(), labtest.Can(Named))
}

func TestAgreement(t *testing.T)    { soloSuite(false).Test(t) }
func TestLostMessages(t *testing.T) { soloSuite(false).Test(t) }
func TestPartitions(t *testing.T)   { soloSuite(false).Test(t) }
func TestCrashes(t *testing.T)      { soloSuite(false).Test(t) }
func TestPauses(t *testing.T)       { soloSuite(false).Test(t) }
func TestSwarm(t *testing.T)        { soloSuite(false).Test(t) }

func TestClientRestarts(t *testing.T) { soloSuite(false).Test(t) }
func TestOperatorSwarm(t *testing.T)  { soloSuite(false).Test(t) }

func TestStalls(t *testing.T) { soloSuite(false).Test(t) }

// breaks reports whether one of 5 seeds of a scenario violates a check.
func breaks(t *testing.T, s *labtest.Suite, scenario string) bool {
	i := slices.IndexFunc(s.Scenarios,
		func(sc labtest.Scenario) bool { return sc.Name == scenario })
	for seed := range int64(5) {
		if sim.Run(t, sim.Config{Seed: seed + 1, Limit: time.Minute, Patience: time.Minute},
			s.Scenarios[i].Run).Violation != nil {
			return true
		}
	}
	return false
}

// A replica that forgets is found, and so is one that lies.
func TestMistakes(t *testing.T) {
	require.True(t, breaks(t, soloSuite(true), "TestCrashes"))
	require.False(t, breaks(t, soloSuite(false), "TestCrashes"))
	require.True(t, breaks(t, soloSuite(false), "TestCampaigns"))
}
