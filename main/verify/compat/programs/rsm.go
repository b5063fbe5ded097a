package main

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"6.824/raft"
	"6.824/raft/rsm"
)

// This file has the programs that call an rsm.Server directly.

// A tally is a state machine that counts its operations.
type tally struct{ total }

const (
	attemptTime   = time.Second // after which a caller of Submit tries again
	slowOperation = "slow"      // takes longer than that to apply
)

func (t *tally) Apply(op string) int {
	if op == slowOperation {
		time.Sleep(3 * attemptTime / 2)
	}
	return t.total.Apply(1)
}

// A tallyServer is the leader of a cluster, and its state machine.
type tallyServer struct {
	*rsm.Server[string, int]
	machine *tally
}

func startTally(w *world) (tallyServer, error) {
	var servers []tallyServer
	var peers []*raft.Raft
	for me, name := range serverNames("tally") {
		c := rsm.Config{Servers: w.dial(name, "tally"), Me: me, Persister: raft.MakePersister(),
			MaxRaftState: 128 * miB}
		seed(&c)
		machine := &tally{}
		server := rsm.Start(machine, c)
		w.serve(name, server.Raft())
		servers = append(servers, tallyServer{server, machine})
		peers = append(peers, server.Raft())
	}
	return servers[leader], w.electLeader(peers)
}

// checkCount returns an error unless the machine has executed so many operations.
func (s tallyServer) checkCount(want int) error {
	var got int
	err := s.Read(context.Background(), func() { got = s.machine.N })
	if err == nil && got != want {
		return fmt.Errorf("%d operations were executed instead of %d", got, want)
	}
	return err
}

// backoff is a caller's pause after ErrBusy.
const backoff = 200 * time.Millisecond

// whileBusy repeats a call until its error is not ErrBusy.
func whileBusy(call func(context.Context) error) error {
	for {
		err := call(context.Background())
		if !errors.Is(err, rsm.ErrBusy) {
			return err
		}
		time.Sleep(backoff)
	}
}

func (s tallyServer) open() (session int64, err error) {
	err = whileBusy(func(ctx context.Context) error {
		session, err = s.Open(ctx, 0)
		return err
	})
	return session, err
}

// submit executes an operation. It repeats the request while the outcome is unknown, and makes a
// new request after a refusal, which promises that the operation won't be executed.
func (s tallyServer) submit(request *rsm.Request, op string) error {
	request.Seq++
	for {
		ctx, cancel := context.WithTimeout(context.Background(), attemptTime)
		_, err := s.Submit(ctx, *request, op)
		cancel()
		if errors.Is(err, context.DeadlineExceeded) {
			continue
		}
		if !errors.Is(err, rsm.ErrBusy) {
			return err
		}
		if rsm.Refused(err) {
			request.Seq++
		}
		time.Sleep(backoff)
	}
}

// submitWithRetries has clients that each open a session and submit operations. Each operation
// must be executed once.
func submitWithRetries(w *world) error {
	s, err := startTally(w)
	if err != nil {
		return err
	}
	err = w.eachClient(func(string) error {
		session, err := s.open()
		if err != nil {
			return err
		}
		request := rsm.Request{Session: session}
		return w.eachRound(func() error { return s.submit(&request, w.value) })
	})
	if err != nil {
		return err
	}
	return s.checkCount(w.operations())
}

// retryInCrowd submits an operation that takes longer than an attempt. While it is in flight, the
// load's clients fill the server with others.
func retryInCrowd(w *world) error {
	s, err := startTally(w)
	if err != nil {
		return err
	}
	session, err := s.open()
	if err != nil {
		return err
	}
	submitted := make(chan error, 1)
	go func() { submitted <- s.submit(&rsm.Request{Session: session}, slowOperation) }()
	time.Sleep(attemptTime / 2)
	if err := errors.Join(s.proposeAll(w), <-submitted); err != nil {
		return err
	}
	return s.checkCount(w.operations() + 1)
}

// callUntilAccepted makes a call for each operation of the load, and repeats it after ErrBusy.
func callUntilAccepted(w *world, call func(context.Context) error) error {
	return w.eachClient(func(string) error {
		return w.eachRound(func() error { return whileBusy(call) })
	})
}

func (s tallyServer) proposeAll(w *world) error {
	return callUntilAccepted(w, func(ctx context.Context) error {
		_, err := s.Propose(ctx, w.value)
		return err
	})
}

// proposeUntilAccepted executes operations without sessions.
func proposeUntilAccepted(w *world) error {
	s, err := startTally(w)
	if err != nil {
		return err
	}
	if err := s.proposeAll(w); err != nil {
		return err
	}
	return s.checkCount(w.operations())
}

// readUntilAnswered makes linearizable reads.
func readUntilAnswered(w *world) error {
	s, err := startTally(w)
	if err != nil {
		return err
	}
	return callUntilAccepted(w, func(ctx context.Context) error { return s.Read(ctx, func() {}) })
}

// openSessions opens a session for each operation. Then a session must still work after the
// opening of as many others as the default leaves room for.
func openSessions(w *world) error {
	s, err := startTally(w)
	if err != nil {
		return err
	}
	const defaultMaxSessions = 1 << 16
	var opened, oldestKept atomic.Int64
	err = callUntilAccepted(w, func(ctx context.Context) error {
		session, err := s.Open(ctx, 0)
		if err != nil {
			return err
		}
		// Concurrent calls return in any order, so this allows for one opening by each client.
		later := int64(w.operations()) - opened.Add(1)
		if later == int64(defaultMaxSessions-w.clients) {
			oldestKept.Store(session)
		}
		return nil
	})
	if err != nil {
		return err
	}
	return s.submit(&rsm.Request{Session: oldestKept.Load()}, w.value)
}
