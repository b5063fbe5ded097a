package service

import (
	"fmt"
	"sync"
	"time"

	"6.824/main/agreement/step"
)

// Client is a client on the network. [Client.Reply] is its RPC handler.
type Client struct {
	node *step.Node[struct{}]

	mu       sync.Mutex
	value    string        // the answer to the latest operation
	answered chan struct{} // closed when it is there; nil if nobody waits
}

// origin is the time from which request numbers count.
var origin = time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC)

// Dial starts a client. Its request numbers begin at the time in nanoseconds, so replicas don't
// take them for those of an earlier client with the same ID (Castro, Liskov 1999, §4.1). Its clock
// must not be behind that one's.
func Dial(machine step.Config, cfg ClientConfig) (*Client, error) {
	c := &Client{}
	if cfg.Need > cfg.Replicas {
		return nil, fmt.Errorf("%d replicas can't give %d answers", cfg.Replicas, cfg.Need)
	}
	if cfg.Patience <= 0 {
		cfg.Patience = 200 * time.Millisecond
	}
	machine.ID, machine.Observe, machine.Disk = cfg.ID, c.observe, nil
	var err error
	c.node, err = step.Start(machine, func([]struct{}) step.Core[struct{}] {
		return &client{ClientConfig: cfg, request: Request{N: uint64(max(0, time.Since(origin)))}}
	})
	return c, err
}

func (c *Client) observe(event any) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if done, ok := event.(Done); ok && c.answered != nil {
		c.value = done.Value
		close(c.answered)
		c.answered = nil
	}
}

// Do executes an operation and returns the value that was read or replaced. It takes as long as
// the replicas do; it reports false if the client was closed meanwhile. Only one goroutine may
// call it.
func (c *Client) Do(op Op) (value string, ok bool) {
	answered := make(chan struct{})
	c.mu.Lock()
	c.answered = answered
	c.mu.Unlock()
	c.node.Submit(&op)
	if !c.node.Wait(answered) {
		return "", false
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.value, true
}

// Reply is an RPC: it receives a replica's answer.
func (c *Client) Reply(r *Reply) { c.node.Receive(r.From, r) }

// Close stops the client.
func (c *Client) Close() { c.node.Close() }

// Envelope takes any message of a named cluster.
func (c *Client) Envelope(e *step.Envelope) { c.node.Open(e, c) }

// Membership implements [step.Member].
func (c *client) Membership() step.Membership {
	return step.Membership{Replicas: c.Replicas}
}
