package main

import (
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"maps"
	"math"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"6.824/labgob/wal/datadir"
	"6.824/labrpc/labtest/freeport"
	"6.824/main/internal/children"
	"6.824/main/internal/kvproto"
	"6.824/main/kv/internal/cluster"
	"6.824/main/kv/internal/folder"
	"6.824/main/kv/internal/server"
)

// plan describes the cluster of kv up. It is stored in the cluster's folder.
type plan struct {
	Version int `json:"version"`
	kvproto.Settings
	Groups int    `json:"groups"` // 0 if the store is not sharded
	Code   string `json:"code"`   // the student's repository, if it runs one
	Port   int    `json:"port"`   // the first one; 0 if kv has chosen free ones
	// Ports has three for each initial server: for the etcd API, peers, and the status page.
	// [plan.assignPorts] chooses those that are missing or 0.
	Ports []int `json:"ports"`
}

const (
	planFile    = "cluster.json"
	planVersion = 1
	groupSize   = 3
	maxGroups   = 10 // one for each shard
	defaultPort = 2379
)

var planFolder = folder.Kind{Command: "kv up", File: planFile, Version: planVersion}

func newPlan(wanted plan) plan {
	wanted.Version, wanted.Cluster = planVersion, "kv-"+strings.ToLower(rand.Text()[:6])
	return wanted
}

// Check implements folder.Content.
func (p *plan) Check() error {
	switch {
	case p.Groups < 0 || p.Groups > maxGroups:
		return fmt.Errorf(`"groups" is %d, not from 0 to %d`, p.Groups, maxGroups)
	case p.Code != "" && (p.Groups > 0 || !filepath.IsAbs(p.Code)):
		return fmt.Errorf(`"code" %.99q needs an absolute path, and 0 "groups"`, p.Code)
	case p.Port < 0 || p.Port > math.MaxUint16:
		return fmt.Errorf(`"port" is %d, which is no port`, p.Port)
	}
	for _, port := range p.Ports {
		if port < 0 || port > math.MaxUint16 {
			return fmt.Errorf(`"ports" has %d, which is no port`, port)
		}
	}
	return server.CheckSettings(p.Settings, p.Groups > 0)
}

// update applies the flags that were given, unless they contradict the existing cluster.
func (p *plan) update(wanted plan, given map[string]bool) error {
	switch {
	case given["hash"] && wanted.Hash != p.Hash:
		return fmt.Errorf("was made with -hash=%v, which can't change", p.Hash)
	case given["groups"] && (wanted.Groups == 0) != (p.Groups == 0):
		return fmt.Errorf("was made with -groups %d: it can't be sharded or merged", p.Groups)
	case given["groups"] && wanted.Groups < p.Groups:
		return fmt.Errorf("has %d groups; kv groups leave takes one out of service", p.Groups)
	case given["code"] && p.Code == "":
		return errors.New("was made without -code, and your Raft can't read its files")
	}
	p.Groups = max(p.Groups, wanted.Groups)
	if given["code"] {
		p.Code = wanted.Code
	}
	if given["port"] {
		p.Port, p.Ports = wanted.Port, nil
	}
	return nil
}

// initialServers returns the servers that the groups start with.
func (p *plan) initialServers() (names []kvproto.Name) {
	groups := []int{kvproto.Unsharded}
	if p.Groups > 0 {
		groups[0] = kvproto.Controller
	}
	for gid := 1; gid <= p.Groups; gid++ {
		groups = append(groups, gid)
	}
	for _, group := range groups {
		for id := range groupSize {
			names = append(names, kvproto.Name{Group: group, ID: id})
		}
	}
	return names
}

// The ports of a server, in their order.
const (
	etcdPort = iota
	peerPort
	httpPort
	portsEach
)

func loopback(port int) string { return net.JoinHostPort("127.0.0.1", strconv.Itoa(port)) }

// addr returns an address of the i-th initial server.
func (p *plan) addr(i, port int) string { return loopback(p.Ports[portsEach*i+port]) }

// readFolders returns the servers that have a folder in dir, and their merged address books.
func readFolders(dir string) (present []string, known kvproto.Entries) {
	entries, _ := os.ReadDir(dir) // planFolder.Open has succeeded
	for _, e := range entries {
		// checkFolders reports errors.
		if s, is, _ := server.Peek(filepath.Join(dir, e.Name())); is && e.IsDir() {
			// Count a removal only if another server of the group knows of it, which checks it
			// against its log. A removed server that is started by mistake does no harm.
			for text, entry := range s.Entries {
				name, _ := kvproto.ParseName(text)
				if name.Group != s.Name.Group || name == s.Name {
					entry.Removed = false
					s.Entries[text] = entry
				}
			}
			present, known = append(present, e.Name()), cluster.Merge(known, s.Entries)
		}
	}
	return present, known
}

