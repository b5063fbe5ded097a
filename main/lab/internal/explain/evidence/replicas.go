package evidence

import (
	"maps"
	"reflect"
	"slices"
	"strings"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/raft/rafttest/names"
)

var (
	replicasDiffer   = sign("replicas-differ")
	restoredDiffers  = sign("restored-replica-differs")
	sessionsDiffer   = sign("sessions-differ")
	followersKeepLog = sign("only-leaders-compact")
)

const (
	// applyTime is how long a service may need to execute what its Raft has applied.
	applyTime = time.Millisecond
	// snapshotLag is by how many entries a server's snapshot must trail another's for a finding.
	snapshotLag = 30
)

// A replica is a server's state at a moment when it has applied all that it has committed.
type replica struct {
	*node
	state
	applied int
}

// replicas compares the states of a group's servers at equal values of lastApplied.
func (r *run) replicas() {
	type position struct {
		group   string
		applied int
	}
	var all []replica
	for _, n := range r.nodes {
		if n.raft == nil || len(n.states) == 0 || r.Header.Suite == "raft" {
			continue
		}
		n.raft.compaction()
		all = append(all, n.raft.caughtUp()...)
	}
	slices.SortFunc(all, func(a, b replica) int { return a.event - b.event })
	keys, clients := map[string]bool{"Shards": true}, map[string]bool{} // of a configuration
	for _, c := range r.calls {
		if c.from.isClient() {
			keys[c.args.text(keyName)], clients[c.args.text(clientName)] = true, true
		}
	}
	first := map[position]replica{}
	for _, b := range all {
		at := position{b.group(), b.applied}
		if a, ok := first[at]; !ok {
			first[at] = b
		} else if r.differ(a, b, at.applied, keys, clients) {
			return
		}
	}
}

// caughtUp returns a replica for each index at which lastApplied has stayed for applyTime.
func (s *raft) caughtUp() (all []replica) {
	first, taken := noView, false
	for i, v := range s.views {
		if v.applied != first.applied || s.life(v.event) != s.life(first.event) {
			first, taken = v, false
		} else if !taken && v.applied > 0 && v.applied == v.commit &&
			s.between(first.event, v.event) > applyTime &&
			s.undisturbed(s.node, first.event, v.event) {
			all, taken = append(all, replica{s.node, s.states[i], v.applied}), true
		}
	}
	return all
}

// waitersName matches the fields with a server's waiting requests, which differ between replicas.
var waitersName = names.Of(`.*\..*(wait|notif|pending|chan|chs|applied|result).*`)

// differ reports whether two replicas differ in what they store under the clients' keys, or else
// under the clients' ids. It adds a finding if so.
func (r *run) differ(a, b replica, index int, keys, clients map[string]bool) bool {
	for i, words := range []map[string]bool{keys, clients} {
		for _, name := range slices.Sorted(maps.Keys(a.fields)) {
			x, y := a.fields[name], b.fields[name]
			if strings.HasPrefix(name, "Raft.") || waitersName.Matches(name) ||
				reflect.DeepEqual(within(x, words), within(y, words)) {
				continue
			}
			f, text := replicasDiffer, contract.Say(
				"with the log applied up to %d, %s had another %s than %s had",
				index, b.node, name, a.node)
			if r.restoredBefore(a.node, a.event) || r.restoredBefore(b.node, b.event) {
				f, text = restoredDiffers, contract.Say("%s, after a restart or a snapshot", text)
			}
			if i == 1 && r.Header.Suite == "shardkv" && b.group() == "ctrler/" {
				return false // the controller's sessions are not those of the store
			} else if i == 1 {
				f = sessionsDiffer
			}
			r.note(f, b.event, "%s", text)
			return true
		}
	}
	return false
}

// within returns the given keys that occur in v at any depth, each followed by its value.
func within(v any, keys map[string]bool) (found []any) {
	list, _ := v.([]any)
	for _, item := range list {
		found = append(found, within(item, keys)...)
	}
	o := asObject(v)
	for _, key := range slices.Sorted(maps.Keys(o)) {
		if keys[key] {
			found = append(found, key, o[key])
		} else {
			found = append(found, within(o[key], keys)...)
		}
	}
	return found
}

// compaction examines how much the server has compacted by the end of the run.
func (s *raft) compaction() {
	last := s.after(s.end())
	if !known(last.base) {
		return
	}
	for _, n := range s.nodes {
		if n.raft != nil && n.group() == s.group() {
			if v := n.raft.after(s.end()); min(v.base, last.applied)-last.base > snapshotLag {
				s.note(followersKeepLog, s.end(),
					"%s had a snapshot up to %d, and %s only up to %d",
					n, v.base, s, last.base)
			}
		}
	}
}
