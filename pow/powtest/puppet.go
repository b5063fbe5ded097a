package powtest

import (
	"cmp"
	"slices"
	"sync"
	"time"

	"6.824/labrpc"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/pow"
	"6.824/pow/consensus"
	"6.824/pow/ledger"
)

// A requestKind says what a node asks a puppet for.
type requestKind string

const (
	requestHeaders requestKind = "headers"
	requestBlocks  requestKind = "blocks"
	requestTxs     requestKind = "txs"
)

// counter names the counter of the requests of this kind that puppets have received.
func (k requestKind) counter() string { return "puppet asked for " + string(k) }

var (
	honestNodeIsNeverBanned = checks.Add(sim.Check{
		Name:           "an honest node is never banned",
		Kind:           contract.Safety,
		Paper:          "Bitcoin paper, §5",
		UnderAnyFaults: true,
	})
	truthfulPeerIsNotBanned = checks.Add(sim.Check{
		Name:  "a peer that tells the truth is not banned",
		Kind:  contract.Safety,
		Paper: "Bitcoin paper, §5",
	})
)

// puppet is a peer that the scenario controls, honest or Byzantine. It speaks pow's protocol,
// serves what it was given, true or not, and counts the requests that it gets.
type puppet struct {
	net  *network
	name string
	ends []*labrpc.ClientEnd // to the honest nodes

	mu     sync.Mutex
	line   []byte                    // headers, from height 1 on
	bodies map[consensus.Hash][]byte // what it sends when it is asked for a block
	txs    map[consensus.Hash][]byte
	echoes bool                                     // the puppet passes on announcements as its own
	mute   bool                                     // the puppet never answers
	deaf   func(what requestKind, k int) bool       // selects the requests that it does not answer
	atOnce int                                      // the most blocks in an answer; 0: no limit
	drip   time.Duration                            // how long it takes to send blocks
	tricks func(*pow.GetHeadersArgs) ([]byte, bool) // overrides line if it returns true
	asked  map[requestKind]int
	silent chan struct{} // closed when it is killed
}

// newPuppet starts a puppet. Honest nodes ask it for something only if it is their peer: see
// setup.Also.
func (n *network) newPuppet(name string) *puppet {
	l := &puppet{net: n, name: name, bodies: map[consensus.Hash][]byte{},
		txs: map[consensus.Hash][]byte{}, asked: map[requestKind]int{},
		silent: make(chan struct{})}
	n.AddMachine(name, func(p *sim.Process) func() {
		for _, to := range n.names {
			l.ends = append(l.ends, p.Dial(to))
		}
		type Node struct{ *puppet } // gives the RPC service its name
		p.Serve(&Node{l})
		return func() { close(l.silent) }
	}).Start()
	return l
}

// count counts a request. It does not return if the puppet is not to answer.
func (l *puppet) count(what requestKind) {
	l.mu.Lock()
	l.asked[what]++
	mute := l.mute || (l.deaf != nil && l.deaf(what, l.asked[what]))
	l.mu.Unlock()
	l.net.Count(what.counter())
	if mute {
		l.net.remark(l.name, contract.Say("leaves a request unanswered"))
		<-l.silent
	}
}

// ignore makes the puppet leave some requests unanswered from now on: see puppet.deaf.
func (l *puppet) ignore(deaf func(what requestKind, k int) bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.deaf = deaf
}

// Asked returns the number of requests of a kind.
func (l *puppet) Asked(what requestKind) int {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.asked[what]
}

// Announce is an RPC handler.
func (l *puppet) Announce(args *pow.AnnounceArgs) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.echoes {
		for _, end := range l.ends {
			end.Send("Node.Announce",
				&pow.AnnounceArgs{From: l.name, Header: args.Header, Txs: args.Txs})
		}
	}
}

// GetHeaders is an RPC handler. It answers with the headers that follow the locator.
func (l *puppet) GetHeaders(args *pow.GetHeadersArgs, reply *pow.HeadersReply) {
	l.count(requestHeaders)
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.tricks != nil {
		if b, ok := l.tricks(args); ok {
			reply.Headers = b
			return
		}
	}
	from := 0
	for at := 0; at+consensus.HeaderSize <= len(l.line); at += consensus.HeaderSize {
		if slices.Contains(args.Locator,
			consensus.DoubleSHA256(l.line[at:at+consensus.HeaderSize])) {
			from = at + consensus.HeaderSize
		}
	}
	limit := cmp.Or(l.net.setup.Limits.Headers, 500)
	reply.Headers = l.line[from:min(len(l.line), from+limit*consensus.HeaderSize)]
}

