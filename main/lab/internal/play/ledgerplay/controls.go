package ledgerplay

import (
	"strconv"

	"6.824/labrpc/labtest/sim"
	"6.824/main/lab/internal/play"
	"6.824/pow/consensus"
)

// This file implements the controls that catalog.Ledger declares. Most of them operate on the
// workbench, which is the user's private copy of the chain.

// maxHeight is the height up to which the user may extend the private chain.
const maxHeight = 500

// validate returns the reason why an action is impossible right now, or nil.
func (n *network) validate(action play.Action) *play.Text {
	blocks := n.workbench.blocks
	height := action.Int("height")
	if height > len(blocks) {
		return play.NewText("play.ledger.no-block", "height", height)
	}
	// Only actions that edit a payment have an amount, and they always have a height of at least
	// 1.
	if action.Int("amount") > 0 && n.findEditablePayment(blocks[height-1]) < 0 {
		return play.NewText("play.ledger.no-payment", "height", height)
	}

	switch action.Op {
	case "try", "search":
		return n.requireValidUpTo(height - 1)
	case "add":
		return n.validateExtension(1)
	case "mine":
		return n.validateExtension(max(action.Int("blocks"), 1))
	case "publish":
		return n.validatePublish()
	case "pay":
		return n.requireRunning(shopNodes[action.Text("shop")])
	default:
		return nil
	}
}

// validateExtension checks that numBlocks blocks may be added to the private chain.
func (n *network) validateExtension(numBlocks int) *play.Text {
	height := len(n.workbench.blocks)
	if err := n.requireValidUpTo(height); err != nil {
		return err
	}
	if height+numBlocks > maxHeight {
		return play.NewText("play.ledger.too-long", "most", maxHeight)
	}
	return nil
}

// validatePublish checks that the private chain may be offered to the nodes.
func (n *network) validatePublish() *play.Text {
	// Mining is disabled only in the challenge "most-work", where the user must make buggy nodes
	// adopt a chain with less work. A node remembers only the heaviest chain offered by each peer,
	// so publishing a heavier chain would make later attempts fail.
	hasLessWork := n.workbench.ledger.Tip().Work.Cmp(n.bestTip().Work) < 0
	if !n.isMiningEnabled() && !hasLessWork {
		return play.NewText("play.ledger.most-work.too-much")
	}
	return n.requireRunning(userNode)
}

// requireValidUpTo returns an error if the private chain has an invalid block at or below height.
func (n *network) requireValidUpTo(height int) *play.Text {
	if validHeight := n.workbench.validHeight(); validHeight < height {
		return play.NewText("play.ledger.repair", "height", validHeight+1)
	}
	return nil
}

// requireRunning returns an error if the machine is down or paused.
func (n *network) requireRunning(machine string) *play.Text {
	if !n.IsRunning(machine) {
		return play.NewText("play.ledger.absent", "node", machine)
	}
	return nil
}

// perform executes an action that changes the playground's state.
func (n *network) perform(actor *sim.Actor, action play.Action) {
	// Another action at the same instant may have made this one impossible since it was validated.
	if n.validate(action) != nil {
		return
	}

	bench := n.workbench
	bench.resetActionStats()
	height := action.Int("height")
	switch action.Op {
	case "copy":
		bench.copyChain(n.bestTip())
	case "edit":
		bench.setNote(height, action.Text("note"))
	case "amend":
		bench.setPaymentAmount(height, action.Int("amount"))
	case "try":
		bench.tryNonce(height, uint32(action.Int("nonce")))
	case "search":
		bench.remine(height)
	case "truncate":
		bench.truncate(height)
	case "add":
		bench.addUnminedBlock()
	case "mine":
		bench.mineBlocks(action.Int("blocks"))
	case "publish":
		clear(n.banReasons)
		n.peer.publish(bench.blocks)
	case "pay":
		n.shops.pay(actor, action.Int("coin"), action.Text("shop"))
	case "identities":
		n.miner.numIdentities, _ = strconv.Atoi(action.Text("count")) // all options are numbers
	}
}

// query answers the read-only controls. The charts use the rules of Bitcoin's main network.
func (n *network) query(action play.Action) []play.Panel {
	var panel play.Panel
	switch action.Op {
	case "preview":
		panel = n.workbench.preview(action.Int("height"), action.Text("note"),
			action.Int("amount"))
	case "halving":
		panel = halvingChart(consensus.MainNet())
	case "retargeting":
		panel = retargetingChart(consensus.MainNet(), float64(action.Int("percent"))/100)
	}
	return []play.Panel{panel}
}
