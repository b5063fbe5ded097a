package identity

import (
	"hash/crc32"
	"slices"
	"time"

	"6.824/raft/consensus"
)

// A Checker keeps a server's Record and headers up to date, and checks the headers of other
// servers. It reads the server's consensus node, but never changes it. It is not safe for
// concurrent use. For each batch of events, the driver calls, in this order:
//
//	SetTime                    once
//	Admit..., Err              for each message, before the node sees the message
//	Update                     once the node has seen all events
//	NeedsWrite, TakeRecord     to store the record with Raft's state
//	BeforeSend                 after the write
//	Header                     for each request and reply that leaves
type Checker struct {
	record  Record
	config  Config
	node    *consensus.Node
	now     time.Duration
	members *consensus.Configuration // the node's, as of the last Update
	nameSum uint32
	lease   leaseSettings
	salt    int64         // a random number, for newClusterNumber
	peers   map[int]*peer // by server

	founding founding

	// How the record differs from the stored one.
	mustSave       bool // by a change that justifies a write of its own
	shouldSave     bool // by higher watermarks, which can wait for a write that happens anyway
	clusterDurable bool // the stored record has the final cluster ID

	// The earliest times for actions whose rate is limited.
	raiseDue, saveDue, warnDue time.Duration

	abstainUntil time.Duration // until then, this server drops all requests for votes and replies
	hadLeader    bool          // since the start, so a majority accepts its disk and its settings
	err          error         // why the server must stop
}

// A peer is what a Checker remembers of another server.
type peer struct {
	header   string // the encoded header for messages to the peer; empty if it is outdated
	admitted string // the peer's last header, if the same header can be admitted without a check

	// A reply of the peer has shown a mismatch, which counts against this server until this time.
	objectsUntil time.Duration
}

const (
	saveInterval = time.Second      // higher watermarks are added to a write at most this often
	warnInterval = 10 * time.Second // refused messages are logged at most this often
)

// NewChecker returns the Checker of a node that has not been stepped yet.
func NewChecker(r Record, node *consensus.Node, config Config) *Checker {
	c := &Checker{
		record: r, config: config, node: node, peers: map[int]*peer{}, shouldSave: true,
		nameSum: crc32.Checksum([]byte(r.name), crc32.MakeTable(crc32.Castagnoli)),
		// A new node's deadline is its first election timeout, which is random. Using it as the
		// salt leaves the node the only user of the peer's source of random numbers, so that a
		// seed gives the same timeouts with and without this package.
		salt: int64(node.Deadline()),
	}
	c.founding.grants = map[int]grant{}
	c.syncMembers() // the stored watermarks may be older than the stored members
	if config.LeaseDrift > 0 {
		c.lease = leaseSettings{config.ElectionTimeout, config.LeaseDrift}
	}
	// The node withholds its vote only for the lease in its present settings. If the server has
	// promised a longer lease before the restart, it must stay out of elections for that long.
	if r.leasePromise > c.lease.timeout {
		c.abstainUntil = r.leasePromise
	}
	return c
}

// SetTime sets the time of the batch, by the node's clock.
func (c *Checker) SetTime(now time.Duration) { c.now = now }

// Err returns the mistake because of which the server must stop, or nil.
func (c *Checker) Err() error { return c.err }

// ID returns which server of which cluster this is.
func (c *Checker) ID() ID { return c.record.ID() }

// Update updates the record from the node's state. A leader draws the cluster's ID if there
// is none, and makes the ID final once an entry of its term is committed.
func (c *Checker) Update() {
	c.syncMembers()
	if c.record.cluster.final {
		return
	}
	c.logAwaited()
	if s := c.node.Status(); s.Role == consensus.Leader {
		id := clusterID{c.record.cluster.number, c.node.Term(s.CommitIndex) == s.Term}
		if id.number == 0 {
			id.number = newClusterNumber(c.record.name, c.salt)
		}
		c.setCluster(id)
	}
}

