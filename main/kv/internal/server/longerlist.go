package server

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"6.824/main/internal/kvproto"
	"6.824/main/kv/internal/cluster"
	"6.824/raft/rsm/clerk"
)

// A longer list in -peers adds no members. New servers that start with that list, and without
// -join, take themselves for founders. Raft stops them as soon as an old server answers, so an old
// server keeps running. It stops only if they have founded a second store before that.

// howToGrow follows a complaint about such a list.
const howToGrow = "to add a server, start it with kv serve -join, an empty folder and an " +
	"unused name, and then run kv members add NAME"

// withoutStrangers returns the peers that the record may learn. If this server is alone in its
// group, no other can have joined without its knowledge. So an unknown name of the group is
// left out, since -join refuses a name that is taken.
func (s *Server) withoutStrangers(peers map[string]string) map[string]string {
	r := &s.record
	var group []string
	for name, entry := range r.Entries {
		if r.inGroup(name) && !entry.Removed {
			group = append(group, name)
		}
	}
	if !slices.Equal(group, []string{r.Name.String()}) {
		return peers
	}
	known := map[string]string{}
	for name, addr := range peers {
		if _, has := r.Entries[name]; has || !r.inGroup(name) {
			known[name] = addr
		} else {
			s.logger.Warn("-peers lists a server that is no member; "+howToGrow, "name", name)
		}
	}
	return known
}

// watchNonMembers returns an error when a listed server that is no member turns out to run a
// second store, or when ctx ends.
func (s *Server) watchNonMembers(ctx context.Context) error {
	for {
		for _, name := range slices.Sorted(maps.Keys(s.listed)) {
			if s.isNonMember(name) && s.runsOtherStore(ctx, name) {
				return fmt.Errorf("%s at %s has founded a second store, without the data of %s. "+
					"Save what clients have written there, and stop its servers before you start "+
					"this one again. A longer -peers adds no members: %s", name, s.listed[name],
					s.name, howToGrow)
			}
		}
		if err := clerk.Sleep(ctx, gossipInterval); err != nil {
			return err
		}
	}
}

// isNonMember reports whether a name is of this server's group, and has never been a member. Once
// the members have changed, it reports false: another store may have a former member's address.
func (s *Server) isNonMember(text string) bool {
	name, _ := kvproto.ParseName(text) // see Config.check
	members, changedAt := s.raft.Members()
	founders := len(members.Voters)
	return name.Group == s.name.Group && changedAt == 0 && 0 < founders && founders <= name.ID
}

// runsOtherStore reports whether a listed server answers, and has another store of this name, in
// which it takes this server for a member. A sharded store's controller halts a second replica
// group by itself.
func (s *Server) runsOtherStore(ctx context.Context, name string) bool {
	ctx, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	d, err := cluster.Discover(ctx, s.settings.String(), []string{s.listed[name]}, s.security)
	if err != nil || d.Self.Name != name || d.Settings != s.settings {
		return false
	}
	isOther := d.Store != 0 && s.storeID() != 0 && d.Store != s.storeID()
	return isOther && s.answersAt(ctx, d.Entries[s.name.String()].Addr)
}

// answersAt reports whether an address leads to this server, however it is spelled.
func (s *Server) answersAt(ctx context.Context, addr string) bool {
	if addr == s.own.Addr {
		return true
	}
	d, err := cluster.Discover(ctx, s.settings.String(), []string{addr}, s.security)
	return err == nil && d.Self.Name == s.name.String() && d.Store == s.storeID()
}
