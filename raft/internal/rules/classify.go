package rules

import (
	"strings"

	"6.824/raft/rafttest/names"
)

// Classify is [names.Classify] for the request that body points to. It returns [names.UnknownRPC]
// if there is any doubt, so a verdict or a statement about a server's role may rest on its result.
func Classify(method string, body any) names.RPC {
	view := viewOf(body)
	fields := make(map[string]any, len(view.fields))
	for _, f := range view.fields {
		switch {
		case isInteger(f.Type):
			fields[f.Name] = intValue(view.valueOf(f))
		case isBool(f.Type):
			fields[f.Name] = view.valueOf(f).Bool()
		case isScalar(f.Type):
			fields[f.Name] = "" // only the type matters
		default:
			fields[f.Name] = nil
		}
	}
	return names.Classify(method, fields)
}

// Guess returns the kind of RPC that a request or reply most likely belongs to. It agrees with
// [Classify] wherever that is certain, and otherwise goes by resemblance: "Node.AskForVote" is a
// [names.VoteRPC]. It never returns [names.VoteOrPreVoteRPC] or [names.HeartbeatRPC], but
// [names.VoteRPC] and [names.AppendRPC] in their place.
//
// Scenarios use Guess to choose which messages to delay, drop or repeat. A network may do that to
// any message, whereas a scenario that overlooks an oddly named RPC would not test anything.
func Guess(method string, body any) names.RPC {
	switch kind := Classify(method, body); kind {
	case names.UnknownRPC:
		return guessUnknown(method, body)
	case names.VoteOrPreVoteRPC:
		return names.VoteRPC
	case names.HeartbeatRPC:
		return names.AppendRPC
	default:
		return kind
	}
}

// guessUnknown is [Guess] for a message that [Classify] does not know.
func guessUnknown(method string, body any) names.RPC {
	kind := GuessByMethod(method)
	if kind == names.UnknownRPC && HasVoteRequestFields(body) {
		kind = names.VoteRPC
	}
	if kind == names.VoteRPC && FieldOf(body, names.PreVote).True() {
		return names.PreVoteRPC
	}
	return kind
}

// methodResemblances maps loose patterns for the name of a method to kinds. The first match counts.
var methodResemblances = []struct {
	name *names.Pattern
	kind names.RPC
}{
	{name: names.Of(`.*prevote.*`), kind: names.PreVoteRPC},
	{name: names.Of(`.*vote.*`), kind: names.VoteRPC},
	{name: names.Of(`.*snap.*`), kind: names.SnapshotRPC},
	{name: names.Of(`.*(appendentr(y|ies)|heartbeats?)`), kind: names.AppendRPC},
}

// GuessByMethod is like [Guess], for a message whose fields are not at hand.
func GuessByMethod(method string) names.RPC {
	_, name, _ := strings.Cut(method, ".")
	for _, r := range methodResemblances {
		if r.name.Matches(name) {
			return r.kind
		}
	}
	return names.UnknownRPC
}

// HasVoteRequestFields reports whether body has all four arguments of Figure 2's RequestVote.
func HasVoteRequestFields(body any) bool {
	return HasFields(body, names.Term, names.Candidate, names.LastIndex, names.LastTerm)
}