// HasCluster reports whether the server has a cluster ID, final or not. It gets one from its first
// leader.
func (c *Checker) HasCluster() bool { return c.record.cluster.number != 0 }

// NeedsWrite reports whether the record must be written even if Raft's state has not changed. A
// server that has never had a leader does not write, so that its operator can still correct wrong
// arguments.
func (c *Checker) NeedsWrite() bool { return c.mustSave && c.HasCluster() }

// TakeRecord returns the encoded record, which the caller must store with its next write. It
// returns nil if the stored record is recent enough. The first call never returns nil.
func (c *Checker) TakeRecord() []byte {
	due := c.mustSave || c.shouldSave && c.now >= c.saveDue
	if !due {
		return nil
	}
	c.mustSave, c.shouldSave, c.saveDue = false, false, c.now+saveInterval
	return c.record.encode()
}

// MarkLost notes in the record that the disk has lost state, and returns the encoded record. Once
// that is stored, [Resolve] refuses the disk.
func (c *Checker) MarkLost() []byte {
	c.record.lost = true
	return c.record.encode()
}

// BeforeSend raises this server's own watermark to the durable part of its status s. writing says
// that a write is still in progress.
func (c *Checker) BeforeSend(s *consensus.Status, writing bool) {
	c.hadLeader = c.hadLeader || s.Leader >= 0
	c.clusterDurable = c.clusterDurable || c.record.cluster.final && !c.mustSave && !writing
	own := watermark{server: c.record.server, term: s.Term}
	// The commit index changes with every command. Raising the watermark that often would make all
	// servers encode and decode a header for every message.
	if c.clusterDurable && c.now >= c.raiseDue {
		own.index = min(s.CommitIndex, s.LastIndex-s.Unwritten)
		if own.index > 0 {
			c.raiseDue = c.now + c.config.Heartbeat/2
		}
	}
	c.raise(own)
}

// Header returns the header for a message to a server.
func (c *Checker) Header(to int) string {
	p := c.peer(to)
	if p.header == "" {
		p.header = header{
			from: c.record.server, to: to, nameSum: c.nameSum, cluster: c.record.cluster,
			initialSize: c.initialSizeInUse(), lease: c.lease, watermarks: c.record.watermarks,
		}.encode()
	}
	return p.header
}

func (c *Checker) peer(server int) *peer {
	p := c.peers[server]
	if p == nil {
		p = &peer{}
		c.peers[server] = p
	}
	return p
}

// initialSizeInUse returns the cluster's initial size, or 0 once the log says who the members are.
func (c *Checker) initialSizeInUse() int {
	if _, index := c.node.Members(); index > 0 {
		return 0
	}
	return c.record.initialSize
}

// isVoter reports whether a server has a vote. Only the watermarks of voters are kept. Any other
// server may safely lose its disk, since it has to catch up before it becomes a voter.
func (c *Checker) isVoter(server int) bool {
	return slices.Contains(c.members.Voters, server) || slices.Contains(c.members.Old, server)
}

func (c *Checker) setCluster(id clusterID) {
	if id != c.record.cluster {
		c.record.cluster, c.mustSave = id, true
		clear(c.peers)
	}
}

// raise records a watermark. The first watermark of another server is saved at once: it is the
// evidence that this other server has ever had a disk.
func (c *Checker) raise(w watermark) {
	first := c.record.watermarks.find(w.server) < 0
	risen := c.record.watermarks.raise(w)
	if !risen {
		return
	}
	c.shouldSave = true
	c.mustSave = c.mustSave || first && w.server != c.record.server
	for _, p := range c.peers {
		p.header = ""
	}
}

// syncMembers adopts the node's members, and drops the watermarks of servers that are not voters.
func (c *Checker) syncMembers() {
	if members, _ := c.node.Members(); members != c.members {
		c.members = members
		c.record.watermarks = slices.DeleteFunc(c.record.watermarks,
			func(w watermark) bool { return !c.isVoter(w.server) })
		clear(c.peers)
	}
}
