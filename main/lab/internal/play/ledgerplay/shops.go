package ledgerplay

import (
	"slices"

	"6.824/labrpc/labtest/sim"
	"6.824/main/lab/internal/play"
	"6.824/pow/consensus"
	"6.824/pow/headers"
	"6.824/pow/ledger"
)

// shopNodes are the nodes that the shops believe.
var shopNodes = map[string]string{"alice": nodeName(0), "bob": nodeName(nodes - 1)}

// enough is the number of confirmations at which a shop hands over its goods.
const enough = 2

// shops are two merchants whom the user pays.
type shops struct {
	net      *network
	coins    []*ledger.Tx // the coinbases that have paid the user
	payments []*payment
	mined    map[consensus.Hash][]*headers.Entry // by transaction: the blocks that have it
	robbed   bool                                // see cheated
}

// payment gives a whole coin to a shop.
type payment struct {
	coin      int // from 1
	shop      string
	id        consensus.Hash
	refused   string // the rule by which the shop's node has refused it
	delivered bool   // the shop has handed over the goods
}

func newShops(n *network) *shops {
	return &shops{net: n, mined: map[consensus.Hash][]*headers.Entry{}}
}

// saw notes a new block.
func (s *shops) saw(e *headers.Entry, b *ledger.Block) {
	if len(s.coins) < coins {
		s.coins = append(s.coins, b.Txs[0])
	}
	for _, t := range b.Txs[1:] {
		s.mined[t.ID()] = append(s.mined[t.ID()], e)
	}
}

// pay signs a payment, and hands it to the shop's node.
func (s *shops) pay(a *sim.Actor, coin int, shop string) {
	n := s.net
	source := s.coins[coin-1]
	t := n.spend(source, shop, source.Outputs[0].Value)
	p := s.find(func(p *payment) bool { return p.id == t.ID() })
	if p == nil {
		p = &payment{coin: coin, shop: shop, id: t.ID()}
		s.payments = append(s.payments, p)
	}
	node := n.running[shopNodes[shop]]
	a.Ask(func() {
		err := node.Submit(t)
		if class, _ := consensus.ClassOf(err); class == consensus.Known {
			err = nil
		}
		p.refused = ruleOf(err)
	})
}

func (s *shops) find(fits func(*payment) bool) *payment {
	if i := slices.IndexFunc(s.payments, fits); i >= 0 {
		return s.payments[i]
	}
	return nil
}

// confirmations returns the depth of a payment in a node's chain, 0 if it is not in it.
func (s *shops) confirmations(p *payment, node string) int {
	tip := s.net.tip(node)
	for _, e := range s.mined[p.id] {
		if tip.Ancestor(e.Height) == e {
			return tip.Height - e.Height + 1
		}
	}
	return 0
}

// replaced reports whether the chain of a payment's shop gives the coin to the other shop.
func (s *shops) replaced(p *payment) bool {
	rival := s.find(func(q *payment) bool { return q.coin == p.coin && q != p })
	return rival != nil && s.confirmations(rival, shopNodes[p.shop]) > 0
}

// watch lets the shops look at their nodes' chains.
func (s *shops) watch() {
	for _, p := range s.payments {
		p.delivered = p.delivered || s.confirmations(p, shopNodes[p.shop]) >= enough
		s.robbed = s.robbed || (p.delivered && s.replaced(p))
	}
}

// cheated reports whether a shop has ever handed over goods for a coin that then went elsewhere.
func (s *shops) cheated() bool { return s.robbed }

func (s *shops) panel() play.Panel {
	panel := play.Table("play.ledger.payments", "coin", "shop", "state", "goods")
	for _, p := range s.payments {
		state := play.Cell{Text: play.Say("play.ledger.payments.waiting")}
		switch k := s.confirmations(p, shopNodes[p.shop]); {
		case k > 0:
			state = play.Cell{Text: play.Say("play.ledger.payments.confirmed", "n", k),
				Tone: "good"}
		case p.refused != "":
			state = play.Cell{Text: play.Say("play.ledger.payments.refused", "rule", p.refused),
				Tone: "bad"}
		case s.replaced(p):
			state = play.Cell{Text: play.Say("play.ledger.payments.replaced"), Tone: "bad"}
		}
		goods := play.Say("play.ledger.payments.kept")
		if p.delivered {
			goods = play.Say("play.ledger.payments.delivered")
		}
		panel.Rows = append(panel.Rows, append(play.Literals(p.coin),
			play.Cell{Text: play.Say("play.ledger.op.pay.shop." + p.shop)}, state,
			play.Cell{Text: goods}))
	}
	return panel
}
