package server

import "slices"

// A longer list in -peers adds no members. New servers that start with that list, and without
// -join, take themselves for founders. They wait for the old servers, and Raft stops them as soon
// as one answers.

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
