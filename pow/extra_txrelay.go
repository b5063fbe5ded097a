package pow

import (
	"slices"
	"time"

	"6.824/pow/consensus"
	"6.824/pow/internal/tasks"
	"6.824/pow/internal/txcache"
	"6.824/pow/ledger"
)

// This file stands between the peers and txrelay.go. It collects announcements into few messages,
// requests each transaction from one peer at a time, and remembers those that the mempool has
// rejected. announceTxs and requestTxs are called when the peer's timer fires (onPeerTimer).

// txRelay holds the transactions that a node knows of, and that are not in its mempool.
type txRelay struct {
	inventory  inventory
	orphans    *txcache.Orphanage[*peer]
	invalidTxs *txcache.Rejects // can't be added on this branch; kept until a reorganization
	refusedTxs *txcache.Rejects // against the mempool's policy; kept until the tip moves
}

func newTxRelay(l Limits) txRelay {
	const rejects = 2000 // ids in each of the two sets
	return txRelay{
		inventory: inventory{}, orphans: txcache.NewOrphanage[*peer](l.Orphans, l.OrphanBytes),
		invalidTxs: txcache.NewRejects(rejects), refusedTxs: txcache.NewRejects(rejects),
	}
}

// txQueues holds the ids that wait to be announced to a peer, or to be requested from it.
type txQueues struct {
	txsToAnnounce      []consensus.Hash
	nextTxAnnouncement time.Duration // no transactions are announced before this time
	reannounceFrom     int           // the position in the mempool where reannounceTxs continues
	txsToRequest       []consensus.Hash
	inventoryEntries   int // the number of entries of the inventory in which the peer occurs
}

// relayTx queues the id of a new transaction of the mempool for all peers but its sender, unless a
// queue is full. It then retries the orphans that spend from the transaction.
func (n *Node) relayTx(id consensus.Hash, from *peer) {
	for _, p := range n.peers {
		if p != from && len(p.txsToAnnounce) < n.cfg.Limits.Wanted {
			p.txsToAnnounce = append(p.txsToAnnounce, id)
			p.timer.FireBy(p.nextTxAnnouncement)
		}
	}
	n.retryOrphans(id)
}

// txAnnouncementInterval is the least time between two announcements of transactions to one peer.
// The peer limits the rate of all announcements, and those of blocks must still get through.
const txAnnouncementInterval = 100 * time.Millisecond

// announceTxs sends p one message of queued ids, unless the previous message is too recent.
// It leaves out transactions that have left the mempool while they waited.
func (n *Node) announceTxs(p *peer) {
	leftPool := func(id consensus.Hash) bool { return n.pool.Get(id) == nil }
	for len(p.txsToAnnounce) > 0 && n.now >= p.nextTxAnnouncement {
		k := min(len(p.txsToAnnounce), n.cfg.Limits.Txs)
		ids := slices.DeleteFunc(p.txsToAnnounce[:k], leftPool)
		p.txsToAnnounce = p.txsToAnnounce[k:]
		if len(ids) == 0 {
			continue
		}
		n.sendAnnounce(p, &AnnounceArgs{Txs: ids})
		p.nextTxAnnouncement = n.now + txAnnouncementInterval
		if n.pool.Backlogged() {
			n.paceAnnouncements(p)
		}
	}
}

// paceAnnouncements leaves most of a slow link to the blocks. An announcement has no reply, so an
// empty request follows it. The next one waits for that reply and four more round trips, or for a
// minute if that is less.
func (n *Node) paceAnnouncements(p *peer) {
	sent, latest := n.now, n.now+time.Minute
	if n.banned(p) || p.openCalls.Load() >= maxOpenCalls {
		return
	}
	p.nextTxAnnouncement = latest
	p.openCalls.Add(1)
	args := &GetTxsArgs{From: n.cfg.Name, Pass: p.passes.Held()}
	p.End.Go("Node.GetTxs", args, new(TxsReply), func(err error) {
		p.openCalls.Add(-1)
		n.post(func() {
			if n.now < latest {
				wait := max(txAnnouncementInterval, 4*(n.now-sent))
				if err != nil { // the time of a lost call says nothing about the link
					wait = txAnnouncementInterval
				}
				p.nextTxAnnouncement = min(latest, n.now+wait)
				p.timer.FireBy(p.nextTxAnnouncement)
			}
		})
	})
}

