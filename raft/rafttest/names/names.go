// Package names lists what people call the fields of Raft's messages and servers: the names in the
// paper's Figures 2 and 13, and their usual variations. The suites, the lab command and the
// playground use it to read other people's code, and it is exported only for that. [Classify]
// identifies the kind of a request by these names. This package is not a stable API.
//
// The page of a run has a generated copy: after a change, run the tests here with -update.
package names

import (
	"iter"
	"regexp"
	"slices"
	"strings"
	"sync"
)

// The fields of messages.
var (
	Term = Of(`(cur|curr|current|leader|candidate|follower|reply|response|peer)?term`,
		`(election|new)term`)
	Candidate = Of(`candidate(id|index|idx)?`, `id`, `from`, `(server|peer|node)(id)?`,
		`sender|who|me`)
	LastIndex = Of(`(candidate)?last(log)?(entry)?(index|idx)`, `lastlogid|last(entry|log)?`,
		`logindex`)
	LastTerm  = Of(`(candidate)?last(log)?(entry)?term`, `logterm`)
	PrevIndex = Of(`prev?(log)?(entry)?(index|idx)`,
		`(previous|preceding)(log)?(entry)?(index|idx)|(index|idx)before.*`)
	PrevTerm = Of(`prev?(log)?(entry)?term`,
		`(previous|preceding)(log)?(entry)?term|termbefore.*`)
	Commit = Of(`(leader)?commit(ted)?(index|idx)?`,
		`(leader)?(last|highest|max)?commit(ted)?(log)?(index|idx)`)
	PreVote = Of(`(is)?pre(vote)?`)

	// One type may be the reply to both requests. Answer then matches two of its fields.
	Granted = Of(granted, success, rarelyGranted, rarelySuccess)
	Success = Of(success, rarelySuccess)
	Answer  = Of(granted+"|"+success, rarelyGranted+"|"+rarelySuccess)
)

// The fields of a log entry.
var (
	EntryIndex = Of(`(log)?(index|idx)`, `command(index|idx)`)
	EntryTerm  = Of(entryTerm, rareEntryTerm)
	// LikelyEntryTerm also guesses, so it is only for displays. No check may rely on it.
	LikelyEntryTerm = Of(`term`, entryTerm, rareEntryTerm, `.*term.*`)
)

// The fields of a server. InstallSnapshot has SnapshotIndex and SnapshotTerm, too.
var (
	CurrentTerm = Of(`cur(r|rent)?term`, `term`)
	VotedFor    = Of(`voted?(for|to)(id)?`, `voted?`)
	Role        = Of(whose+`(role|identity)`, whose+`state`, whose+`status`, `isleader`)
	Log         = Of(`(raft)?(logs?|(log)?entries)`, `(raft)?(log)?entry`)
	CommitIndex = Of(`(last|highest|max)?commit(t?ed)?(log)?(index|idx)`, `(last)?commit(t?ed)?`)
	LastApplied = Of(`(last|highest|max)?applied(log)?(index|idx)?`)
	NextIndex   = Of(`next(log)?`+indices+`(tosend)?`, `next`)
	MatchIndex  = Of(`(match(ed)?|highestreplicated)(log)?`+indices, `match(ed|es)?`)

	SnapshotIndex = Of(snapshotEnd + `(index|idx)|base|index0`)
	SnapshotTerm  = Of(snapshotEnd + `term`)
)

const (
	entryTerm     = `(log|entry|command|received?)?term(received)?`
	rareEntryTerm = `(election|leader|cur|current|created?)term|term(id|num|number)|team`

	whose       = `(cur(r|rent)?|raft|server|node|peer|my)?`
	indices     = `(index|idx|indexe?s|indices)`
	snapshotEnd = `(lastincluded?|(last)?snap(shot)?(last(included)?|end)?)`

	granted = `(is)?(vote)?grant(ed)?|voted?`
	success = `(is)?success|succ|ok|accept(ed)?`

	rarelyGranted = `grant(ed)?vote|voted?for|(is)?agreed?|yes`
	rarelySuccess = `append(entries)?(success|ok)|succeed(ed)?|successful`
)

// A Pattern matches the names of one thing. It is safe for concurrent use.
type Pattern struct {
	choices []*regexp.Regexp
	ranks   sync.Map // by name, the index of the first choice that matches, or -1
}

// Of returns a pattern of regular expressions for whole names, in lower case and without
// underscores. Earlier choices are preferred.
func Of(choices ...string) *Pattern {
	p := &Pattern{}
	for _, choice := range choices {
		p.choices = append(p.choices, regexp.MustCompile("^("+choice+")$"))
	}
	return p
}

// Choices returns the regular expressions, the preferred one first. See [Of] for what they match.
func (p *Pattern) Choices() (all []string) {
	for _, choice := range p.choices {
		all = append(all, choice.String())
	}
	return all
}

// Matches reports whether any choice matches a name.
func (p *Pattern) Matches(name string) bool { return p.rank(name) >= 0 }

func (p *Pattern) rank(name string) int {
	rank, ok := p.ranks.Load(name)
	if !ok {
		plain := strings.ToLower(strings.ReplaceAll(name, "_", ""))
		rank = slices.IndexFunc(p.choices,
			func(r *regexp.Regexp) bool { return r.MatchString(plain) })
		p.ranks.Store(name, rank)
	}
	return rank.(int)
}

// Pick returns the field whose name matches the earliest choice. It returns false if there is
// none, or more than one.
func Pick[T any](p *Pattern, fields iter.Seq2[string, T]) (field T, ok bool) {
	best := len(p.choices)
	for name, f := range fields {
		if rank := p.rank(name); rank == best {
			ok = false
		} else if rank >= 0 && rank < best {
			best = rank
			field = f
			ok = true
		}
	}
	return field, ok
}
