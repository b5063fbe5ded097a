package main

import (
	"errors"
	"fmt"
	"sync/atomic"

	"6.824/labrpc"
)

// Echo is an RPC service that counts its calls.
type Echo struct{ handled atomic.Int64 }

// Repeat replies with its argument.
func (e *Echo) Repeat(text, reply *string) {
	*reply = *text
	e.handled.Add(1)
}

// callEcho calls a server in each way that waits for a reply.
func callEcho(w *world) error {
	return countCalls(w, 4, func(end *labrpc.ClientEnd) error {
		ended := make(chan error, 2)
		done := func(err error) { ended <- err }
		end.Go("Echo.Repeat", &w.value, new(string), done)
		end.Begin("Echo.Repeat", &w.value, new(string), done)
		var reply string
		if !end.Call("Echo.Repeat", &w.value, &reply) || reply != w.value {
			return errors.New("a call has failed, or has another reply")
		}
		return errors.Join(end.Do("Echo.Repeat", &w.value, &reply), <-ended, <-ended)
	})
}

// callWithoutCallback makes calls whose outcome nobody waits for.
func callWithoutCallback(w *world) error {
	return countCalls(w, 2, func(end *labrpc.ClientEnd) error {
		end.Go("Echo.Repeat", &w.value, new(string), nil)
		end.Begin("Echo.Repeat", &w.value, new(string), nil)
		return nil
	})
}

// countCalls makes some calls in each round, and then checks the network's counts.
func countCalls(w *world, callsPerRound int, round func(*labrpc.ClientEnd) error) error {
	echo := &Echo{}
	w.serve("echo", echo)
	err := w.eachClient(func(name string) error {
		end := w.net.Dial(name, "echo")
		return w.eachRound(func() error { return round(end) })
	})
	if err != nil {
		return err
	}
	calls := callsPerRound * w.operations()
	await(func() bool { return echo.handled.Load() == int64(calls) })
	if w.net.GetCount("echo") != calls || w.net.GetTotalCount() != calls {
		return fmt.Errorf("after %d calls, GetCount is %d and GetTotalCount is %d", calls,
			w.net.GetCount("echo"), w.net.GetTotalCount())
	}
	if sent := w.net.GetTotalBytes(); sent < int64(calls*w.size) {
		return fmt.Errorf("after %d calls of %d bytes, GetTotalBytes is %d", calls, w.size, sent)
	}
	return nil
}
