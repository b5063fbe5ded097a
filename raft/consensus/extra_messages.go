package consensus

// These are the fields that the extensions add to the messages. Header belongs to the driver: a
// node neither sets nor reads it.

// ExtraVoteArgs is a part of [RequestVoteArgs].
type ExtraVoteArgs struct {
	Transfer bool   // the leader has asked for this election, so vote even if it is alive
	Header   string `json:"-"`
}

// ExtraVoteReply is a part of [RequestVoteReply].
type ExtraVoteReply struct {
	Removal *Removal `json:",omitempty"` // nil if the voter knows the candidate as a member
	Header  string   `json:"-"`
}

// ExtraAppendArgs is a part of [AppendEntriesArgs]. An entry that is too large for one message is
// split: Entries then has only that entry, with the part of its data that starts at Offset.
//
// A new field, here or in the reply, must also be listed in extra_packed.go.
type ExtraAppendArgs struct {
	Round  int    // round of the read protocol that a reply acknowledges (dissertation §6.4)
	Seq    int    // sequence number on the link from leader to peer
	Offset int    // byte offset of a part; 0 otherwise
	More   bool   // the entry has more data after this part
	Acked  bool   // the peer once acknowledged PrevLogIndex: if it lacks it, it must stop
	Header string `json:"-"`
}

// ExtraAppendReply is a part of [AppendEntriesReply].
type ExtraAppendReply struct {
	// Round and Seq are those of the request, or 0 if that was of an earlier term. Its sender may
	// lead the reply's term by now, and would take them for numbers of that term.
	Round, Seq int

	Held   bool   // the entries can't be appended yet, but are buffered: don't resend them
	Offset int    // number of bytes buffered of the entry after Match
	Full   bool   `json:",omitempty"` // the service is far behind: send no entries for now
	Header string `json:"-"`
}

// ExtraInstallArgs is a part of [InstallSnapshotArgs].
type ExtraInstallArgs struct {
	Seq     int    // as in ExtraAppendArgs
	Members []byte // see Snapshot.Members
	Header  string `json:"-"`
}

// ExtraInstallReply is a part of [InstallSnapshotReply].
type ExtraInstallReply struct {
	Offset int    // first missing byte
	Held   bool   // the chunk is buffered: don't resend it
	Seq    int    // as in ExtraAppendReply
	Header string `json:"-"`
}
