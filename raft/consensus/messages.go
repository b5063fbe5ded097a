package consensus

// Message is a request or a reply between two peers. All fields are exported, so messages can be
// encoded as they are. Each type begins with the paper's fields, and ends with those of the
// extensions.
type Message interface{ message() }

// RequestVoteArgs requests a vote (Figure 2).
type RequestVoteArgs struct {
	Term         int // of the election; for a pre-vote, the term that would start
	CandidateID  int
	LastLogIndex int
	LastLogTerm  int

	PreVote bool // only ask whether the peer would grant the vote (dissertation §9.6)
	Round   int  // tells this attempt from the sender's earlier ones

	ExtraVoteArgs
}

// RequestVoteReply answers a RequestVoteArgs.
type RequestVoteReply struct {
	Term        int // the voter's term; for a granted pre-vote, the requested term
	VoteGranted bool

	PreVote bool // of the request
	Round   int  // of the request

	ExtraVoteReply
}

// AppendEntriesArgs replicates entries and serves as heartbeat (Figure 2).
type AppendEntriesArgs struct {
	Term         int
	LeaderID     int
	PrevLogIndex int
	PrevLogTerm  int
	Entries      Entries
	LeaderCommit int

	ExtraAppendArgs
}

// AppendEntriesReply answers an AppendEntriesArgs.
type AppendEntriesReply struct {
	Term    int
	Success bool

	// In the paper, the leader remembers which request a reply answers. Here the reply says all
	// that the leader needs, so a late or duplicated one does no harm.
	Match        int // the log matches the leader's up to here, whatever the request was
	PrevLogIndex int // on failure, the index that did not match

	// With these, the leader skips a whole term after a failure (§5.3, last paragraphs).
	ConflictTerm  int // the term of the entry at PrevLogIndex, or 0 if there is none
	ConflictIndex int // the first index of ConflictTerm, or the first missing index

	ExtraAppendReply
}

// InstallSnapshotArgs carries a chunk of a snapshot (Figure 13).
type InstallSnapshotArgs struct {
	Term              int
	LeaderID          int
	LastIncludedIndex int
	LastIncludedTerm  int
	Offset            int
	Data              []byte
	Done              bool

	ExtraInstallArgs
}

// InstallSnapshotReply answers an InstallSnapshotArgs.
type InstallSnapshotReply struct {
	Term int

	LastIncludedIndex int  // identifies the snapshot
	Installed         bool // the log now reaches at least LastIncludedIndex

	ExtraInstallReply
}

func (*RequestVoteArgs) message()      {}
func (*RequestVoteReply) message()     {}
func (*AppendEntriesArgs) message()    {}
func (*AppendEntriesReply) message()   {}
func (*InstallSnapshotArgs) message()  {}
func (*InstallSnapshotReply) message() {}
