package consensus

import "time"

// A lease lets a leader answer reads without asking anybody (dissertation §6.4.1). It lasts for an
// election timeout from the sending of a message that a quorum has answered: until then, none of
// those servers votes for another leader. That is true only if all clocks run at nearly the same
// rate, so leases are off unless [Options].LeaseDrift says by how much they may differ.

// leased reports whether this leader holds a lease. After TimeoutNow it never does again in its
// term, because voters grant the votes for a transfer in spite of the lease.
func (n *Node) leased() bool {
	if n.cfg.LeaseDrift == 0 || n.ext.lead.sentTimeoutNow {
		return false
	}
	since := n.voters.quorumReached(func(id int) int {
		if id == n.cfg.ID {
			return int(n.now)
		}
		return int(n.lead.peer(id).link.answeredSend)
	})
	// This clock may be slow by LeaseDrift, and those of the voters fast.
	length := time.Duration(float64(n.cfg.ElectionTimeout) * (1 - 2*n.cfg.LeaseDrift))
	return n.now < time.Duration(since)+length
}

// upholdsLease reports whether this server must deny votes because a leader may hold a lease that
// rests on this server's reply. The promise holds even if the server has since learned of a later
// term. After a restart heardAt is 0, so the server acts as if it had just answered a leader.
func (n *Node) upholdsLease() bool {
	return n.cfg.LeaseDrift > 0 && n.now < n.follower.heardAt+n.cfg.ElectionTimeout
}
