// Package host has what all real servers on Raft share: those of package replicated, and those of
// the command kv. It is not a stable API.
package host

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"maps"
	"net"
	"slices"
	"strconv"

	"6.824/labrpc"
	"6.824/labrpc/tcp"
	"6.824/raft"
	"6.824/raft/rsm"
)

// MaxLog is the usual bound of the log, in bytes. A server takes a snapshot at half of it.
const MaxLog = 16 << 20

// CheckAddr returns an error unless other processes can dial a server's address.
func CheckAddr(name, addr string) error {
	host, port, _ := net.SplitHostPort(addr)
	if n, err := strconv.ParseUint(port, 10, 16); err != nil || n == 0 || host == "" ||
		net.ParseIP(host).IsUnspecified() {
		return fmt.Errorf("%s=%.99q is no HOST:PORT that others can dial", name, addr)
	}
	return nil
}

// CheckAddrs returns an error unless each server, by name, has a valid address of its own.
func CheckAddrs(addrs map[string]string) error {
	owners := map[string]string{}
	for _, name := range slices.Sorted(maps.Keys(addrs)) {
		addr := addrs[name]
		if err := CheckAddr(name, addr); err != nil {
			return err
		}
		if owners[addr] != "" {
			return fmt.Errorf("%s and %s have one address, %s", owners[addr], name, addr)
		}
		owners[addr] = name
	}
	return nil
}

// Configure makes a replica log its elections and failures, and take fewer snapshots as its state
// grows.
func Configure(c *rsm.Config, logger *slog.Logger) {
	c.Logger, c.LogRatio = logger, 0.5
	lastTerm, led := 0, false
	c.Raft.ObserveRole = func(term int, leads bool) {
		switch {
		case leads:
			logger.Info("elected leader", "term", term)
		case led:
			logger.Info("no longer the leader", "term", term)
		case term > lastTerm:
			logger.Info("new term", "term", term)
		default:
			logger.Info("leader lost, or membership changed", "term", term)
		}
		lastTerm, led = term, leads
	}
}

// Serve answers the peers of a Raft, and the clients of the services in s. It returns nil when ctx
// ends, or else the reason that the Raft or the listener has failed. The caller then kills the
// replica, and closes the node.
func Serve(ctx context.Context, node *tcp.Node, l net.Listener, rf *raft.Raft,
	s tcp.Services) error {
	s.Peers = labrpc.MakeServer()
	s.Peers.AddService(labrpc.MakeService(rf))
	served := make(chan error, 1)
	go func() { served <- node.Serve(l, s) }()
	select {
	case <-ctx.Done():
		return nil
	case <-rf.Done():
		return cmp.Or(rf.Err(), rsm.ErrStopped)
	case err := <-served:
		return fmt.Errorf("serving %s: %w", l.Addr(), cmp.Or(err, net.ErrClosed))
	}
}
