package server

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"slices"
	"strconv"

	"golang.org/x/sync/errgroup"

	"6.824/kvraft/store"
	"6.824/labrpc/tcp"
	"6.824/main/internal/kvproto"
	"6.824/main/internal/secure"
	"6.824/main/kv/internal/cluster"
	"6.824/main/kv/internal/etcdapi"
	"6.824/main/kv/internal/status"
)

// Ports are the listeners of a server. Those that are off are nil.
type Ports struct {
	Peers, Etcd, HTTP net.Listener
	httpHost          string // the host in the flag -http
}

// Listen opens all ports or none.
func Listen(security tcp.Security, peers, etcd, http string) (p Ports, err error) {
	open := func(l *net.Listener, what, addr string) {
		if addr == Off || err != nil {
			return
		}
		if *l, err = security.Listen(addr); err != nil {
			*l, err = nil, fmt.Errorf("the port for %s: %w", what, err)
		}
	}
	open(&p.Peers, "peers (-listen)", peers)
	open(&p.Etcd, "the etcd API (-etcd)", etcd)
	open(&p.HTTP, "the status page (-http)", http)
	p.httpHost, _, _ = net.SplitHostPort(http)
	if err != nil {
		p.Close()
	}
	return p, err
}

// Close closes all ports.
func (p Ports) Close() {
	for _, l := range []net.Listener{p.Peers, p.Etcd, p.HTTP} {
		if l != nil {
			l.Close()
		}
	}
}

// Front is the etcd API and the status page of a server.
type Front struct {
	Name     string        // of the cluster
	ID       func() uint64 // see etcdapi.Config.ClusterID; if nil, the name must be unique
	Store    store.Service
	Plain    bool // see etcdapi.Config
	Self     func() kvproto.Status
	Book     *cluster.Book
	Security tcp.Security
}

// Serve serves the ports Etcd and HTTP until ctx ends or one of them fails.
func (f Front) Serve(ctx context.Context, ports Ports) error {
	group, ctx := errgroup.WithContext(ctx)
	if f.ID == nil {
		f.ID = func() uint64 { return etcdapi.IDOf(f.Name) }
	}
	api := etcdapi.New(etcdapi.Config{Store: store.NewClient(f.Store), Plain: f.Plain,
		ClusterID: f.ID, Status: source{f}, TLS: secure.ServerTLS(f.Security)})
	if ports.Etcd != nil {
		group.Go(func() error { return api.Serve(ports.Etcd) })
	}
	if ports.HTTP != nil {
		page := status.Handler(f.Name, source{f}, api.Metrics())
		page.HandleFunc("GET /health", api.Health)
		var pages http.Handler = page
		if f.Security.Certs == nil && isLoopback(ports.HTTP) {
			pages = status.OnlyLocalNames(page, ports.httpHost)
		}
		group.Go(func() error {
			return status.Serve(ctx, ports.HTTP, secure.ServerTLS(f.Security), pages)
		})
	}
	<-ctx.Done()
	api.Close()
	return group.Wait()
}

func isLoopback(l net.Listener) bool {
	addr, isTCP := l.Addr().(*net.TCPAddr)
	return isTCP && addr.IP.IsLoopback()
}

// source implements status.Source.
type source struct{ front Front }

func (s source) Self() status.Member { return member(s.front.Self()) }

func (s source) Cluster(ctx context.Context) (c status.Cluster) {
	var group errgroup.Group
	if s.front.Self().Group != kvproto.Unsharded {
		group.Go(func() error {
			config, err := s.front.Book.NewController(0).Query(ctx, -1)
			if err == nil {
				c.Config, c.Shards = config.Num, slices.Clone(config.Shards[:])
			}
			return err
		})
	}
	for _, server := range s.front.Book.Status(ctx) {
		c.Members = append(c.Members, member(server))
	}
	_ = group.Wait() // without a controller, the page has no shards
	return c
}

func member(s kvproto.Status) status.Member {
	m := status.Member{Name: s.Name, PeerAddr: s.Addr, ClientAddr: s.Etcd, StatusAddr: s.HTTP,
		Error: s.Error, Membership: s.Membership}
	if s.Error != "" {
		return m
	}
	r := status.Replica{Role: s.Role, Leader: s.Leader, Learner: s.Role == kvproto.Joining,
		Term: s.Term, SnapshotIndex: s.Snapshot, Applied: s.Applied, CommitIndex: s.Commit,
		LastIndex: s.Last, DiskBytes: s.Bytes}
	if s.Group == kvproto.Controller {
		r.Group = "controller"
	} else if s.Group != kvproto.Unsharded {
		r.Group = strconv.Itoa(s.Group)
	}
	m.Replicas = append(m.Replicas, r)
	return m
}
