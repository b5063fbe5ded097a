package main

import (
	"context"
	"encoding/json"
	"fmt"

	"6.824/labrpc"
	"6.824/raft"
	"6.824/raft/rsm"
	"6.824/raft/rsm/clerk"
)

// This file has the README's counter.

type total struct{ N int }

func (t *total) Apply(n int) int               { t.N += n; return t.N }
func (t *total) Read(int) int                  { return t.N }
func (t *total) Restore(snapshot []byte) error { return json.Unmarshal(snapshot, t) }
func (t *total) Capture() func() ([]byte, error) {
	now := *t
	return func() ([]byte, error) { return json.Marshal(now) }
}

// Counter is a replica. Its name is that of the RPC service.
type Counter struct{ *clerk.Service[int, int] }

// countWithClients has clients that add 1 in every round, and then checks the sum.
func countWithClients(w *world) error {
	err := startService(w, "counter", func(_ string, peers []*labrpc.ClientEnd, me int) replica {
		c := rsm.Config{Servers: peers, Me: me, Persister: raft.MakePersister()}
		c.MaxRaftState = 4096
		return &Counter{clerk.NewService(&total{}, c, seed)}
	})
	if err != nil {
		return err
	}
	ctx := context.Background()
	newClient := func(name string) *clerk.Client[int, int] {
		return clerk.NewClient[int, int]("Counter", w.dial(name, "counter"))
	}
	err = w.eachClient(func(name string) error {
		client := newClient(name)
		return w.eachRound(func() error {
			_, err := client.Write(ctx, 1)
			return err
		})
	})
	if err != nil {
		return err
	}
	sum, err := newClient("reader").Read(ctx, 0)
	if err == nil && sum != w.operations() {
		return fmt.Errorf("the sum is %d after %d additions", sum, w.operations())
	}
	return err
}
