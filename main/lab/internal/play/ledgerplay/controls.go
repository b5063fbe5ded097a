package ledgerplay

import (
	"strconv"

	"6.824/labrpc/labtest/sim"
	"6.824/main/lab/internal/play"
)

// refuse says why an action is impossible now, or returns nil.
func (n *network) refuse(a play.Action) *play.Text {
	w := n.bench
	height := a.Int("height")
	absent := func(name string) *play.Text {
		if n.works(name) {
			return nil
		}
		return play.Say("play.ledger.absent", "node", name)
	}
	switch {
	case height > len(w.blocks):
		return play.Say("play.ledger.no-block", "height", height)
	case a.Int("amount") > 0 && n.amendable(w.blocks[height-1]) < 0:
		return play.Say("play.ledger.no-payment", "height", height)
	case (a.Op == "try" || a.Op == "search") && w.valid() < height-1,
		(a.Op == "add" || a.Op == "mine") && w.valid() < len(w.blocks):
		return play.Say("play.ledger.repair", "height", w.valid()+1)
	case (a.Op == "add" || a.Op == "mine") && len(w.blocks)+max(a.Int("blocks"), 1) > longest:
		return play.Say("play.ledger.too-long", "most", longest)
	case a.Op == "publish" && !n.mines() && w.ledger.Tip().Work.Cmp(n.best().Work) >= 0:
		// A node remembers only the heaviest chain that a peer has shown.
		return play.Say("play.ledger.most-work.too-much")
	case a.Op == "publish":
		return absent(you)
	case a.Op == "pay":
		return absent(shopNodes[a.Text("shop")])
	}
	return nil
}

func (n *network) do(actor *sim.Actor, a play.Action) {
	if n.refuse(a) != nil { // because of another action at this instant
		return
	}
	w := n.bench
	height := a.Int("height")
	w.last, w.guesses = 0, nil
	switch a.Op {
	case "copy":
		w.copy(n.best())
	case "edit":
		w.edit(height, a.Text("note"))
	case "amend":
		w.amend(height, a.Int("amount"))
	case "try":
		w.try(height, uint32(a.Int("nonce")))
	case "search":
		w.solve(height)
	case "truncate":
		w.cut(height)
	case "add":
		w.extend(1, false)
	case "mine":
		w.extend(a.Int("blocks"), true)
	case "publish":
		clear(n.bans)
		n.peer.publish(w.blocks)
	case "pay":
		n.shops.pay(actor, a.Int("coin"), a.Text("shop"))
	case "identities":
		n.rig.identities, _ = strconv.Atoi(a.Text("count")) // one of the choices
	}
}

func (n *network) query(a play.Action) []play.Panel {
	if a.Op == "preview" {
		return []play.Panel{n.bench.preview(a.Int("height"), a.Text("note"), a.Int("amount"))}
	}
	return chart(a)
}

func (n *network) describe(node *play.Node) {
	node.Role = "play.ledger.miner"
	if node.ID == you {
		node.Lines = []*play.Text{play.Say("play.ledger.identities", "n", n.rig.identities)}
		return
	}
	tip := n.tip(node.ID)
	node.Lines = []*play.Text{play.Say("play.ledger.tip", "height", tip.Height),
		play.Say("play.ledger.work", "work", tip.Work[0])}
	for shop, at := range shopNodes {
		if at == node.ID && n.mines() { // without miners, nobody can pay
			node.Role = "play.ledger.op.pay.shop." + shop
		}
	}
}

func (n *network) panels() []play.Panel {
	if !n.mines() {
		return nil
	}
	return []play.Panel{n.shops.panel(), n.rig.panel()}
}
