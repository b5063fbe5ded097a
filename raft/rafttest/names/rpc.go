package names

import (
	"strings"
)

// An RPC is a kind of request that one Raft server sends to another.
type RPC int

// The results of [Classify].
const (
	// UnknownRPC is any request that is not certainly of another kind, such as TimeoutNow. It says
	// nothing about the role of its sender.
	UnknownRPC RPC = iota
	// VoteRPC is a candidate's RequestVote.
	VoteRPC
	// PreVoteRPC is a pre-vote, which changes no server's term or vote (Ongaro's dissertation,
	// §9.6).
	PreVoteRPC
	// VoteOrPreVoteRPC is a RequestVote with an unfamiliar field, such as Phase or Trial, that may
	// mark it as a pre-vote.
	VoteOrPreVoteRPC
	// AppendRPC is a leader's AppendEntries, with or without entries.
	AppendRPC
	// HeartbeatRPC is a leader's call of a separate method for heartbeats. It may lack all fields
	// of AppendEntries but the term.
	HeartbeatRPC
	// SnapshotRPC is a leader's InstallSnapshot.
	SnapshotRPC
)

// The names of RPC methods, without their service.
var (
	voteMethod      = Of(`(handle|on|process|accept)?req(uest)?votes?(rpc|handler?)?`)
	preVoteMethod   = Of(`.*prevote.*`)
	heartbeatMethod = Of(`(handle|on|process|accept|send)?heartbeats?(rpc|handler?)?`)
	appendMethod    = Of(`(handle|on|process|accept)?appendentr(y|ies)(rpc|handler?)?`)
	snapshotMethod  = Of(`.*snap.*`)
)

// phaseField matches the fields of RequestVote, of any type, that may mark a pre-vote.
var phaseField = Of(`.*(pre|type|kind|phase|stage|mode|state|role|round).*`)

// IsRaftMethod reports whether the name of a method's service begins with "Raft", as in
// "Raft.RequestVote" and "RaftNode.RequestVote".
func IsRaftMethod(method string) bool { return strings.HasPrefix(method, "Raft") }

// Classify returns the kind of a request, given its method, such as "Raft.RequestVote", and its
// fields by name. Checks, timelines and hints all use it, so that they agree on each server's role.
//
// Each value in fields is an int for an integer, a bool for a flag, or a string for any other
// scalar. A value of any other type, or nil, stands for a field that may hold entries or a
// snapshot.
func Classify(method string, fields map[string]any) RPC {
	if !IsRaftMethod(method) {
		return UnknownRPC
	}
	_, name, _ := strings.Cut(method, ".")
	if preVoteMethod.Matches(name) {
		return PreVoteRPC
	}
	if !hasInteger(fields, Term) {
		return UnknownRPC
	}

	switch {
	case voteMethod.Matches(name):
		return classifyVote(fields)
	case heartbeatMethod.Matches(name):
		return HeartbeatRPC
	case appendMethod.Matches(name):
		return AppendRPC
	case !hasPayload(fields):
		// Only a leader sends entries or a snapshot, but a follower may ask for them.
		return UnknownRPC
	case snapshotMethod.Matches(name):
		return SnapshotRPC
	case hasInteger(fields, PrevTerm), strings.Contains(name, "Append"):
		return AppendRPC
	}
	return UnknownRPC
}

// classifyVote distinguishes votes from pre-votes, which may share the method RequestVote.
func classifyVote(fields map[string]any) RPC {
	kind := VoteRPC
	for name, value := range fields {
		isSet, isFlag := value.(bool)
		if isFlag && PreVote.Matches(name) {
			if isSet {
				return PreVoteRPC
			}
			continue
		}
		if isFlag || phaseField.Matches(name) {
			kind = VoteOrPreVoteRPC
		}
	}
	return kind
}

// hasInteger reports whether [Pick] finds a field for p among the integers.
func hasInteger(fields map[string]any, p *Pattern) bool {
	_, found := Pick(p, func(yield func(string, int) bool) {
		for name, value := range fields {
			if n, isInteger := value.(int); isInteger && !yield(name, n) {
				return
			}
		}
	})
	return found
}

// hasPayload reports whether any field may hold entries or a snapshot.
func hasPayload(fields map[string]any) bool {
	for _, value := range fields {
		switch value.(type) {
		case int, bool, string:
			continue
		}
		return true
	}
	return false
}
