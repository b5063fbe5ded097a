package ledgerplay

import (
	"slices"

	"6.824/labrpc"
	"6.824/labrpc/labtest/sim"
	"6.824/pow"
	"6.824/pow/consensus"
	"6.824/pow/headers"
	"6.824/pow/ledger"
)

// peer is the user's machine. It speaks pow's protocol, and serves what the user has published,
// valid or not.
type peer struct {
	net    *network
	ends   []*labrpc.ClientEnd
	heard  *headers.Entry  // the tip with the most work that it knows of
	line   []*ledger.Block // the chain that it shows, from height 1 on
	bodies map[consensus.Hash]*ledger.Block
}

func newPeer(n *network, tip *headers.Entry) *peer {
	p := &peer{net: n, heard: tip, bodies: map[consensus.Hash]*ledger.Block{}}
	n.AddMachine(you, func(process *sim.Process) (stop func()) {
		p.ends = nil
		for i := range nodes {
			p.ends = append(p.ends, process.Dial(nodeName(i)))
		}
		type Node struct{ *peer } // gives the RPC service its name
		process.Serve(labrpc.MakeService(&Node{p}))
		return nil
	}).Start()
	return p
}

// publish shows a chain, and announces its last block to all nodes.
func (p *peer) publish(chain []*ledger.Block) {
	p.line = slices.Clone(chain)
	for _, b := range chain {
		p.bodies[b.Hash()] = b
	}
	last := chain[len(chain)-1]
	p.hear(last.Hash())
	for _, end := range p.ends {
		end.Send("Node.Announce", &pow.AnnounceArgs{From: you, Header: last.Header.Append(nil)})
	}
}

func (p *peer) hear(tip consensus.Hash) {
	if e := p.net.tree.Get(tip); e != nil && e.Work.Cmp(p.heard.Work) > 0 {
		p.heard = e
	}
}

// Announce is an RPC handler.
func (p *peer) Announce(args *pow.AnnounceArgs) { p.hear(consensus.DoubleSHA256(args.Header)) }

// GetHeaders is an RPC handler. It answers with the headers that the caller lacks.
func (p *peer) GetHeaders(args *pow.GetHeadersArgs, reply *pow.HeadersReply) {
	const most = 500 // pow.Limits.Headers
	from := len(p.line)
	for from > 0 && !slices.Contains(args.Locator, p.line[from-1].Hash()) {
		from--
	}
	for _, b := range p.line[from:min(from+most, len(p.line))] {
		reply.Headers = b.Header.Append(reply.Headers)
	}
}

// GetBlocks is an RPC handler.
func (p *peer) GetBlocks(args *pow.GetBlocksArgs, reply *pow.BlocksReply) {
	for _, hash := range args.Hashes {
		if b := p.bodies[hash]; b != nil {
			reply.Blocks = append(reply.Blocks, b.Append(nil))
		}
	}
}

// GetTxs is an RPC handler. The peer has no payments to pass on.
func (p *peer) GetTxs(*pow.GetTxsArgs, *pow.TxsReply) {}
