package server

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"net"
	"os"
	"path/filepath"
	"slices"
	"time"

	"6.824/labrpc/tcp"
	"6.824/main/internal/kvproto"
	"6.824/main/kv/internal/cluster"
	"6.824/main/kv/internal/folder"
	"6.824/raft/rsm/clerk"
)

// record is what a server's folder says about it, beside Raft's state.
type record struct {
	Version int          `json:"version"`
	Name    kvproto.Name `json:"name"`
	kvproto.Settings
	Store    uint64 `json:"store,string"` // see kvproto.Description
	Founders int    `json:"founders"`     // how many its group started with; 0 if it has joined

	// The latest flags.
	Peers  map[string]string `json:"peers"`
	Listen string            `json:"listen,omitempty"`
	Etcd   string            `json:"etcd"`
	HTTP   string            `json:"http"`
	Tuning

	Entries kvproto.Entries `json:"entries"`
}

const (
	recordFile    = "server.json"
	recordVersion = 1
)

var serverFolder = folder.Kind{Command: "kv serve", File: recordFile, Version: recordVersion}

// CheckRecord returns an error if a folder has Raft's files, but no record.
func CheckRecord(dir string) error {
	file := filepath.Join(dir, recordFile)
	_, noRaft := os.Stat(filepath.Join(dir, "raft", "snapshots"))
	if _, err := os.Stat(file); noRaft != nil || !errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return fmt.Errorf("%s is missing, but Raft's files are there: keep the folder, and put back "+
		"the file, or adapt a copy from another server of the group. See %s", file,
		cluster.LostFolders)
}

// newRecord returns the record of a server that starts for the first time.
func newRecord(ctx context.Context, c Config) (record, error) {
	r := record{Version: recordVersion, Etcd: DefaultEtcd, HTTP: Off, Tuning: DefaultTuning,
		Settings: kvproto.Settings{Cluster: cmp.Or(c.Cluster, "kv"), Hash: c.Hash}}
	if c.Name == "" || len(c.Peers) == 0 {
		return r, fmt.Errorf("%s has no server yet: a new one needs -name and -peers, and the "+
			"-cluster and -hash of the others. If it had one, see %s", c.Dir, cluster.LostFolders)
	}
	var err error
	if r.Name, err = kvproto.ParseName(c.Name); err != nil {
		return r, err
	}
	if c.Peers[c.Name] == "" {
		return r, fmt.Errorf("-peers must have the address of %s itself", c.Name)
	}
	if err := CheckSettings(r.Settings, r.Name.Group != kvproto.Unsharded); err != nil {
		return r, err
	}
	if c.Join {
		return r, r.join(ctx, c)
	}
	return r, r.found(c.Peers)
}

// found records the first members of the server's group.
func (r *record) found(peers map[string]string) error {
	count := map[int]int{}
	for text := range peers {
		name, _ := kvproto.ParseName(text) // see Config.check
		count[name.Group]++
	}
	r.Founders = count[r.Name.Group]
	for id := range r.Founders {
		if name := (kvproto.Name{Group: r.Name.Group, ID: id}); peers[name.String()] == "" {
			return fmt.Errorf("-peers lacks %s: the first servers of a group are numbered from "+
				"0, and later ones need -join", name)
		}
	}
	if r.Name.Group > 0 && count[kvproto.Controller] == 0 {
		return errors.New("-peers must also have the controller's servers, as in c0=HOST:PORT")
	}
	return nil
}

// joinTimeout is how long a new server tries to reach its cluster.
const joinTimeout = 30 * time.Second

