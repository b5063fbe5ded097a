package powtest

import (
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
	"6.824/pow"
	"6.824/pow/consensus"
	"6.824/pow/ledger"
)

// storyteller puts into words what nodes mine, where their tips move, and whom they ban.
func storyteller() func(sim.Event) contract.Message {
	return func(e sim.Event) contract.Message {
		if p, ok := e.State.(payment); ok {
			return contract.Say("%s payment %s", contract.Term(p.What), short(p.ID))
		}
		if e.Kind == trace.Shown && e.Text == remarkText && e.Words != nil {
			return *e.Words
		}
		m, ok := e.State.(move)
		if !ok {
			return contract.Message{}
		}
		switch pow.EventKind(m.Kind) {
		case pow.Mined:
			return contract.Say("mines block %s at height %d", short(m.Tip), m.Height)
		case pow.Banned:
			return contract.Say("bans %s: %s", m.Peer, m.Err)
		case pow.Started:
			return contract.Say("starts with tip %s at height %d", short(m.Tip), m.Height)
		case pow.Moved:
			return describeMove(m)
		}
		return contract.Message{}
	}
}

// describeMove describes a move of a node's tip.
func describeMove(m move) contract.Message {
	switch len(m.Disconnected) {
	case 0:
		return contract.Say("moves to tip %s at height %d", short(m.Tip), m.Height)
	case 1:
		return contract.Say("switches to tip %s at height %d, abandoning 1 block", short(m.Tip),
			m.Height)
	}
	return contract.Say("switches to tip %s at height %d, abandoning %d blocks", short(m.Tip),
		m.Height, len(m.Disconnected))
}

// payment is what happens to a payment at a node. It is only shown, since no check needs it.
type payment struct {
	What string // "accepts", "refuses", "confirms" or "takes back"
	ID   consensus.Hash
}

// remarkText is the Text of the events of [network.remark].
const remarkText = "remark"

// remark shows what the scenario does to a node or as a puppet, such as sending a lie. Unlike an
// annotation, a remark is among the first lines to be dropped from a long story.
func (n *network) remark(node string, what contract.Message) {
	if n.Traced() {
		n.Record(sim.Event{Kind: trace.Shown, Node: node, Text: remarkText, State: what.String(),
			Words: &what})
	}
}

// logSubmitted shows what a node has said to a payment.
func (n *network) logSubmitted(i int, p Payment, err error) {
	if t, ok := p.(*ledger.Tx); ok {
		what := map[bool]string{true: "accepts", false: "refuses"}[err == nil]
		n.nodes[i].Process().Show("payment", payment{what, t.ID()})
	}
}

// logTipChange shows which payments a move of the tip takes back, and which it confirms.
func logTipChange(p *sim.Process, c ledger.Change) {
	if !p.Traced() {
		return
	}
	show := func(what string, blocks []*ledger.Block) {
		for _, b := range blocks {
			for _, t := range b.Txs {
				if !t.IsCoinbase() {
					p.Show("payment", payment{what, t.ID()})
				}
			}
		}
	}
	show("takes back", c.Disconnected)
	show("confirms", c.Connected)
}

// short returns the last digits of a hash. The first ones are zeros.
func short(h consensus.Hash) string {
	text := h.String()
	return "…" + text[len(text)-8:]
}
