//go:build unix

package main

import (
	"context"
	"crypto/tls"
	"encoding/pem"
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"
	clientv3 "go.etcd.io/etcd/client/v3"

	"6.824/labrpc/tcp"
	"6.824/main/internal/command"
	"6.824/main/internal/kvproto"
	"6.824/main/kv/internal/cluster"
	"6.824/raft/rsm/clerk"
)

func TestMistakesLoseNothing(t *testing.T) {
	u := newUser(t)
	own := "-etcd off -name s0 -peers s0=" + u.servers
	s := u.serve("-data a -cluster one " + own)
	u.ok("put key kept")
	require.Contains(t, u.run(command.Failure, "serve -data b "+own), "address already in use")
	require.Equal(t, "kept\n", u.ok("get key -servers s0="+u.servers))
	require.Zero(t, u.signal(s, syscall.SIGTERM))

	record := filepath.Join(u.dir, "a", "server.json")
	before, err := os.ReadFile(record)
	require.NoError(t, err)
	for flags, reason := range map[string]string{
		"-data a -cluster two":                      `belongs to cluster "one"`,
		"-data a -name s1":                          "belongs to server s0",
		"-data a -hash":                             "without -hash",
		"-data a -heartbeat 1h":                     "must be less",
		"-data a -listen 0.0.0.0:0":                 "-insecure",
		"-data a -etcd 0.0.0.0:0":                   "-insecure",
		"-data a -http 0.0.0.0:0":                   "-insecure",
		"-data a -peers s1=" + u.servers + ",c0=x:": "no HOST:PORT",
		"-data a -peers c0=" + freeAddr(t):          "can't be in one cluster",
		"-data . " + own:                            "is not empty",
		"-data b":                                   "needs -name and -peers",
		"-data b " + own + ",s2=" + freeAddr(t):     "lacks s1",
		"-data b " + own + ",s1=" + u.servers:       "have one address",
		"-data b -join " + own:                      "needs a running server",
	} {
		require.Contains(t, u.run(command.Failure, "serve "+flags), reason)
	}
	require.Contains(t, u.run(command.Failure, "up -data a"), "is not empty")
	for _, line := range []string{"", "fly", "serve", "get", "get a b", "put a", "put a -1",
		"groups move 1", "members replace s0", "up -data c -groups 99", "up -data c -hash"} {
		u.run(command.CannotRun, line)
	}
	for _, dir := range []string{"b", "c"} {
		require.NoDirExists(t, filepath.Join(u.dir, dir))
	}
	require.Contains(t, u.run(command.CannotRun, "put n -5"), "put -- before")

	silent, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	defer silent.Close()
	put := u.start(u.kv("put key lost -timeout 3m -servers " + silent.Addr().String()))
	conn, err := silent.Accept()
	require.NoError(t, err)
	defer conn.Close()
	require.Equal(t, command.Failure, u.signal(put, syscall.SIGINT))
	require.Equal(t, "kv: interrupted\n", put.output())
	require.ErrorIs(t, interrupted(errors.Join(clerk.ErrMaybe, context.Canceled)), clerk.ErrMaybe)

	after, err := os.ReadFile(record)
	require.NoError(t, err)
	require.Equal(t, string(before), string(after))

	newer := strings.Replace(string(before), `"version": 1`, `"version": 2`, 1)
	for text, reason := range map[string]string{newer: "newer", "{": "damaged"} {
		require.NoError(t, os.WriteFile(record, []byte(text), 0o600))
		require.Contains(t, u.run(command.Failure, "serve -data a"), reason)
	}
	require.NoError(t, os.WriteFile(record, before, 0o600))
	u.serve("-data a")
	require.Equal(t, "kept\n", u.ok("get key"))
}

// growByList stores a key at a single server, and stops it. It returns the flags with which a
// server starts as one of three.
func growByList(t *testing.T, u *user) (flagsOf func(name string) string) {
	alone := u.serve("-data s0 -etcd off -name s0 -peers s0=" + u.servers)
	u.ok("put key kept")
	require.Zero(t, u.signal(alone, syscall.SIGTERM))
	peers := fmt.Sprintf("s0=%s,s1=%s,s2=%s", u.servers, freeAddr(t), freeAddr(t))
	return func(name string) string {
		return fmt.Sprintf("-etcd off -data %s -name %[1]s -peers %s", name, peers)
	}
}

func TestNewcomersOfALongerListStop(t *testing.T) {
	u := newUser(t)
	flagsOf := growByList(t, u)
	require.Contains(t, u.serve(flagsOf("s0")).output(), "kv members add")
	require.Contains(t, u.run(command.Failure, "serve "+flagsOf("s1")), "kv members add")

	u.join("s1", "s0")
	u.ok("members add s1")
	require.Equal(t, "kept\n", u.ok("get key"))
}

