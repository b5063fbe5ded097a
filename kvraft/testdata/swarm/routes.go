package swarm

import (
	"context"
	"errors"
	"fmt"

	"github.com/stretchr/testify/assert"

	"6.824/kvraft"
	"6.824/kvraft/store"
	"6.824/labrpc/labtest/linear"
	"6.824/labrpc/labtest/sim"
	"6.824/raft/rsm"
	"6.824/raft/rsm/service"
)

// A client has the connections and sessions that one or more users share.
type client struct {
	remote       store.Service
	begun, ended int // writes by remote

	// The session for writes at a server.
	writing bool
	last    rsm.Request
	expired bool
}

// serviceFor returns the service that executes a request.
func (s *Run) serviceFor(a *sim.Actor, q request) store.Service {
	entry := s.Services[0]
	d := entry.Dialer(linear.ClientName(q.Client))
	switch q.Route {
	case noServers:
		d.Ends = nil
		return s.NewClient(d).Service()
	case otherCluster:
		c := s.NewClient(d)
		c.Expect(1)
		return c.Service()
	}
	if s.clients[q.Client] == nil {
		c := s.NewClient(d)
		c.Follow(d.DialID)
		if leader := entry.server(entry.leader()); leader != nil && q.Client%2 == 0 {
			c.Expect(leader.Raft().Identity().Cluster)
		}
		s.clients[q.Client] = &client{remote: c.Service()}
	}
	if q.Route == atServer {
		server, _ := entry.server(q.Server).(*kvraft.KVServer)
		return local{s, a, server, s.clients[q.Client]}
	}
	return s.clients[q.Client].remote
}

// local executes operations in a server's own process. It makes one attempt at each.
type local struct {
	*Run
	actor  *sim.Actor
	server *kvraft.KVServer // nil if the machine is down
	*client
}

// errUnavailable marks the errors that any server may return to a caller in its own process.
var errUnavailable = errors.New("the server is unavailable")

func (l local) Read(ctx context.Context, op store.Op) (store.Result, error) {
	if l.server == nil {
		return store.Result{}, errUnavailable
	}
	results, err := l.server.ReadAll(ctx, []store.Op{{Kind: store.Get, Key: "absent"}, op})
	if err != nil {
		return store.Result{}, l.mark(err)
	}
	assert.Equal(l, store.NoKey, results[0].Err, "the first result of ReadAll")
	return results[1], nil
}

func (l local) Write(ctx context.Context, op store.Op) (store.Result, error) {
	if l.server == nil || l.writing || ctx.Err() != nil {
		return store.Result{}, errUnavailable
	}
	l.writing = true
	defer func() { l.writing = false }()
	if l.expired || l.last.Session == 0 {
		var opened service.OpenReply
		l.server.Open(&service.OpenArgs{Closes: l.last.Session}, &opened)
		if opened.Refusal == service.WrongLeader || opened.Refusal == service.Busy {
			return store.Result{}, errUnavailable
		} else if opened.Refusal != "" {
			return store.Result{}, errors.New(string(opened.Refusal))
		}
		l.last = rsm.Request{Session: opened.Session}
	}
	l.last.Seq++
	result, err := l.server.Submit(ctx, l.last, op)
	l.actor.Yield()
	l.expired = errors.Is(err, rsm.ErrSessionExpired)
	if err != nil && !rsm.Refused(err) && !errors.Is(err, rsm.ErrSessionDropped) {
		err = fmt.Errorf("%w: %w", kvraft.ErrMaybe, err)
	}
	return result, l.mark(err)
}

// mark adds errUnavailable to the errors that need no other explanation.
func (l local) mark(err error) error {
	if errors.Is(err, rsm.ErrWrongLeader) || errors.Is(err, rsm.ErrStopped) ||
		errors.Is(err, rsm.ErrBusy) || errors.Is(err, rsm.ErrSessionExpired) && l.fewSessions {
		return fmt.Errorf("%w: %w", errUnavailable, err)
	}
	return err
}
