package main

import (
	"context"
	"encoding/json"
	"time"

	"6.824/raft/replicated"
)

// total is the state machine. Its operation is a number to add, and its result the new total.
type total struct{ N int }

func (t *total) Apply(n int) int { t.N += n; return t.N }
func (t *total) Read(int) int    { return t.N }
func (t *total) Restore(snapshot []byte) error {
	*t = total{}
	return json.Unmarshal(snapshot, t)
}
func (t *total) Capture() func() ([]byte, error) {
	now := *t // Apply goes on while the snapshot is encoded
	return func() ([]byte, error) { return json.Marshal(now) }
}

var counter = replicated.Service[int, int]{ // the types of operations and results
	Name:  "counter",
	Addrs: []string{"127.0.0.1:7000", "127.0.0.1:7001", "127.0.0.1:7002"},
}

// serve runs server 0, 1 or 2 on its own folder, until ctx ends or the server fails.
func serve(ctx context.Context, me int, dir string) error {
	return counter.Serve(ctx, &total{}, me, dir)
}

func add(ctx context.Context, n int) (sum int, err error) {
	client, err := counter.Dial()
	if err != nil {
		return 0, err
	}
	defer client.Close()
	ctx, cancel := context.WithTimeout(ctx, 10*time.Second) // it retries until then
	defer cancel()
	return client.Write(ctx, n) // calls Apply; client.Read calls Read
}