// reannounceTxs fills p's queue with ids from the mempool, because announcements can be lost and p
// may have restarted. Each call continues in the mempool where the previous call for p stopped.
// (Bitcoin Core's announcements travel over TCP. It repeats only the transactions of its own
// users, until a peer has fetched them.)
func (n *Node) reannounceTxs(p *peer) {
	ids, next := n.pool.IDsFrom(p.reannounceFrom, n.cfg.Limits.Wanted-len(p.txsToAnnounce))
	p.txsToAnnounce, p.reannounceFrom = append(p.txsToAnnounce, ids...), next
	p.timer.FireBy(p.nextTxAnnouncement)
}

// inventory holds the transactions that peers have announced and that this node lacks. The node
// requests each transaction from one peer at a time, in the order of their announcements.
type inventory map[consensus.Hash]*announcers

// announcers are the peers that have announced one transaction.
type announcers struct {
	current   *peer   // has been asked for the transaction, or is about to be
	fallbacks []*peer // are asked in turn if current does not send the transaction
}

// maxFallbacks bounds announcers.fallbacks.
const maxFallbacks = 8

// addToInventory records that p has announced transactions. It ignores the remaining ids once p
// occurs in limit entries of the inventory.
func (n *Node) addToInventory(p *peer, ids []consensus.Hash, limit int) {
	for _, id := range ids {
		if p.inventoryEntries >= limit {
			return
		}
		if !n.needsTx(id) {
			continue
		}
		switch a := n.inventory[id]; {
		case a == nil:
			n.inventory[id] = &announcers{current: p}
			p.txsToRequest = append(p.txsToRequest, id)
			p.inventoryEntries++
			p.timer.FireBy(n.now)
		case a.current != p && len(a.fallbacks) < maxFallbacks && !slices.Contains(a.fallbacks, p):
			a.fallbacks = append(a.fallbacks, p)
			p.inventoryEntries++
		}
	}
}

// needsTx reports whether a transaction is new to this node: not in the mempool or a recent block,
// not rejected recently, and not an orphan.
func (n *Node) needsTx(id consensus.Hash) bool {
	return !n.hasTx(id) &&
		!n.invalidTxs.Has(id) && !n.refusedTxs.Has(id) && !n.orphans.Has(id)
}

// requestTxs asks p for the next transactions of which p is the current announcer.
func (n *Node) requestTxs(p *peer) {
	if len(p.txsToRequest) == 0 || !n.canRequest(p, txsRequest) {
		return
	}
	if n.pool.Backlogged() && p.inFlight[blocksRequest] != nil { // blocks go first
		return
	}
	var ids []consensus.Hash
	for len(p.txsToRequest) > 0 && len(ids) < n.cfg.Limits.Txs {
		id := p.txsToRequest[0]
		p.txsToRequest = p.txsToRequest[1:]
		if n.needsTx(id) {
			ids = append(ids, id)
		} else {
			n.nextAnnouncer(id)
		}
	}
	if len(ids) > 0 {
		n.sendGetTxs(p, ids)
	}
}

// sendGetTxs requests transactions from p. The reply goes to processTxs.
func (n *Node) sendGetTxs(p *peer, ids []consensus.Hash) {
	req := &request{kind: txsRequest, hashes: ids, claims: true}
	args := &GetTxsArgs{IDs: ids, From: n.cfg.Name, Pass: p.passes.Held()}
	send(n, p, req, "Node.GetTxs", args, func(r *TxsReply) { n.processTxs(p, req, ids, r.Txs) })
}

// nextAnnouncer drops the current announcer of a transaction, which has sent the transaction or is
// not going to. If the node still needs the transaction, the next announcer that is not banned
// will be asked for it. Otherwise the transaction leaves the inventory.
func (n *Node) nextAnnouncer(id consensus.Hash) {
	a := n.inventory[id]
	if a == nil {
		return
	}
	a.current.inventoryEntries--
	for len(a.fallbacks) > 0 && n.needsTx(id) {
		a.current, a.fallbacks = a.fallbacks[0], a.fallbacks[1:]
		if !n.banned(a.current) {
			a.current.txsToRequest = append(a.current.txsToRequest, id)
			a.current.timer.FireBy(n.now)
			return
		}
		a.current.inventoryEntries--
	}
	for _, p := range a.fallbacks {
		p.inventoryEntries--
	}
	delete(n.inventory, id)
}