func TestNewcomersOfALongerListFoundNoSecondStore(t *testing.T) {
	u := newUser(t)
	flagsOf := growByList(t, u)
	newcomers := []*process{u.serve(flagsOf("s1")), u.serve(flagsOf("s2"))}
	u.ready(newcomers[0], "waiting_for=[s0]")
	u.serve(flagsOf("s0"))
	for _, s := range newcomers {
		require.Equal(t, command.Failure, u.wait(s))
		require.Contains(t, s.output(), "kv members add")
	}
	require.Equal(t, "kept\n", u.ok("get key"))
}

func TestStatusPagesOnLoopbackRefuseOtherHostNames(t *testing.T) {
	u := newUser(t)
	addr := freeAddr(t)
	u.serve("-data a -etcd off -name s0 -peers s0=" + u.servers + " -http " + addr)
	client := http.Client{Transport: new(http.Transport), Timeout: patience}
	for _, path := range []string{"/", "/status.json", "/metrics", "/debug/pprof/heap"} {
		for host, status := range map[string]int{
			addr: http.StatusOK, "localhost": http.StatusOK, "other.example": http.StatusForbidden,
		} {
			request, err := http.NewRequest(http.MethodGet, "http://"+addr+path, nil)
			require.NoError(t, err)
			request.Host = host
			r, err := client.Do(request)
			require.NoError(t, err)
			require.NoError(t, r.Body.Close())
			require.Equal(t, status, r.StatusCode, host+path)
		}
	}
}

func TestFailingDiskEndsTheServer(t *testing.T) {
	u := newUser(t)
	limited := exec.Command("sh", append([]string{"-c", `ulimit -f 8192 && exec "$@"`, "sh"},
		u.kv("serve -data a -etcd off -name s0 -peers s0="+u.servers).Args...)...)
	s := u.ready(u.start(limited), "ready ")
	c, err := cluster.Connect(t.Context(), []string{u.servers}, tcp.Security{})
	require.NoError(t, err)
	defer c.Close()
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	go func() { <-s.done; cancel() }()
	client, acknowledged := c.NewStore(), 0
	for ; acknowledged < 100; acknowledged++ {
		_, err := client.Put(ctx, fmt.Sprint(acknowledged), strings.Repeat("x", 1<<18))
		if err != nil {
			break
		}
	}
	require.Equal(t, command.Failure, u.wait(s))
	require.Regexp(t, `(?m)^kv: .*file too large`, s.output())
	require.Positive(t, acknowledged)
	u.serve("-data a")
	require.Len(t, u.ok("get -raw", fmt.Sprint(acknowledged-1)), 1<<18)
}

// A server that restarts at another address tells the others, which remember it.
func TestServerMoves(t *testing.T) {
	u := newUser(t)
	addrs := []string{u.servers, freeAddr(t), freeAddr(t)}
	u.servers = strings.Join(addrs, ",")
	var servers []*process
	for i := range addrs {
		servers = append(servers, u.serve(fmt.Sprintf("-data %d -name s%[1]d -etcd off "+
			"-peers s0=%s,s1=%s,s2=%s", i, addrs[0], addrs[1], addrs[2])))
	}
	u.ok("put key kept")
	u.awaitID("1")
	u.signal(servers[1], syscall.SIGKILL)
	u.signal(servers[2], syscall.SIGKILL)
	u.servers = addrs[0]
	require.Contains(t, u.run(command.Failure, "get key -timeout 1s"), "no ")
	moved := freeAddr(t)
	servers[1] = u.serve("-data 1 -peers s1=" + moved)
	require.Equal(t, moved, u.server("s1").Addr)
	require.Equal(t, "kept\n", u.ok("get key"))

	u.signal(servers[0], syscall.SIGKILL)
	u.signal(servers[1], syscall.SIGKILL)
	u.ready(u.start(exec.Command(servers[0].Path, servers[0].Args[1:]...)), "ready ")
	require.Equal(t, moved, u.status()[1].Addr, "an old command line has overruled the book")
}

func TestCertificates(t *testing.T) {
	u := newUser(t)
	u.run(0, "certs -o certs s0=127.0.0.1 s1=127.0.0.1 -client admin -client app")
	u.serve("-data a -certs certs -etcd off -name s0 -peers s0=" + u.servers)
	u.ok("put -certs certs -as app key kept")
	require.Contains(t, u.run(command.Failure, "get key"), "certificates")
	u.serve("-data b -certs certs -etcd off -name s1 -join -peers s1=" + freeAddr(t) +
		",s0=" + u.servers)
	require.Contains(t, u.run(command.Failure, "members add s1 -certs certs -as app"), `"admin"`)

	certs, err := tcp.LoadCerts(filepath.Join(u.dir, "certs"), "app")
	require.NoError(t, err)
	c, err := cluster.Connect(t.Context(), []string{u.servers}, tcp.Security{Certs: certs})
	require.NoError(t, err)
	defer c.Close()
	require.ErrorIs(t, c.End("s0").Do("Admin.Change", &kvproto.ChangeArgs{Add: []int{1}},
		new(kvproto.ChangeReply)), tcp.ErrRefused)
	require.ErrorIs(t, c.End("s0").Do("Admin.Gossip", &kvproto.Gossip{}, new(kvproto.Gossip)),
		tcp.ErrRefused)

	u.ok("members add s1 -certs certs")
	u.ok("members remove s0 -certs certs")
	require.Equal(t, "kept\n", u.ok("get key -certs certs"))
}

