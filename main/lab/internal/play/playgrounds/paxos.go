//go:build !part || part_agreement

package playgrounds

import (
	"6.824/labrpc/labtest/sim"
	"6.824/main/agreement/agreetest"
	"6.824/main/agreement/paxos"
	"6.824/main/agreement/paxos/paxostest"
	"6.824/main/agreement/service"
	"6.824/main/agreement/step"
	"6.824/main/lab/internal/play"
)

func init() { All["paxos"] = startPaxos }

// startPaxos starts three Paxos servers. The user may make one of them Byzantine, which is enough
// to break the protocol.
func startPaxos(world *play.Playground) play.Lab {
	const numServers, maxTraitors = 3, 1
	adv := newAdversary(world, "paxos", replicaNames("paxos", numServers), maxTraitors, forgePaxos)
	scenario := byzantinePaxosScenario()
	protocol := agreetest.Protocol{Name: "paxos", Scenarios: []agreetest.Scenario{scenario}}
	suite := protocol.Suite(withAdversary(paxostest.Reference, adv))

	roles := paxosRoles{ballots: map[string]paxos.Ballot{}, isLeader: map[string]bool{}}
	world.OnEvent(roles.update)

	player := world.StartScenario(suite, scenario.Name, numServers)
	lab := startAgreementLab(adv, player, roles.describeNode)
	lab.DescribeEvent = paxostest.Suite(paxostest.Reference).Tell()
	return lab
}

// byzantinePaxosScenario returns the scenario that supplies the playground's checks. The usual
// invariants of Paxos count the votes of all servers, so they are meaningless if one server lies.
// This scenario checks only that the correct servers agree, and that the clients' operations are
// linearizable.
func byzantinePaxosScenario() agreetest.Scenario {
	toleratedLiars := func(numServers int) int { return 0 }
	parseDecision := func(report any) (slot int, value string, ok bool) {
		learned, ok := report.(paxos.Learned)
		return learned.Slot, learned.Value.Op.String(), ok
	}

	// For a protocol that tolerates no Byzantine server, Liars returns exactly one scenario.
	scenario := agreetest.Liars(toleratedLiars, parseDecision)[0]
	// That scenario is marked as expected to fail, which would disable the linearizability check.
	scenario.Breaks = false
	return scenario
}

// forgePaxos is the [forgeFunc] for Paxos. It changes the value of any write that the Byzantine
// server proposes or forwards to the leader.
func forgePaxos(_, _ step.ID, _ string, original any) (any, string) {
	switch original := original.(type) {
	case *paxos.Accept:
		forgery := *original
		change := forgeWrite(&forgery.Value)
		return &forgery, change
	case *service.Request:
		forgery := *original
		change := forgeWrite(&forgery)
		return &forgery, change
	default:
		return nil, ""
	}
}

// paxosRoles tracks what the page shows about each server. Both maps are keyed by server name.
type paxosRoles struct {
	ballots  map[string]paxos.Ballot // the highest promised ballot
	isLeader map[string]bool
}

// update applies a state change reported by a server.
func (r paxosRoles) update(event sim.Event) {
	switch report := event.State.(type) {
	case paxos.Started:
		r.ballots[event.Node] = report.Promised
		r.isLeader[event.Node] = false
	case paxos.Promised:
		r.ballots[event.Node] = report.Ballot
		r.isLeader[event.Node] = false
	case paxos.Leads:
		r.isLeader[event.Node] = true
	}
}

// describeNode labels a server with its role and its ballot.
func (r paxosRoles) describeNode(node *play.Node) {
	node.RoleKey = "play.paxos.acceptor"
	if r.isLeader[node.ID] {
		node.RoleKey = "play.paxos.proposer"
		node.Tone = play.ToneLeader
	}
	node.Captions = []*play.Text{play.NewText("play.paxos.ballot", "ballot", r.ballots[node.ID])}
}
