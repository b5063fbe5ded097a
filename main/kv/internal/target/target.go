// Package target adapts the store to package torture: it starts servers, runs clients, and checks
// their history with package linear.
package target

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"6.824/labrpc/labtest/freeport"
	"6.824/labrpc/tcp"
	"6.824/main/internal/kvproto"
	"6.824/main/internal/torture"
	"6.824/main/kv/internal/cluster"
	"6.824/shardctrler"
)

const (
	replicas = 3
	// maxLog is so small that servers take snapshots every few seconds, and need one after faults.
	maxLog = "65536"
	// attempt is how long a client or an operator waits for an answer.
	attempt = 3 * time.Second
)

// A Store is a cluster of kv servers. It implements [torture.System].
type Store struct {
	groups int // of a sharded store; 0 if it has one group and no controller
	run    *torture.Run
	admin  *cluster.Client
	rand   *rand.Rand     // for replacements
	next   map[string]int // the next ID of each group, by the prefix of its servers' names
	keys   keys

	answered [2]atomic.Int64 // operations of our clients, and of etcd's
	moves    int             // of shards

	mu      sync.Mutex
	etcd    map[string]string // the address of each server's etcd API
	leaders []string
}

// New returns a store with that many groups and a controller, or with one group if groups is 0.
func New(groups int) *Store {
	return &Store{groups: groups, next: map[string]int{}, etcd: map[string]string{}}
}

const controllerPrefix = "c"

// prefixOf returns what the names of all servers in a server's group begin with.
func prefixOf(s *torture.Server) string { return strings.TrimRight(s.Name, "0123456789") }

// Start implements [torture.System].
func (s *Store) Start(ctx context.Context, r *torture.Run) error {
	slog.SetDefault(slog.New(slog.DiscardHandler)) // the clients' complaints about the faults
	s.run, s.rand = r, r.Rand(-3)
	prefixes, gids := []string{"s"}, []int(nil)
	if s.groups > 0 {
		prefixes[0] = controllerPrefix
	}
	for gid := 1; gid <= s.groups; gid++ {
		prefixes, gids = append(prefixes, fmt.Sprintf("g%ds", gid)), append(gids, gid)
	}
	for _, prefix := range prefixes {
		for range replicas {
			if _, err := s.add(prefix); err != nil {
				return err
			}
		}
	}
	var addrs []string
	for _, server := range r.Servers() {
		if err := s.start(server); err != nil {
			return err
		}
		addrs = append(addrs, server.Addr)
	}
	err := s.retry(ctx, func(ctx context.Context) (err error) {
		s.admin, err = cluster.Connect(ctx, addrs, tcp.Security{})
		return err
	})
	if err == nil && s.groups > 0 {
		_, err = s.admin.Join(ctx, gids)
	}
	if err != nil {
		return err
	}
	_, err = s.admin.NewStore().Put(ctx, "ready", "yes")
	return err
}

// retry calls try until it succeeds, each time with a deadline.
func (s *Store) retry(ctx context.Context, try func(context.Context) error) error {
	return torture.Await(ctx, func() error {
		ctx, cancel := context.WithTimeout(ctx, 5*attempt)
		defer cancel()
		return try(ctx)
	})
}

// add makes the next server of a group.
func (s *Store) add(prefix string) (*torture.Server, error) {
	server, err := s.run.Add(fmt.Sprint(prefix, s.next[prefix]))
	if err != nil {
		return nil, err
	}
	s.next[prefix]++
	server.Quiet = prefix == controllerPrefix
	return server, nil
}

// start starts a new server.
func (s *Store) start(server *torture.Server, flags ...string) error {
	etcd, err := freeport.Addr()
	if err != nil {
		return err
	}
	var peers []string
	for _, peer := range s.run.Servers() {
		if prefix := prefixOf(peer); prefix == prefixOf(server) || prefix == controllerPrefix {
			peers = append(peers, peer.Name+"="+peer.Addr)
		}
	}
	server.Args = append([]string{"serve", "-data", server.Dir, "-name", server.Name,
		"-peers", strings.Join(peers, ","), "-listen", server.Listen, "-etcd", etcd,
		"-max-log", maxLog}, flags...)
	if s.groups > 0 {
		server.Args = append(server.Args, "-hash")
	}
	s.mu.Lock()
	s.etcd[server.Name] = etcd
	s.mu.Unlock()
	return server.Start()
}