// checkFolders returns an error if a server that is to be started runs already, or its folder is
// damaged or contradicts the plan.
func (p *plan) checkFolders(dir string) error {
	present, known := readFolders(dir)
	for _, text := range present {
		name, err := kvproto.ParseName(text)
		if err != nil || known[text].Removed {
			continue
		}
		if err := datadir.CheckIdle(filepath.Join(dir, text)); err != nil {
			return err
		}
		s, _, err := server.Peek(filepath.Join(dir, text))
		var differs string
		switch {
		case err != nil:
			return err
		case s.Name != name:
			return fmt.Errorf("%s is the file of %s, not of %s", s.File, s.Name, name)
		case s.Settings != p.Settings:
			differs = fmt.Sprintf("one is of cluster %q, the other of %q", p.Settings, s.Settings)
			if s.Store == 0 {
				differs += fmt.Sprintf(". %s has never been part of a store: if you have started "+
					"it by hand, move its folder away, and run kv up again", name)
			}
		case (name.Group == kvproto.Unsharded) != (p.Groups == 0):
			differs = "only one is of a sharded store"
		case p.Code != "":
			differs = `the first has "code", and the server is kv's own`
		default:
			continue
		}
		return fmt.Errorf("%s does not match %s: %s", filepath.Join(dir, planFile), s.File,
			differs)
	}
	return nil
}

// assignPorts chooses the ports that are missing, and checks that all are free.
func (p *plan) assignPorts(dir string) error {
	_, known := readFolders(dir)
	check := freeport.Check
	if p.Port == 0 { // keep other clusters from choosing a port while its server is down
		check = freeport.Claim
	}
	taken := map[int]bool{}
	for i, name := range p.initialServers() {
		for at := portsEach * i; at < portsEach*(i+1); at++ {
			if at == len(p.Ports) {
				p.Ports = append(p.Ports, p.Port+at*min(p.Port, 1))
			}
			var err error
			switch port := p.Ports[at]; {
			case port == 0:
				p.Ports[at], err = freeport.Reserve(1)
			case known[name.String()].Removed: // its successor may have its ports
				continue
			case taken[port]:
				return fmt.Errorf(`%s has %d twice in "ports"`, filepath.Join(dir, planFile), port)
			default:
				err = check(loopback(port))
			}
			if err != nil {
				return fmt.Errorf("%w; stop what is there, or choose other ports with -port", err)
			}
			taken[p.Ports[at]] = true
		}
	}
	return nil
}

// peers returns the value of -peers for an initial server of a group.
func (p *plan) peers(group int, known kvproto.Entries) string {
	var peers []string
	for i, name := range p.initialServers() {
		if (name.Group == group || name.Group == kvproto.Controller) &&
			!known[name.String()].Removed {
			peers = append(peers, name.String()+"="+p.addr(i, peerPort))
		}
	}
	for text, entry := range known { // a new group must find a controller that has changed
		name, _ := kvproto.ParseName(text)
		if name.Group == kvproto.Controller && name.ID >= groupSize && !entry.Removed {
			peers = append(peers, text+"="+entry.Addr)
		}
	}
	slices.Sort(peers)
	return strings.Join(peers, ",")
}

// servers returns the processes of the cluster in dir: the initial servers, and the servers that
// joined later with a folder in dir, unless they have been removed. It warns of the servers
// that stay down.
func (p *plan) servers(dir string, warnings io.Writer) (specs []children.Spec) {
	present, known := readFolders(dir)
	add := func(name string, flags ...string) {
		if !known[name].Removed {
			specs = append(specs, children.Spec{Name: name, Log: logFile(dir, name),
				Args: append([]string{"serve", "-data", filepath.Join(dir, name), "-name", name,
					"-cluster", p.Cluster}, flags...)})
		}
	}
	for i, initial := range p.initialServers() {
		name := initial.String()
		if at := slices.Index(present, name); at >= 0 {
			present = slices.Delete(present, at, at+1)
		} else if staysDown(dir, initial, known) != nil {
			continue
		}
		add(name, "-peers", p.peers(initial.Group, known), "-etcd", p.addr(i, etcdPort),
			"-http", p.addr(i, httpPort), fmt.Sprint("-hash=", p.Hash))
	}
	for _, name := range present {
		if _, err := kvproto.ParseName(name); err == nil { // not a backup such as s0.old
			add(name)
		}
	}
	for _, text := range slices.Sorted(maps.Keys(known)) {
		name, _ := kvproto.ParseName(text)
		if err := staysDown(dir, name, known); err != nil {
			fmt.Fprintf(warnings, "kv: %s stays down, since %v\n", name, err)
		}
	}
	return specs
}

func logFile(dir, server string) string { return filepath.Join(dir, "logs", server+".log") }
