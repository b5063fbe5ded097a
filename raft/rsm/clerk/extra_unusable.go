package clerk

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"time"

	"6.824/labrpc"
	"6.824/raft/rsm/service"
)

// WithRetryUntilRepaired returns a context for one operation whose caller has no way to return
// [ErrUnreadable] or [ErrWrongCluster], such as a clerk of the course. The client logs such an
// error once, and keeps sending the same request until an operator has repaired the servers.
func WithRetryUntilRepaired(ctx context.Context) context.Context {
	return &untilRepaired{Context: ctx}
}

// untilRepaired is the context of WithRetryUntilRepaired.
type untilRepaired struct {
	context.Context
	logError sync.Once // the value for waitKey
}

type waitKey struct{}

func (u *untilRepaired) Value(key any) any {
	if key == (waitKey{}) {
		return &u.logError
	}
	return u.Context.Value(key)
}

// waitsForOperator reports whether ctx is from WithRetryUntilRepaired.
func waitsForOperator(ctx context.Context) bool { return ctx.Value(waitKey{}) != nil }

// unusableServers collects the proof that one request can get no answer until an operator steps
// in. A server is unusable if it can't open its disk, belongs to another cluster or service, or
// can't exchange this request and its reply with the client: labrpc.ErrBadType. The last kind of
// server may be the leader, but can't say so. Only its followers can.
type unusableServers struct {
	reasons map[int]error // by index
	latest  map[int]*call // by index: the last call that is done, for usable servers too

	// These usable servers, by index, have named the same leader since the last server became
	// unusable. An earlier answer proves nothing: its server may have been elected meanwhile.
	followers   map[int]bool
	leader      int       // its number
	first, last time.Time // when they named it
}

// note records a call that has brought no result.
func (u *unusableServers) note(c *call) {
	if u.latest == nil {
		u.latest = map[int]*call{}
	}
	u.latest[c.server] = c
	if c.err != nil {
		u.failed(c.server, c.err)
	} else {
		u.answered(c.server, c.answer)
	}
}

// answered records what a server's answer says about it.
func (u *unusableServers) answered(server int, a *service.Answer) {
	switch {
	case a.Unreadable != "":
		u.add(server, fmt.Errorf("%w at server %d: %s", ErrUnreadable, a.Server, a.Unreadable))
	case a.Refusal == service.WrongCluster:
		u.add(server, fmt.Errorf("%w: server %d of cluster %x answered", ErrWrongCluster, a.Server,
			a.Cluster))
	case a.Leader < 0:
		delete(u.reasons, server)
		delete(u.followers, server)
	case len(u.reasons) > 0:
		delete(u.reasons, server)
		if len(u.followers) == 0 || a.Leader != u.leader {
			u.followers, u.leader, u.first = map[int]bool{}, a.Leader, time.Now()
		}
		u.followers[server], u.last = true, time.Now()
	}
}

// failed records a call to a server that has ended without a reply.
func (u *unusableServers) failed(server int, err error) {
	delete(u.followers, server)
	switch {
	case errors.Is(err, labrpc.ErrBadType): // the reply is too large, or the builds differ
		u.add(server, err)
	case errors.Is(err, labrpc.ErrNoService):
		u.add(server, fmt.Errorf("%w: %w", ErrWrongCluster, err))
	}
}

// add records why a server is unusable.
func (u *unusableServers) add(server int, why error) {
	if u.reasons == nil {
		u.reasons = map[int]error{}
	}
	if u.reasons[server] == nil {
		u.followers = nil
	}
	u.reasons[server] = why
}

// hasBadType reports whether the client can't exchange the request and its reply with a server.
func (u *unusableServers) hasBadType(server int) bool {
	return errors.Is(u.reasons[server], labrpc.ErrBadType)
}

// anyBadType reports whether that is so for some server.
func (u *unusableServers) anyBadType() bool {
	return slices.ContainsFunc(slices.Collect(maps.Keys(u.reasons)), u.hasBadType)
}

// reason returns that of the unusable server with the lowest index. There must be one.
func (u *unusableServers) reason() error {
	return u.reasons[slices.Min(slices.Collect(maps.Keys(u.reasons)))]
}

// mostlyMismatched reports whether none of the first n servers has answered its last call, and
// most of them because they have no service of that name, or other types.
func (u *unusableServers) mostlyMismatched(n int) bool {
	mismatched := 0
	for server := range n {
		c := u.latest[server]
		if c == nil || c.err == nil {
			return false
		}
		if errors.Is(c.err, labrpc.ErrNoService) || errors.Is(c.err, labrpc.ErrBadType) {
			mismatched++
		}
	}
	return mismatched > n/2
}

// proof returns an error if the first n servers are all unusable or mostly mismatched, or if their
// leader is unusable.
func (u *unusableServers) proof(s *Servers, n int) error {
	if len(u.reasons) == n || u.mostlyMismatched(n) {
		return u.reason()
	}
	if len(u.followers) == 0 {
		return nil
	}
	// Any other server may be a new leader. But then the followers would stop naming the old one
	// within maxLeaderless.
	heardAll := len(u.reasons)+len(u.followers) == n
	leader, known := s.find(u.leader)
	if known && u.hasBadType(leader) && (heardAll || u.last.Sub(u.first) > maxLeaderless) {
		return u.reasons[leader]
	}
	if !known && heardAll { // the leader can only be a server that has never answered
		for server := range n {
			if u.hasBadType(server) {
				return u.reasons[server]
			}
		}
	}
	return nil
}

// check returns the error of proof. If the caller waits for a repair, it logs that once instead.
// No call may be in flight, since that call could still bring the answer.
func (u *unusableServers) check(ctx context.Context, s *Servers, n int) error {
	err := u.proof(s, n)
	if err == nil {
		return nil
	}
	if once, waits := ctx.Value(waitKey{}).(*sync.Once); waits {
		once.Do(func() { slog.Error("no server can answer; still trying", "err", err) })
		return nil
	}
	return err
}
