package server

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"math"
	"net"
	"regexp"
	"slices"

	"6.824/main/internal/kvproto"
	"6.824/raft/replicated/host"
)

var clusterName = regexp.MustCompile(`^[\w.-]{1,64}$`)

// CheckSettings returns an error unless a cluster may have these settings.
func CheckSettings(s kvproto.Settings, sharded bool) error {
	switch {
	case !clusterName.MatchString(s.Cluster):
		return fmt.Errorf("-cluster %.70q: use up to 64 letters, digits and ._-", s.Cluster)
	case s.Hash && !sharded:
		return errors.New("-hash is for sharded stores")
	}
	return nil
}

// Check implements folder.Content. Flags can correct the tuning and the ports, so
// [record.checkFlags] checks those later.
func (r *record) Check() error {
	sharded := r.Name.Group != kvproto.Unsharded
	switch {
	case r.addr() == "":
		return fmt.Errorf(`"peers" lacks the address of %s itself`, r.Name)
	case r.Founders < 0 || r.Founders > 0 && r.Founders <= r.Name.ID:
		return fmt.Errorf(`%s can't be one of %d "founders"`, r.Name, r.Founders)
	case r.Founders == 0 && r.Store == 0:
		return errors.New(`"founders" and "store" can't both be 0`)
	}
	for id := range r.Founders {
		name := kvproto.Name{Group: r.Name.Group, ID: id}.String()
		if _, known := r.Entries[name]; !known {
			return fmt.Errorf(`"entries" lacks %s, one of %d "founders"`, name, r.Founders)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(r.Peers)) {
		if _, known := r.Entries[name]; !known {
			return fmt.Errorf(`"entries" lacks %.40q, one of the "peers"`, name)
		}
		if err := host.CheckAddr(name, r.Peers[name]); err != nil {
			return fmt.Errorf(`"peers": %w`, err)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(r.Entries)) {
		if err := checkEntry(name, r.Entries[name], sharded); err != nil {
			return fmt.Errorf(`"entries": %w`, err)
		}
	}
	return CheckSettings(r.Settings, sharded)
}

func checkEntry(text string, e kvproto.Entry, sharded bool) error {
	name, err := kvproto.ParseName(text)
	switch {
	case err != nil:
		return err
	case (name.Group != kvproto.Unsharded) != sharded:
		return fmt.Errorf("%s is of another kind of store", name)
	case e.Version < 0 || e.Version >= math.MaxInt32:
		return fmt.Errorf("%s can't have version %d", name, e.Version)
	}
	for _, addr := range []string{e.Addr, cmp.Or(e.Etcd, e.Addr), cmp.Or(e.HTTP, e.Addr)} {
		if err := host.CheckAddr(text, addr); err != nil {
			return err
		}
	}
	return nil
}

// checkFlags checks the settings that flags can change.
func (r *record) checkFlags() error {
	switch {
	case r.Heartbeat >= r.ElectionTimeout:
		return fmt.Errorf("-heartbeat %v must be less than -election-timeout %v", r.Heartbeat,
			r.ElectionTimeout)
	case r.Heartbeat <= 0:
		return fmt.Errorf("-heartbeat %v must be positive", r.Heartbeat)
	case r.ElectionTimeout > math.MaxInt64/10: // Raft's timers run for up to ten of them
		return fmt.Errorf("-election-timeout %v is too long", r.ElectionTimeout)
	case r.MaxLog <= 0:
		return fmt.Errorf("-max-log %d must be positive", r.MaxLog)
	}
	for _, port := range []struct{ flag, addr string }{
		{"-listen", cmp.Or(r.Listen, r.addr())}, {"-etcd", r.Etcd}, {"-http", r.HTTP},
	} {
		_, _, err := net.SplitHostPort(port.addr)
		if err != nil && (port.addr != Off || port.flag == "-listen") {
			return fmt.Errorf("%s %.99q is no HOST:PORT", port.flag, port.addr)
		}
	}
	return nil
}
