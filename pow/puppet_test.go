package pow

import (
	"testing/synctest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"6.824/labrpc"
	"6.824/pow/consensus"
)

// A puppet is a peer of a rig's node. It keeps each request until the test answers it.
type puppet struct {
	r      *rig
	name   string
	peer   *peer // what the node knows about the puppet
	server *labrpc.Server
	echo   echo
	calls  [requestKinds][]call // the unanswered ones, the oldest first
}

type call struct {
	method  string
	request []byte
	done    func([]byte, error)
}

// echo is a service that gives a prepared reply.
type echo struct{ reply any }

func (e *echo) Announce(*AnnounceArgs)                        {}
func (e *echo) GetHeaders(_ *GetHeadersArgs, r *HeadersReply) { *r, _ = e.reply.(HeadersReply) }
func (e *echo) GetBlocks(_ *GetBlocksArgs, r *BlocksReply)    { *r, _ = e.reply.(BlocksReply) }
func (e *echo) GetTxs(_ *GetTxsArgs, r *TxsReply)             { *r, _ = e.reply.(TxsReply) }

// add adds a puppet to the node's peers.
func (r *rig) add(name string) *puppet {
	p := &puppet{r: r, name: name, server: labrpc.MakeServer()}
	type Node struct{ *echo } // the service's name
	p.server.AddService(labrpc.MakeService(&Node{&p.echo}))
	require.NoError(r, r.n.AddPeer(Peer{name, labrpc.NewEnd("node", name, p)}))
	r.do(func() { p.peer, r.puppets = r.n.byName[name], append(r.puppets, p) })
	return p
}

// join adds a puppet, which tells the node that it has no headers.
func (r *rig) join(name string) *puppet {
	p := r.add(name)
	p.sendHeaders("")
	r.ignore()
	return p
}

// Carry logs a message, and checks that the message identifies the node. Of a locator, it logs the
// first hash.
func (p *puppet) Carry(method string, request []byte, done func([]byte, error)) {
	r := p.r
	passes := &r.n.byName[p.name].passes
	keep := func(kind requestKind) {
		p.calls[kind] = append(p.calls[kind], call{method, append([]byte{}, request...), done})
	}
	_, err := p.server.Handle(method, request, done == nil, func(_, args any) error {
		var from string
		var pass consensus.Hash
		switch a := args.(type) {
		case *AnnounceArgs:
			from, pass = a.From, a.Pass
			assert.Equal(r, r.n.network, a.Network)
			if len(a.Header) > 0 {
				a.Txs = append(a.Txs, consensus.DoubleSHA256(a.Header))
			}
			r.note(p.name, "Announce", r.namesOf(a.Txs...))
		case *GetHeadersArgs:
			from, pass = a.From, a.Pass
			assert.Equal(r, passes.Issued(), a.Give)
			r.note(p.name, "GetHeaders", r.namesOf(a.Locator[0]))
			keep(headersRequest)
		case *GetBlocksArgs:
			from, pass = a.From, a.Pass
			r.note(p.name, "GetBlocks", r.namesOf(a.Hashes...))
			keep(blocksRequest)
		case *GetTxsArgs:
			from, pass = a.From, a.Pass
			r.note(p.name, "GetTxs", r.namesOf(a.IDs...))
			keep(txsRequest)
		}
		assert.Equal(r, r.n.cfg.Name, from)
		assert.Equal(r, passes.Held(), pass)
		return nil
	})
	assert.NoError(r, err)
}

// answer answers the oldest request of a kind. If reply is nil, the call fails.
func (p *puppet) answer(kind requestKind, reply any) {
	p.r.Helper()
	synctest.Wait()
	require.NotEmpty(p.r, p.calls[kind], "%s has no request to answer", p.name)
	c := p.calls[kind][0]
	p.calls[kind], p.echo.reply = p.calls[kind][1:], reply
	if reply == nil {
		c.done(nil, labrpc.ErrLost)
	} else {
		c.done(p.server.Handle(c.method, c.request, false, func(_, _ any) error { return nil }))
	}
	synctest.Wait()
}

func (p *puppet) sendHeaders(blocks string) {
	p.r.Helper()
	p.answer(headersRequest, HeadersReply{Headers: p.r.encodeHeaders(blocks)})
}

func (p *puppet) sendBlocks(blocks string) {
	p.r.Helper()
	p.answer(blocksRequest, BlocksReply{Blocks: p.r.encode(blocks)})
}

func (p *puppet) sendTxs(txs string) {
	p.r.Helper()
	p.answer(txsRequest, TxsReply{Txs: p.r.encode(txs)})
}

// pass returns what proves that a message comes from the puppet.
func (p *puppet) pass() consensus.Hash { return p.peer.passes.Issued() }

func (p *puppet) announce(block string) {
	p.r.n.Announce(&AnnounceArgs{From: p.name, Pass: p.pass(), Header: p.r.encodeHeaders(block)})
	synctest.Wait()
}

func (p *puppet) announceTxs(txs string) {
	p.r.n.Announce(&AnnounceArgs{From: p.name, Pass: p.pass(), Txs: p.r.hashes(txs)})
	synctest.Wait()
}

// hint makes the node ask the puppet for headers, if it can: it announces a block whose parent is
// unknown.
func (p *puppet) hint() {
	if p.r.blocks["far2"] == nil {
		p.r.branch("far", "g", 2)
	}
	p.announce("far2")
}

// best returns the best block that the node believes the puppet to have.
func (p *puppet) best() string {
	if synctest.Wait(); p.peer.best == nil {
		return ""
	}
	return p.r.names[p.peer.best.Hash]
}

// ban has the node ban the puppet.
func (p *puppet) ban() {
	p.r.do(func() { p.r.n.ban(p.peer, consensus.ErrHighHash) })
}
