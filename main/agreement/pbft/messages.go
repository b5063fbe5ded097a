package pbft

import (
	"6.824/main/agreement/auth"
	"6.824/main/agreement/quorum"
	"6.824/main/agreement/service"
	"6.824/main/agreement/step"
)

// By says who has sent a message, and proves it.
type By struct {
	From step.ID
	Auth []byte
}

func (b *By) by() *By { return b }

// Order gives a request a sequence number in a view: v, n and d of the paper.
type Order struct {
	View, Seq uint64
	Digest    auth.Digest
}

// PrePrepare is the primary's order (§4.2).
type PrePrepare struct {
	By
	Order
	Request service.Request
}

// Prepare says that a backup has accepted a PrePrepare (§4.2).
type Prepare struct {
	By
	Order
}

// Commit says that a request has prepared at a replica (§4.2).
type Commit struct {
	By
	Order
}

// Checkpoint says which state a replica has after the first Seq requests (§4.3).
type Checkpoint struct {
	By
	Seq    uint64
	Digest auth.Digest
}

// ViewChange says that a replica has left all views below View, and what it knows (§4.4).
type ViewChange struct {
	By
	View   uint64
	Stable Certificate // of its last stable checkpoint: n and C
	Claims []Claim     // by sequence number: P and Q
}

// A Claim says that a replica has accepted an order for a request, and in which view that was
// last. Its claims are the set Q of the thesis (§3.2.4), and those that have prepared are P.
type Claim struct {
	Order
	Request    service.Request
	Prepared   bool
	PreparedIn uint64 // the latest view in which it has prepared
}

// NewView begins a view (§4.4).
type NewView struct {
	By
	View uint64
	V    []ViewChange // by sender
	O    []PrePrepare // a function of V
}

// Status asks the others for what the replica has missed.
type Status struct {
	By
	View     uint64
	Active   bool   // it has the view's NewView
	Stable   uint64 // its last stable checkpoint
	Executed uint64 // its last executed request, or less if one must prepare again in this view
	Last     uint64 // the last number for which it has an order in this view
}

// State is the state at a stable checkpoint (§4.4). It proves itself.
type State struct {
	Stable   Certificate
	Snapshot Snapshot
}

// A Certificate proves that a checkpoint is stable: a quorum has signed it. The one of the
// beginning, number 0, needs no proof.
type Certificate struct {
	Seq    uint64
	Digest auth.Digest // of the Snapshot
	Proof  []Checkpoint
}

// Snapshot is the state after the first Seq requests.
type Snapshot struct {
	Seq   uint64
	State service.State
}

// A message is one that its sender authenticates.
type message interface {
	by() *By
	digest() auth.Digest // of all but the proof
}

func (m PrePrepare) digest() auth.Digest { // the request has a digest of its own
	m.Auth, m.Request = nil, service.Request{}
	return auth.DigestOf(&m)
}
func (m Prepare) digest() auth.Digest    { m.Auth = nil; return auth.DigestOf(&m) }
func (m Commit) digest() auth.Digest     { m.Auth = nil; return auth.DigestOf(&m) }
func (m Checkpoint) digest() auth.Digest { m.Auth = nil; return auth.DigestOf(&m) }
func (m ViewChange) digest() auth.Digest { m.Auth = nil; return auth.DigestOf(&m) }
func (m NewView) digest() auth.Digest    { m.Auth = nil; return auth.DigestOf(&m) }
func (m Status) digest() auth.Digest     { m.Auth = nil; return auth.DigestOf(&m) }

// signed reports whether a message must also convince others than its receivers. Only that is
// worth a signature (§5.2).
func signed(m message) bool {
	switch m.(type) {
	case *Checkpoint, *ViewChange, *NewView:
		return true
	}
	return false
}

// Authenticate names the owner of the keys as the sender of a message to one of n replicas, or to
// a client, and adds the proof. Body points to the message; one that proves itself stays as it is.
func Authenticate(keys *auth.Keys, n int, to step.ID, body any) {
	switch m := body.(type) {
	case *service.Reply:
		m.Vouch(keys, to)
	case message:
		m.by().From = keys.ID()
		if signed(m) {
			m.by().Auth = keys.Sign(m.digest())
		} else {
			m.by().Auth = keys.Vector(n, m.digest())
		}
	}
}

// genuine reports whether a message is from the replica that it names.
func (c Config) genuine(m message) bool {
	b := m.by()
	switch {
	case b.From < 0 || int(b.From) >= c.Replicas:
		return false
	case signed(m):
		return c.Keys.Verify(b.From, m.digest(), b.Auth)
	}
	return c.Keys.CheckVector(b.From, m.digest(), b.Auth)
}

// proven reports whether a quorum has signed a checkpoint.
func (c Config) proven(p Certificate) bool {
	var signers quorum.Set
	for _, m := range p.Proof {
		if m.Seq != p.Seq || m.Digest != p.Digest || !signers.Add(m.From) || !c.genuine(&m) {
			return false
		}
	}
	return p.Seq == 0 || signers.Len() >= c.quorum()
}

// A client signs its requests, and adds a code for each replica, which is cheaper to check. The
// primary checks the signature, so a client can't make it propose what the backups will refuse
// (Clement et al., "Making Byzantine Fault Tolerant Systems Tolerate Byzantine Faults", NSDI 2009,
// §3.1). Backups check the signature only if the code is wrong.

func digestOf(q service.Request) auth.Digest { q.Auth = nil; return auth.DigestOf(&q) }

// Client returns the configuration of a client with some keys, as [service.Dial] wants it.
func Client(keys *auth.Keys, cfg service.ClientConfig) service.ClientConfig {
	cfg.Need = quorum.ByzantineFaults(cfg.Replicas) + 1
	cfg.Seal = func(q *service.Request) {
		d := digestOf(*q)
		q.Auth = append(keys.Sign(d), keys.Vector(cfg.Replicas, d)...)
	}
	cfg.Genuine = service.Vouched(keys)
	return cfg
}

// signedByClient reports whether a request is its client's, to everybody's satisfaction.
func (c Config) signedByClient(q service.Request) bool {
	return int(q.Client) >= c.Replicas && len(q.Auth) >= auth.SignatureSize &&
		c.Keys.Verify(q.Client, digestOf(q), q.Auth[:auth.SignatureSize])
}

// fromClient reports whether a request is its client's.
func (c Config) fromClient(q service.Request) bool {
	return int(q.Client) >= c.Replicas && len(q.Auth) >= auth.SignatureSize &&
		c.Keys.CheckVector(q.Client, digestOf(q), q.Auth[auth.SignatureSize:]) ||
		c.signedByClient(q)
}