// GetBlocks is an RPC handler.
func (l *puppet) GetBlocks(args *pow.GetBlocksArgs, reply *pow.BlocksReply) {
	l.count(requestBlocks)
	l.mu.Lock()
	defer l.mu.Unlock()
	if drip := l.drip; drip > 0 {
		l.mu.Unlock()
		l.net.remark(l.name, contract.Say("delays its answer by %v", drip))
		time.Sleep(drip)
		l.mu.Lock()
		l.net.Count(countSlowAnswers)
	}
	for _, h := range args.Hashes {
		if b, ok := l.bodies[h]; ok && (l.atOnce == 0 || len(reply.Blocks) < l.atOnce) {
			reply.Blocks = append(reply.Blocks, b)
		}
	}
}

// GetTxs is an RPC handler.
func (l *puppet) GetTxs(args *pow.GetTxsArgs, reply *pow.TxsReply) {
	l.count(requestTxs)
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, id := range args.IDs {
		if b, ok := l.txs[id]; ok {
			reply.Txs = append(reply.Txs, b)
		}
	}
}

// serve makes the puppet's chain consist of these blocks, from height 1 on.
func (l *puppet) serve(blocks ...*ledger.Block) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.line = nil
	for _, b := range blocks {
		l.line = b.Header.Append(l.line)
		l.bodies[b.Hash()] = b.Append(nil)
	}
}

// withhold makes the puppet send only the header of a block that it serves.
func (l *puppet) withhold(b *ledger.Block) {
	l.mu.Lock()
	defer l.mu.Unlock()
	delete(l.bodies, b.Hash())
}

// say sends an announcement to honest nodes, to all if none are named, and does not wait for
// replies.
func (l *puppet) say(args *pow.AnnounceArgs, to ...int) {
	if len(to) == 0 {
		to = l.net.All()
	}
	for _, i := range to {
		l.ends[i].Send("Node.Announce", args)
	}
	l.net.Yield() // so that the messages are on their way
}

// announce announces a block in the puppet's own name.
func (l *puppet) announce(b *ledger.Block, to ...int) {
	l.net.remark(l.name, contract.Say("announces block %s", short(b.Hash())))
	l.say(&pow.AnnounceArgs{From: l.name, Header: b.Header.Append(nil)}, to...)
}

// offer announces transactions, which the puppet then serves.
func (l *puppet) offer(txs []*ledger.Tx, to ...int) {
	args := &pow.AnnounceArgs{From: l.name}
	l.mu.Lock()
	for _, t := range txs {
		l.txs[t.ID()] = t.Append(nil)
		args.Txs = append(args.Txs, t.ID())
	}
	l.mu.Unlock()
	l.say(args, to...)
}

// bans returns the number of honest nodes that have banned a peer.
func (n *network) bans(name string) int {
	n.oracle.mu.Lock()
	defer n.oracle.mu.Unlock()
	return len(n.oracle.banned[name])
}

// expectBans waits until a number of honest nodes have banned a lying peer, and checks that none
// has banned an honest node.
func (n *network) expectBans(name string, count int) {
	if !n.Eventually(n.settleBound(), func() bool { return n.bans(name) >= count }) {
		n.FailCheck(peerThatLiesIsBanned,
			"%d of the nodes have banned the peer %s, but %d should have.", n.bans(name), name,
			count)
	}
	n.expectNoHonestBans()
}

// expectNoHonestBans checks that no honest node has been banned.
func (n *network) expectNoHonestBans() {
	for _, name := range n.names {
		if k := n.bans(name); k > 0 {
			n.FailCheck(honestNodeIsNeverBanned,
				"%d of the nodes have banned %s, which has not lied.", k, name)
		}
	}
}

// expectNoBans checks that no honest node has banned a puppet that told the truth.
func (n *network) expectNoBans(name string) {
	if k := n.bans(name); k > 0 {
		n.FailCheck(truthfulPeerIsNotBanned,
			"%d of the nodes have banned %s, which has not lied.", k, name)
	}
}
