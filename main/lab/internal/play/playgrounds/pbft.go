//go:build !part || part_agreement

package playgrounds

import (
	"6.824/labrpc/labtest/sim"
	"6.824/main/agreement/auth"
	"6.824/main/agreement/pbft"
	"6.824/main/agreement/pbft/pbfttest"
	"6.824/main/agreement/service"
	"6.824/main/agreement/step"
	"6.824/main/lab/internal/play"
)

func init() { All["pbft"] = startPBFT }

// numPBFTReplicas is 3f+1 for f = 1, so the protocol tolerates one Byzantine replica.
const numPBFTReplicas = 4

// startPBFT starts a PBFT cluster. The user may control one replica more than PBFT tolerates.
func startPBFT(world *play.Playground) play.Lab {
	const maxTraitors = 2
	replicas := replicaNames("pbft", numPBFTReplicas)
	adv := newAdversary(world, "pbft", replicas, maxTraitors, forgePBFT)
	suite := pbfttest.Suite(withAdversary(pbfttest.Reference, adv))

	roles := pbftRoles{
		replicas:       replicas,
		views:          map[string]uint64{},
		isChangingView: map[string]bool{},
	}
	world.OnEvent(roles.update)

	player := world.StartScenario(suite, "TestAgreement", numPBFTReplicas)
	lab := startAgreementLab(adv, player, roles.describeNode)
	lab.DescribeEvent = suite.Tell()
	return lab
}

// forgePBFT returns the message that a Byzantine replica sends instead of original, and a
// description of the change, which is "" if the strategy does not affect the message. The forgery
// is authenticated with the sender's own keys.
func forgePBFT(from, to step.ID, strategy string, original any) (forgery any, change string) {
	switch strategy {
	case "forged":
		forgery, change = forgePrePrepare(original)
	case "null":
		forgery, change = substituteNullRequest(original)
	}
	if change != "" {
		pbfttest.Forge(numPBFTReplicas, from, to, forgery)
	}
	return forgery, change
}

// forgePrePrepare makes a primary propose a write with a value that the client did not sign.
func forgePrePrepare(original any) (any, string) {
	prePrepare, ok := original.(*pbft.PrePrepare)
	if !ok {
		return nil, ""
	}
	forgery := *prePrepare
	change := forgeWrite(&forgery.Request)
	forgery.Digest = auth.DigestOf(&forgery.Request)
	return &forgery, change
}

// substituteNullRequest makes a replica propose or vote for the null request, which needs no
// signature from a client.
func substituteNullRequest(original any) (any, string) {
	const change = "the request is the null request"
	withNullDigest := func(order pbft.Order) pbft.Order {
		order.Digest = auth.DigestOf(&service.Request{})
		return order
	}
	switch original := original.(type) {
	case *pbft.PrePrepare:
		return &pbft.PrePrepare{Order: withNullDigest(original.Order)}, change
	case *pbft.Prepare:
		return &pbft.Prepare{Order: withNullDigest(original.Order)}, change
	case *pbft.Commit:
		return &pbft.Commit{Order: withNullDigest(original.Order)}, change
	default:
		return nil, ""
	}
}

// pbftRoles tracks what the page shows about each replica. The maps are keyed by replica name.
type pbftRoles struct {
	replicas       []string
	views          map[string]uint64
	isChangingView map[string]bool
}

// update applies a state change reported by a replica.
func (r pbftRoles) update(event sim.Event) {
	switch report := event.State.(type) {
	case pbft.Suspected: // the replica started a view change
		r.views[event.Node] = report.View
		r.isChangingView[event.Node] = true
	case pbft.Entered: // the replica completed a view change
		r.views[event.Node] = report.NewView.View
		r.isChangingView[event.Node] = false
	}
}

// describeNode labels a replica with its role and its view.
func (r pbftRoles) describeNode(node *play.Node) {
	view := r.views[node.ID]
	primary := r.replicas[view%numPBFTReplicas]
	switch {
	case r.isChangingView[node.ID]:
		node.RoleKey = "play.pbft.suspects"
		node.Tone = play.ToneBusy
	case node.ID == primary:
		node.RoleKey = "play.pbft.primary"
		node.Tone = play.ToneLeader
	default:
		node.RoleKey = "play.pbft.backup"
	}
	node.Captions = []*play.Text{play.NewText("play.pbft.view", "view", view)}
}
