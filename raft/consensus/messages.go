package consensus

// Message is a request or a reply between two peers: one of the types below. All fields are
// exported, so messages can be encoded as they are. Header belongs to the driver: a node neither
// sets nor reads it.
type Message interface{ message() }

// RequestVoteArgs requests a vote (Figure 2) or, as a pre-vote, asks whether the peer would grant
// one (dissertation §9.6).
type RequestVoteArgs struct {
	Term         int // of the election; for a pre-vote, the term that would start
	CandidateID  int
	LastLogIndex int
	LastLogTerm  int
	PreVote      bool
	Transfer     bool // the leader has asked for this election, so vote even if it is alive
	Round        int  // tells this attempt from the sender's earlier ones; echoed in the reply

	Header string `json:"-"`
}

// RequestVoteReply answers a RequestVoteArgs.
type RequestVoteReply struct {
	Term        int // the voter's term; for a granted pre-vote, the requested term
	VoteGranted bool
	PreVote     bool
	Round       int
	Removal     *Removal `json:",omitempty"` // nil if the voter knows the candidate as a member

	Header string `json:"-"`
}

// Removal tells a server that it is no member as of a committed entry.
type Removal struct {
	Index, Term int    // of that entry
	Members     []byte // the encoded configuration after it
}

// AppendEntriesArgs replicates entries and serves as heartbeat (Figure 2). An entry that is too
// large for one message is split: Entries then has only that entry, with the part of its data that
// starts at Offset.
//
// A new field, here or in the reply, must also be listed in extra_packed.go.
type AppendEntriesArgs struct {
	Term         int
	LeaderID     int
	PrevLogIndex int
	PrevLogTerm  int
	Entries      Entries
	LeaderCommit int
	Round        int  // round of the read protocol that a reply acknowledges (dissertation §6.4)
	Seq          int  // sequence number on the link from leader to peer; echoed in the reply
	Offset       int  // byte offset of a part; 0 otherwise
	More         bool // the entry has more data after this part
	Acked        bool // the peer once acknowledged PrevLogIndex: if it lacks it, it must stop

	Header string `json:"-"`
}

// last returns the index of the last entry.
func (m *AppendEntriesArgs) last() int { return m.PrevLogIndex + m.Entries.Count }

// AppendEntriesReply answers an AppendEntriesArgs. It is self-describing, so delayed and
// duplicated replies are harmless.
type AppendEntriesReply struct {
	Term          int
	Success       bool
	Match         int // the log matches the leader's up to here, whatever the request was
	PrevLogIndex  int // on failure, the index that did not match
	ConflictTerm  int // on failure, the term of the entry at PrevLogIndex, or 0 if there is none
	ConflictIndex int // first index of ConflictTerm, or first missing index (§5.3)
	Round         int
	Seq           int  // 0 if the request was not of Term: each term has its own numbers
	Held          bool // the entries can't be appended yet, but are buffered: don't resend them
	Offset        int  // number of bytes buffered of the entry after Match

	Header string `json:"-"`
	Full   bool   `json:",omitempty"` // the service is far behind: send no entries for now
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
	Seq               int    // as in AppendEntriesArgs
	Members           []byte // see Snapshot.Members

	Header string `json:"-"`
}

// InstallSnapshotReply answers an InstallSnapshotArgs.
type InstallSnapshotReply struct {
	Term              int
	LastIncludedIndex int  // identifies the snapshot
	Offset            int  // first missing byte
	Held              bool // the chunk is buffered: don't resend it
	Installed         bool // the log now reaches at least LastIncludedIndex
	Seq               int  // as in AppendEntriesReply

	Header string `json:"-"`
}

// TimeoutNowArgs asks the peer to start an election at once (dissertation §3.10).
type TimeoutNowArgs struct {
	Term     int
	LeaderID int

	Header string `json:"-"`
}

// TimeoutNowReply answers a TimeoutNowArgs.
type TimeoutNowReply struct {
	Term int

	Header string `json:"-"`
}

func (*RequestVoteArgs) message()      {}
func (*RequestVoteReply) message()     {}
func (*AppendEntriesArgs) message()    {}
func (*AppendEntriesReply) message()   {}
func (*InstallSnapshotArgs) message()  {}
func (*InstallSnapshotReply) message() {}
func (*TimeoutNowArgs) message()       {}
func (*TimeoutNowReply) message()      {}
