// Package kvproto has what the processes of the kv command tell each other beside the messages of
// Raft and the stores. It is in the root module because a server that is built from a student's
// code must not need kv's dependencies.
package kvproto

import (
	"time"

	"6.824/raft/rsm/service"
)

// Settings are fixed when a cluster is made, and the same at all its servers.
type Settings struct {
	Cluster string `json:"cluster"` // its name
	Hash    bool   `json:"hash"`    // a key's shard is given by its hash, not by its first byte
}

// String returns the cluster's name for handshakes and for Raft's disks, so that servers with
// other settings are refused.
func (s Settings) String() string {
	if s.Hash {
		return s.Cluster + " (hashed)"
	}
	return s.Cluster
}

// Entry says where a server is.
type Entry struct {
	Addr string `json:"addr"`           // for peers and kv's clients
	Etcd string `json:"etcd,omitempty"` // of the etcd API
	HTTP string `json:"http,omitempty"` // of the status page
	// Version orders the entries for one server. With 0, the address is from another server's
	// command line.
	Version int `json:"version"`
	// Removed says that the server is no member, and will never be one again.
	Removed bool `json:"removed,omitempty"`
}

// Entries are by the names of the servers.
type Entries map[string]Entry

// Status is the state of a server. Numbers that a student's Raft does not tell are -1.
type Status struct {
	Name  string `json:"name"`
	Group int    `json:"group"`
	Addr  string `json:"addr"`
	Etcd  string `json:"etcd,omitempty"`
	HTTP  string `json:"http,omitempty"`
	// Membership is [Voter], [Learner] or [Outsider], by the latest log in the server's group. It
	// is empty in a server's own status, and if no server of the group has answered.
	Membership string `json:"membership,omitempty"`
	// Error says why the server did not answer. The fields below are zero then.
	Error string `json:"error,omitempty"`

	PID      int      `json:"pid"`
	Role     string   `json:"role"`
	Leader   string   `json:"leader"`
	Voters   []string `json:"voters"`
	Learners []string `json:"learners,omitempty"`
	Term     int      `json:"term"`
	Snapshot int      `json:"snapshot"`
	Applied  int      `json:"applied"`
	Commit   int      `json:"commit"`
	Last     int      `json:"last"`
	LastTerm int      `json:"lastTerm"` // of the last entry
	Bytes    int64    `json:"bytes"`    // of the log and the snapshot
}

// The roles of a server. Raft has some more, for elections.
const (
	Leader   = "leader"
	Follower = "follower"
	Joining  = "joining" // it waits to be added, or catches up
	Removed  = "removed"
)

// The values of [Status.Membership].
const (
	Voter    = "voter"
	Learner  = "learner"
	Outsider = "none" // the server waits to be added
)

// Description is the reply of Admin.Describe, which takes a [Nothing].
type Description struct {
	Settings Settings
	// Store tells apart clusters of one name. It is the ID of the Raft cluster, or of the
	// controller's in a sharded store, and 0 until the server knows it.
	Store   uint64
	Student bool // the servers run a student's code
	Plain   bool // and that has no versions
	Self    Status
	Entries Entries
}

// Nothing is the arguments of a request that needs none.
type Nothing struct{ Unused bool }

// Gossip is the request and the reply of Admin.Gossip.
type Gossip struct {
	Store   uint64
	Entries Entries
}

// ChangeArgs are the arguments of Admin.Change.
type ChangeArgs struct {
	Add, Remove []int // IDs in the group of the addressee
	Timeout     time.Duration
}

// ChangeReply is the reply of Admin.Change.
type ChangeReply struct {
	Error string
	Late  bool // the change has not ended in time, and may still be made
	service.Answer
}