// Replace implements [torture.System]. Half of the old servers are dead by then, and the others
// are removed while they run.
func (s *Store) Replace(ctx context.Context, old *torture.Server) error {
	if s.rand.IntN(2) == 0 {
		old.Retire()
	} else {
		old.Dismiss()
		defer old.Retire()
	}
	newcomer, err := s.add(prefixOf(old))
	if err != nil {
		return err
	}
	if err := s.start(newcomer, "-join"); err != nil {
		return err
	}
	return s.retry(ctx, func(ctx context.Context) error {
		return s.admin.Change(ctx, []string{newcomer.Name}, []string{old.Name})
	})
}

// Leaders implements [torture.System].
func (s *Store) Leaders() []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.leaders
}

// watch notes the servers' roles in the record when they change, until ctx ends.
func (s *Store) watch(ctx context.Context) {
	noted := map[string]string{}
	for torture.Sleep(ctx, 200*time.Millisecond) {
		asking, cancel := context.WithTimeout(ctx, 500*time.Millisecond)
		var leaders []string
		for _, status := range s.admin.Status(asking) {
			if status.Role == kvproto.Leader {
				leaders = append(leaders, status.Name)
			}
			text := fmt.Sprintf("%s in term %d", status.Role, status.Term)
			if status.Error == "" && text != noted[status.Name] {
				noted[status.Name] = text
				s.run.Event("note", status.Name, text)
			}
		}
		cancel()
		s.mu.Lock()
		s.leaders = leaders
		s.mu.Unlock()
	}
}

// moveShards moves a shard every second until ctx ends, and returns how many moves were
// acknowledged.
func (s *Store) moveShards(ctx context.Context) (moves int) {
	rand, controller := s.run.Rand(-4), s.admin.Controller()
	for torture.Sleep(ctx, time.Second) {
		shard, gid := rand.IntN(shardctrler.NShards), 1+rand.IntN(s.groups)
		moving, cancel := context.WithTimeout(ctx, attempt)
		if _, err := controller.Move(moving, shard, gid); err == nil {
			s.run.Event("note", "", fmt.Sprintf("shard %d is assigned to group %d", shard, gid))
			moves++
		}
		cancel()
	}
	return moves
}

// endpoints returns the addresses of the etcd API at the servers that have not been retired.
func (s *Store) endpoints() (addrs []string) {
	servers := s.run.Servers()
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, server := range servers {
		addrs = append(addrs, s.etcd[server.Name])
	}
	notStarted := func(addr string) bool { return addr == "" }
	return slices.DeleteFunc(addrs, notStarted)
}

// allCaughtUp returns an error unless every server has applied all that its group's leader had
// committed a moment before.
func (s *Store) allCaughtUp(ctx context.Context) error {
	committed := map[int]int{}
	for _, status := range s.admin.Status(ctx) {
		committed[status.Group] = max(committed[status.Group], status.Commit)
	}
	statuses := s.admin.Status(ctx)
	var errs []error
	for _, server := range s.run.Servers() {
		i := slices.IndexFunc(statuses,
			func(st cluster.Status) bool { return st.Name == server.Name })
		if i < 0 {
			return fmt.Errorf("the cluster does not list %s", server.Name)
		}
		if st := statuses[i]; st.Error != "" {
			errs = append(errs, fmt.Errorf("%s: %s", st.Name, st.Error))
		} else if st.Applied < committed[st.Group] {
			errs = append(errs, fmt.Errorf("%s has applied %d of %d entries", st.Name, st.Applied,
				committed[st.Group]))
		}
	}
	return errors.Join(errs...)
}

// Close implements [torture.System].
func (s *Store) Close() {
	if s.admin != nil {
		s.admin.Close()
	}
}
