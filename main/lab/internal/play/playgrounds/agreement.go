//go:build !part || part_agreement

package playgrounds

import (
	"fmt"

	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
	"6.824/main/agreement/agreetest"
	"6.824/main/agreement/service"
	"6.824/main/lab/internal/play"
)

// An agreementLab is the part of the playground that Paxos and PBFT share: a replicated key/value
// service with two clients, in which the user can make replicas Byzantine.
type agreementLab struct {
	adversary       *adversary
	clients         *clientPool
	describeReplica func(*play.Node) // sets the protocol-specific role of a running replica
}

// startAgreementLab sends an initial write and read through player, which executes client requests
// under the suite's checks. It returns the playground's callbacks. The caller must add
// DescribeEvent.
func startAgreementLab(adversary *adversary, player play.Player,
	describeReplica func(*play.Node)) play.Lab {
	clients := newClientPool(adversary.world, player, plainValue)
	adversary.world.Go("opening", func(actor *sim.Actor) {
		clients.send(actor, clientNames[0], "write", map[string]any{"key": "x", "value": "a"})
		clients.send(actor, clientNames[1], "read", map[string]any{"key": "x"})
	})

	lab := &agreementLab{adversary: adversary, clients: clients, describeReplica: describeReplica}
	return play.Lab{
		Perform:      lab.perform,
		Validate:     lab.validate,
		DescribeNode: lab.describeNode,
		Panels: func() []play.Panel {
			return []play.Panel{clients.panel(), adversary.panel()}
		},
		DrawingData: func() any { return adversary.view() },
	}
}

// perform passes an action to the clients or to the adversary.
func (l *agreementLab) perform(actor *sim.Actor, action play.Action) {
	if action.Op != lieOp {
		l.clients.perform(actor, action)
		return
	}
	// Validate again, because another action at the same instant may have added a traitor.
	if l.adversary.validate(action) == nil {
		l.adversary.perform(actor, action)
	}
}

// validate returns the reason why an action is impossible right now, or nil.
func (l *agreementLab) validate(action play.Action) *play.Text {
	// A client has no disk, so stopping it would lose its pending request.
	stopsNode := action.Op == "crash" || action.Op == "pause"
	if stopsNode && fault.IsClient(action.Node) {
		return play.NewText("play.error.now", "op", action.Op)
	}
	if err := l.clients.validate(action); err != nil {
		return err
	}
	return l.adversary.validate(action)
}

// describeNode sets the role and the captions of a client or replica.
func (l *agreementLab) describeNode(node *play.Node) {
	l.clients.describeNode(node)
	if !node.IsClient && node.State != play.NodeDown {
		l.describeReplica(node)
	}
	l.adversary.describeNode(node)
}

// withAdversary returns a copy of impl whose replicas send their messages through adversary.
func withAdversary(impl agreetest.Implementation, adversary *adversary) agreetest.Implementation {
	start := impl.Start
	impl.Start = func(peer agreetest.Peer) (stop func(), err error) {
		peer.Config = adversary.interceptSends(peer.Config)
		return start(peer)
	}
	return impl
}

// forgedValue is the value that a Byzantine replica substitutes for a client's value.
const forgedValue = "forged"

// forgeWrite replaces the value of a write request, and returns a description of the change. It
// returns "" if the request is not a write, or is already forged.
func forgeWrite(request *service.Request) string {
	if request.Noop() || request.Op.Read || request.Op.Value == forgedValue {
		return ""
	}
	change := fmt.Sprintf("the value is %q, not %q", forgedValue, request.Op.Value)
	request.Op.Value = forgedValue
	return change
}