// processTxs handles p's reply to a request for transactions: it decodes txs[0], passes it to
// validateTx, and continues with the remaining transactions. Their ids must occur in expected, in
// the same order.
func (n *Node) processTxs(p *peer, req *request, expected []consensus.Hash, txs [][]byte) {
	if len(txs) == 0 {
		n.endRequest(p, req)
		return
	}
	raw, maxSize := txs[0], n.cfg.Params.MaxBlockBytes
	var t *ledger.Tx
	var id consensus.Hash
	var err error
	decode := func() {
		if len(raw) > maxSize {
			err = consensus.Broken(ledger.ErrBlockSize, "a transaction of %d bytes", len(raw))
		} else if t, err = ledger.DecodeTx(raw); err == nil {
			id = t.ID()
		}
	}
	n.tasks.Run(tasks.Txs, tasks.CostOfBytes(min(len(raw), maxSize)), decode, func() {
		i := slices.Index(expected, id)
		if err == nil && i < 0 {
			err = consensus.Broken(ledger.ErrDecode, "transaction %v was not asked for", id)
		}
		if err != nil {
			n.ban(p, err)
			n.endRequest(p, req)
			return
		}
		n.validateTx(t, id, p, func(err error) {
			if neverValid(err) { // p has been banned, so ignore the rest of its reply
				n.endRequest(p, req)
				return
			}
			n.processTxs(p, req, expected[i+1:], txs[1:])
		})
	})
}

// validateTx checks a transaction from a peer, the costly signatures last, and passes it to
// broadcastTx. Afterwards it calls then with the reason why the mempool has rejected the
// transaction, or with nil.
func (n *Node) validateTx(t *ledger.Tx, id consensus.Hash, from *peer, then func(error)) {
	finish := func(err error) {
		if err != nil {
			n.onRejectedTx(t, id, from, err)
		}
		then(err)
	}
	signatures, err := n.pool.Signatures(t)
	if err != nil {
		finish(err)
		return
	}
	n.tasks.Run(tasks.Txs, signatures.Len(), signatures.Verify, func() {
		finish(n.broadcastTx(t, id, from))
	})
}

// onRejectedTx remembers a transaction that the mempool has rejected with err, so that the node
// does not download it again. The sender is banned only if the transaction is invalid on every
// chain: an honest peer may have another tip, on which the transaction is valid.
func (n *Node) onRejectedTx(t *ledger.Tx, id consensus.Hash, from *peer, err error) {
	switch class, _ := consensus.ClassOf(err); {
	case neverValid(err):
		n.invalidTxs.Add(id)
		n.ban(from, err)
	case n.pool.Get(id) != nil: // another peer has sent it meanwhile
	case class == consensus.Orphan:
		if parent, ok := n.pool.Missing(t); ok {
			n.orphans.Add(&orphan{Tx: t, ID: id, Size: t.Size(), Parent: parent, From: from})
		}
	case class == consensus.Policy:
		n.refusedTxs.Add(id)
	case class == consensus.Early: // it may become valid, so a later announcement is welcome
	default:
		n.invalidTxs.Add(id)
	}
}

// orphan is a transaction that has arrived before its parent, a transaction that it spends from.
type orphan = txcache.Orphan[*peer]

// retryOrphans validates the orphans again that were waiting for a parent, which has arrived.
func (n *Node) retryOrphans(parent consensus.Hash) {
	for _, o := range n.orphans.TakeChildren(parent) {
		// There is nothing to decode. The task only keeps many orphans from being validated in one
		// event, which would hold up the loop.
		n.tasks.Run(tasks.Txs, tasks.CostOfBytes(o.Size), func() {}, func() {
			n.validateTx(o.Tx, o.ID, o.From, func(error) {})
		})
	}
}

// reconsiderTxs gives rejected transactions and orphans another chance after the tip has moved.
func (n *Node) reconsiderTxs(change ledger.Change) {
	// The new blocks may have made room in the mempool.
	n.refusedTxs.Clear()
	// Coins that were spent on the old branch may be unspent on the new branch.
	if len(change.Disconnected) > 0 {
		n.invalidTxs.Clear()
	}
	for _, b := range change.Connected {
		if n.orphans.Len() == 0 {
			break
		}
		for _, id := range n.chain.TxIDs(b) {
			n.orphans.Remove(id)
			n.retryOrphans(id)
		}
	}
}
