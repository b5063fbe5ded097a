package server

import (
	"context"
	"sync"
	"time"

	"6.824/kvraft"
	"6.824/kvraft/store"
	"6.824/raft/rsm"
	"6.824/raft/rsm/clerk"
	"6.824/raft/rsm/service"
)

// local executes the requests that a server of an unsharded store gets by the etcd API. It tries
// the server's own replica first. If that fails, it acts as any client does.
type local struct {
	kv      *kvraft.KVServer
	servers *clerk.Servers

	mu      sync.Mutex
	reading bool   // a batch is being executed
	next    *batch // waits for that one; may be nil
}

type reply = service.ResultReply[store.Result]

// A batch is reads that share one confirmation by the leader.
type batch struct {
	ops     []store.Op
	done    chan struct{}
	results []store.Result
	err     error
}

// localTimeout bounds the wait for a leader that may be paused, and replaced by now.
const localTimeout = time.Second

// Read implements store.Service.
func (l *local) Read(ctx context.Context, o store.Op) (store.Result, error) {
	read := l.readAlone
	if o.Kind == store.Get {
		read = l.readInBatch
	}
	if result, err := read(ctx, o); err == nil {
		return result, nil
	}
	args := &service.ReadArgs[store.Op]{Op: o}
	r, _, err := clerk.Ask[reply](ctx, l.servers, clerk.Request{Method: "KVServer.Read",
		Args: args, To: &args.To})
	if err != nil {
		return store.Result{}, err
	}
	return r.Result, nil
}

// readAlone is for a read that may be slow, so that an overloaded replica knows its deadline.
func (l *local) readAlone(ctx context.Context, o store.Op) (store.Result, error) {
	ctx, cancel := context.WithTimeout(ctx, localTimeout)
	defer cancel()
	results, err := l.kv.ReadAll(ctx, []store.Op{o})
	if err != nil {
		return store.Result{}, err
	}
	return results[0], nil
}

// readInBatch never joins a batch that has begun, whose index may be older than a write that its
// client has seen.
func (l *local) readInBatch(ctx context.Context, o store.Op) (store.Result, error) {
	l.mu.Lock()
	if l.next == nil {
		l.next = &batch{done: make(chan struct{})}
	}
	b, i, first := l.next, len(l.next.ops), !l.reading
	b.ops = append(b.ops, o)
	if first {
		l.reading, l.next = true, nil
	}
	l.mu.Unlock()
	if first {
		if next := l.execute(ctx, b); next != nil {
			go l.drain(next)
		}
	}
	select {
	case <-b.done:
	case <-ctx.Done():
		return store.Result{}, ctx.Err()
	}
	if b.err != nil {
		return store.Result{}, b.err
	}
	return b.results[i], nil
}

// execute executes a batch, and returns the next one, which the caller must execute, or nil.
func (l *local) execute(ctx context.Context, b *batch) (next *batch) {
	ctx, cancel := context.WithTimeout(ctx, localTimeout)
	defer cancel()
	b.results, b.err = l.kv.ReadAll(ctx, b.ops)
	close(b.done)
	l.mu.Lock()
	defer l.mu.Unlock()
	next, l.next, l.reading = l.next, nil, l.next != nil
	return next
}

func (l *local) drain(b *batch) {
	for b != nil {
		b = l.execute(context.Background(), b)
	}
}

// session is a client of local, with a session for its writes.
type session struct {
	*local
	*clerk.Session
}

func (l *local) newSession() store.Service {
	return session{l, clerk.NewSession(clerk.Opener(l.servers, "KVServer.Open"))}
}

// Write implements store.Service.
func (s session) Write(ctx context.Context, o store.Op) (result store.Result, err error) {
	err = s.Do(ctx, func(request rsm.Request) (sent int, err error) {
		if _, leads := s.kv.Raft().GetState(); leads {
			if result, err = s.kv.Submit(ctx, request, o); err == nil {
				return 1, nil
			}
			sent++ // the session makes it safe to send the request again
		}
		args := &service.WriteArgs[store.Op]{Request: request, Op: o}
		r, n, err := clerk.Ask[reply](ctx, s.servers, clerk.Request{Method: "KVServer.Write",
			Args: args, To: &args.To, Size: o.Size()})
		if err == nil {
			result = r.Result
		}
		return sent + n, err
	})
	return result, err
}
