package ledgerplay

import (
	"strconv"

	"6.824/labrpc/labtest/sim"
	"6.824/main/lab/internal/play"
	"6.824/pow/consensus"
	"6.824/pow/headers"
	"6.824/pow/ledger"
)

// shopNodes maps each shop to the full node whose chain it trusts.
var shopNodes = map[string]string{"alice": nodeName(0), "bob": nodeName(numNodes - 1)}

// requiredConfirmations is the number of confirmations after which a shop delivers its goods.
const requiredConfirmations = 2

// shops models two merchants whom the user can pay, and can try to defraud by double spending.
type shops struct {
	net       *network
	userCoins []*ledger.Tx // the coinbases that the user can spend
	payments  []*payment

	// blocksByTx maps a transaction ID to the blocks, on any branch, that contain the transaction.
	blocksByTx map[consensus.Hash][]*headers.Entry

	// wasDefrauded is set once a shop has delivered goods for a coin that went to the other shop.
	wasDefrauded bool
}

// A payment transfers one of the user's coins to a shop.
type payment struct {
	coin            int // number of the coin, starting at 1
	shop            string
	txID            consensus.Hash
	rejectionReason string // the rule by which the shop's node rejected the payment, or ""
	goodsDelivered  bool
}

func newShops(net *network) *shops {
	return &shops{net: net, blocksByTx: map[consensus.Hash][]*headers.Entry{}}
}

// recordBlock indexes the transactions of a new public block.
func (s *shops) recordBlock(entry *headers.Entry, block *ledger.Block) {
	if len(s.userCoins) < numUserCoins { // the rewards of the first blocks belong to the user
		s.userCoins = append(s.userCoins, block.Txs[0])
	}
	for _, tx := range block.Txs[1:] {
		s.blocksByTx[tx.ID()] = append(s.blocksByTx[tx.ID()], entry)
	}
}

// pay signs a payment and submits it to the shop's node. Repeating a payment is not an error.
func (s *shops) pay(actor *sim.Actor, coin int, shop string) {
	coinbase := s.userCoins[coin-1]
	tx := s.net.spendReward(coinbase, shop, coinbase.Outputs[0].Value)
	record := s.findPayment(tx.ID())
	if record == nil {
		record = &payment{coin: coin, shop: shop, txID: tx.ID()}
		s.payments = append(s.payments, record)
	}

	node := s.net.nodes[shopNodes[shop]]
	// Ask calls the node without blocking the actor if the node is unresponsive.
	actor.Ask(func() {
		err := node.Submit(tx)
		if class, _ := consensus.ClassOf(err); class == consensus.Known {
			err = nil // the node already has this transaction
		}
		record.rejectionReason = brokenRule(err)
	})
}

// findPayment returns the user's payment with the given transaction ID, or nil.
func (s *shops) findPayment(txID consensus.Hash) *payment {
	for _, p := range s.payments {
		if p.txID == txID {
			return p
		}
	}
	return nil
}

// confirmations returns the depth of a payment in the chain that shop trusts. The result is 1 if
// the payment is in the tip, and 0 if it is not in the chain.
func (s *shops) confirmations(p *payment, shop string) int {
	tip := s.net.tipOf(shopNodes[shop])
	for _, entry := range s.blocksByTx[p.txID] {
		if isOnChain(entry, tip) {
			return tip.Height - entry.Height + 1
		}
	}
	return 0
}

// isDoubleSpent reports whether the recipient of p sees a confirmed payment of the same coin to
// the other shop.
func (s *shops) isDoubleSpent(p *payment) bool {
	for _, other := range s.payments {
		if other != p && other.coin == p.coin {
			return s.confirmations(other, p.shop) > 0
		}
	}
	return false
}

// updatePayments delivers goods and detects fraud. It is called whenever a node's tip changes.
func (s *shops) updatePayments() {
	for _, p := range s.payments {
		if s.confirmations(p, p.shop) >= requiredConfirmations {
			p.goodsDelivered = true
		}
		if p.goodsDelivered && s.isDoubleSpent(p) {
			s.wasDefrauded = true
		}
	}
}

// panel returns a table of the user's payments.
func (s *shops) panel() play.Panel {
	panel := play.NewTable("play.ledger.payments", "coin", "shop", "state", "goods")
	for _, payment := range s.payments {
		goodsKey := "play.ledger.payments.kept"
		if payment.goodsDelivered {
			goodsKey = "play.ledger.payments.delivered"
		}
		panel.Rows = append(panel.Rows, []play.Cell{
			{Literal: strconv.Itoa(payment.coin)},
			{Text: play.NewText("play.ledger.op.pay.shop." + payment.shop)},
			s.statusCell(payment),
			{Text: play.NewText(goodsKey)},
		})
	}
	return panel
}

// statusCell describes a payment from the point of view of its shop.
func (s *shops) statusCell(p *payment) play.Cell {
	confirmations := s.confirmations(p, p.shop)
	switch {
	case confirmations > 0:
		text := play.NewText("play.ledger.payments.confirmed", "n", confirmations)
		return play.Cell{Text: text, Tone: play.ToneGood}
	case p.rejectionReason != "":
		text := play.NewText("play.ledger.payments.refused", "rule", p.rejectionReason)
		return play.Cell{Text: text, Tone: play.ToneBad}
	case s.isDoubleSpent(p):
		return play.Cell{Text: play.NewText("play.ledger.payments.replaced"), Tone: play.ToneBad}
	default:
		return play.Cell{Text: play.NewText("play.ledger.payments.waiting")}
	}
}
