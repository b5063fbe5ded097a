package identity

import (
	"fmt"

	"6.824/raft/consensus"
)

// Refusal returns the reply to a request that was not admitted. It is zero but for its header.
func Refusal(request consensus.Message) consensus.Message {
	switch request.(type) {
	case *consensus.AppendEntriesArgs:
		return new(consensus.AppendEntriesReply)
	case *consensus.RequestVoteArgs:
		return new(consensus.RequestVoteReply)
	case *consensus.InstallSnapshotArgs:
		return new(consensus.InstallSnapshotReply)
	case *consensus.TimeoutNowArgs:
		return new(consensus.TimeoutNowReply)
	}
	panic(fmt.Sprintf("raft: %T is no request", request))
}

// IsRefusal reports whether a reply is zero but for its header.
func IsRefusal(reply consensus.Message) bool {
	switch m := reply.(type) {
	case *consensus.AppendEntriesReply:
		return *m == consensus.AppendEntriesReply{Header: m.Header}
	case *consensus.RequestVoteReply:
		return *m == consensus.RequestVoteReply{Header: m.Header}
	case *consensus.InstallSnapshotReply:
		return *m == consensus.InstallSnapshotReply{Header: m.Header}
	case *consensus.TimeoutNowReply:
		return *m == consensus.TimeoutNowReply{Header: m.Header}
	}
	return false
}