// join learns the settings and the addresses from a running server.
func (r *record) join(ctx context.Context, c Config) error {
	others := maps.Clone(c.Peers)
	delete(others, c.Name)
	if len(others) == 0 {
		return errors.New("-join needs a running server of the cluster in -peers")
	}
	security, err := c.Security(c.Name)
	if err != nil {
		return err
	}
	expected := ""
	if security.Certs != nil {
		expected = r.Settings.String()
	}
	addrs := slices.Sorted(maps.Values(others))
	ctx, cancel := context.WithTimeout(ctx, joinTimeout)
	defer cancel()
	for {
		d, err := cluster.Discover(ctx, expected, addrs, security)
		if err == nil && d.Store != 0 {
			return r.adopt(c, d)
		}
		fatal := err != nil && !errors.Is(err, cluster.ErrUnreachable) ||
			errors.Is(err, tcp.ErrRefused)
		if fatal || clerk.Sleep(ctx, gossipInterval) != nil {
			return cmp.Or(err, errors.New("the cluster has never had a leader"))
		}
	}
}

func (r *record) adopt(c Config, d *kvproto.Description) error {
	_, taken := d.Entries[c.Name]
	switch {
	case d.Student:
		return errors.New("the cluster runs the course's Raft, which can't change its members")
	case c.Cluster != "" && c.Cluster != d.Settings.Cluster || c.Hash && !d.Settings.Hash:
		return fmt.Errorf("%s is of cluster %q, not %q", d.Self.Addr, d.Settings, r.Settings)
	case taken:
		return fmt.Errorf("the cluster has or had a server %s: an empty folder needs a new name, "+
			"since it has none of that server's votes", c.Name)
	case !slices.ContainsFunc(slices.Collect(maps.Keys(d.Entries)), r.inGroup):
		return fmt.Errorf("the cluster has no group for %s to join", c.Name)
	}
	r.Settings, r.Store, r.Entries = d.Settings, d.Store, d.Entries
	return nil
}

// inGroup reports whether a server is in the group of this one.
func (r *record) inGroup(text string) bool {
	name, err := kvproto.ParseName(text)
	return err == nil && name.Group == r.Name.Group
}

// update applies the flags, unless they contradict what the server is.
func (r *record) update(c Config) error {
	switch {
	case c.Name != "" && c.Name != r.Name.String():
		return fmt.Errorf("%s belongs to server %s, not %s", c.Dir, r.Name, c.Name)
	case c.Cluster != "" && c.Cluster != r.Cluster:
		return fmt.Errorf("%s belongs to cluster %q, not %q", c.Dir, r.Cluster, c.Cluster)
	case c.Hash && !r.Hash:
		return fmt.Errorf("the cluster in %s was made without -hash, which can't change", c.Dir)
	}
	r.Entries, r.Peers = cluster.Merge(r.Entries, nil), maps.Clone(r.Peers)
	if r.Peers == nil {
		r.Peers = map[string]string{}
	}
	for text, addr := range c.Peers {
		name, _ := kvproto.ParseName(text)
		if (name.Group == kvproto.Unsharded) != (r.Name.Group == kvproto.Unsharded) {
			return fmt.Errorf("%s and %s can't be in one cluster: only one is of a sharded store",
				r.Name, name)
		}
		// An address that was given before may be outdated by now. A changed one is news.
		entry, known := r.Entries[text]
		if before := r.Peers[text]; before != "" && before != addr && entry.Addr != addr {
			entry.Addr, entry.Version = addr, entry.Version+1
		} else if !known {
			entry.Addr = addr
		}
		r.Entries[text], r.Peers[text] = entry, addr
	}
	r.Listen, r.Etcd, r.HTTP = cmp.Or(c.Listen, r.Listen), cmp.Or(c.Etcd, r.Etcd),
		cmp.Or(c.HTTP, r.HTTP)
	r.Tuning = c.Tuning.or(r.Tuning)
	return nil
}

// addr returns the address at which the others reach the server.
func (r *record) addr() string { return r.Peers[r.Name.String()] }

// public returns the address at which others reach the listener that was opened for addr, or "" if
// there is none. It keeps a host's name, which may be all that the server's certificate has.
func (r *record) public(addr string, l net.Listener) string {
	if l == nil {
		return ""
	}
	host, _, _ := net.SplitHostPort(addr)
	bound, port, _ := net.SplitHostPort(l.Addr().String())
	if net.ParseIP(bound).IsUnspecified() {
		host, _, _ = net.SplitHostPort(r.addr())
	}
	return net.JoinHostPort(host, port)
}
