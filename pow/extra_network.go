package pow

import (
	"encoding/binary"
	"fmt"

	"6.824/pow/consensus"
)

// A NetworkID is a hash of what the nodes of a network must have in common: genesis, the
// [consensus.Params.Rules], and the [Limits] on messages. Announcements and replies carry the
// sender's id, and a node with another id ignores them. Zero means that the sender does not state
// its id. The id guards against mistakes of configuration, not against lies.
type NetworkID uint32

// ErrOtherNetwork refuses a reply with another [NetworkID]. The peer is retried, not banned: its
// address may lead to the right node again soon.
var ErrOtherNetwork = &consensus.Rule{Name: "other-network", Class: consensus.Policy,
	Doc: "peers have the same genesis, rules and limits on messages"}

func networkOf(p *consensus.Params, l Limits) NetworkID {
	text := fmt.Appendln(nil, p.Genesis.Hash(), p.Rules(), l.Headers, l.Blocks, l.Txs)
	hash := consensus.DoubleSHA256(text)
	return NetworkID(max(1, binary.LittleEndian.Uint32(hash[:])))
}

// isOtherNetwork reports whether a message with this id comes from another network.
func (n *Node) isOtherNetwork(id NetworkID) bool { return id != 0 && id != n.network }

// anyReply is the reply to a request.
type anyReply interface{ network() NetworkID }

func (r HeadersReply) network() NetworkID { return r.Network }
func (r BlocksReply) network() NetworkID  { return r.Network }
func (r TxsReply) network() NetworkID     { return r.Network }

// checkNetwork returns an error if p's reply comes from another network. It logs only the first
// such reply in a row.
func (n *Node) checkNetwork(p *peer, id NetworkID) error {
	logged := p.onOtherNetwork
	p.onOtherNetwork = n.isOtherNetwork(id)
	if !p.onOtherNetwork {
		return nil
	}
	err := consensus.Broken(ErrOtherNetwork, "its genesis, rules or limits on messages differ")
	n.observe(Event{Kind: Refused, Peer: p.Name, Err: err})
	if !logged {
		n.cfg.Logger.Warn("pow: ignoring a peer", "node", n.cfg.Name, "peer", p.Name, "err", err)
	}
	return err
}