// A wrong address leads to another cluster with the same name.
func TestClustersDoNotMixTheirAddresses(t *testing.T) {
	u := newUser(t)
	u.serve("-data a -etcd off -name s0 -peers s0=" + u.servers)
	other := freeAddr(t)
	u.serve("-data b -etcd off -name s0 -peers s0=" + other)
	u.ok("put key b -servers " + other)
	var store uint64
	u.await("b knows its ID", func() bool {
		d, err := cluster.Discover(t.Context(), "", []string{other}, tcp.Security{})
		require.NoError(t, err)
		store = d.Store
		return store != 0
	})
	node, err := tcp.New(tcp.Config{Cluster: "kv", Name: "s1"})
	require.NoError(t, err)
	defer node.Close()
	gossip := &kvproto.Gossip{Store: store,
		Entries: kvproto.Entries{"s1": {Addr: freeAddr(t), Version: 1}}}
	for addr, servers := range map[string]int{u.servers: 1, other: 2} {
		require.NoError(t, node.Dial("s0", addr).Do("Admin.Gossip", gossip, new(kvproto.Gossip)))
		d, err := cluster.Discover(t.Context(), "", []string{addr}, tcp.Security{})
		require.NoError(t, err)
		require.Len(t, d.Entries, servers)
	}
}

func TestHelpListsEveryCommand(t *testing.T) {
	u := newUser(t)
	for _, line := range []string{"help", "help -h", "help help", "-h --help"} {
		require.Equal(t, usage, u.run(command.Success, line))
	}
	for name := range commands {
		require.Contains(t, usage, "\n  "+name+" ")
	}
	require.Contains(t, u.run(command.Success, "help get"), "usage: kv get")
}

func TestEtcdClientsGetHostNamesAndAnIDOfTheirCluster(t *testing.T) {
	u := newUser(t)
	ids := map[uint64]bool{}
	for _, dir := range []string{"a", "b"} {
		api := strings.Replace(freeAddr(t), "127.0.0.1", "localhost", 1)
		u.servers = freeAddr(t)
		u.serve("-data " + dir + " -etcd " + api + " -name s0 -peers s0=" + u.servers)
		u.ok("put key value")
		ctx, etcd := u.etcd(api)
		list, err := etcd.MemberList(ctx)
		require.NoError(t, err)
		require.Equal(t, []string{"http://" + api}, list.Members[0].ClientURLs)
		require.Contains(t, u.ok("members"), api)
		ids[list.Header.ClusterId] = true
	}
	require.Len(t, ids, 2)
	require.NotContains(t, ids, uint64(0))
}

func TestEveryPortPresentsARenewedCertificate(t *testing.T) {
	u := newUser(t)
	u.run(0, "certs -o certs s0 -client app")
	api, page, dir := freeAddr(t), freeAddr(t), filepath.Join(u.dir, "certs")
	u.serve("-data a -certs certs -name s0 -etcd " + api + " -http " + page + " -peers s0=" +
		u.servers)
	require.NoError(t, errors.Join(os.Remove(dir+"/s0.pem"), os.Remove(dir+"/s0-key.pem")))
	u.ok("put -certs certs -as app key value")
	u.run(0, "certs -o certs s0")
	renewed, _ := pem.Decode([]byte(u.read("certs/s0.pem")))
	certs, err := tcp.LoadCerts(dir, "app")
	require.NoError(t, err)
	config := tcp.Security{Certs: certs}.ClientTLS()
	for _, addr := range []string{u.servers, api, page} {
		c, err := tls.Dial("tcp", addr, config)
		require.NoError(t, err)
		require.Equal(t, renewed.Bytes, c.ConnectionState().PeerCertificates[0].Raw)
		c.Close()
	}

	etcd, err := clientv3.New(clientv3.Config{Endpoints: []string{api}, TLS: config.Clone()})
	require.NoError(t, err)
	defer etcd.Close()
	_, err = etcd.Get(t.Context(), "key")
	require.NoError(t, err)
	web := &http.Client{Transport: &http.Transport{TLSClientConfig: config,
		ForceAttemptHTTP2: true, DisableKeepAlives: true}} // it offers both, as curl does
	for _, addr := range []string{api, page} {
		response, err := web.Get("https://" + addr + "/health?serializable=true")
		require.NoError(t, err)
		response.Body.Close()
		require.Equal(t, http.StatusOK, response.StatusCode)
	}
}
