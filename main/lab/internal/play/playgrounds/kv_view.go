//go:build !part || part_stores

package playgrounds

import (
	"fmt"
	"iter"
	"strings"

	"6.824/kvraft/store"
	"6.824/labrpc"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
	"6.824/main/lab/internal/play"
	"6.824/raft/rsm"
)

// This file builds the JSON shared by the playgrounds of the unsharded and the sharded key/value
// store. The web page draws it in labs/lockers.js.

// A requestView describes a client's request.
type requestView struct {
	Client   string `json:"client,omitempty"`
	Seq      int64  `json:"no,omitempty"` // sequence number of a write within its session
	Op       string `json:"op,omitempty"`
	Key      string `json:"key,omitempty"`
	Value    string `json:"value,omitempty"` // the value to write, or the value that was read
	NumSends int    `json:"sent,omitempty"`  // number of times the client sent this write
	IsDone   bool   `json:"done,omitempty"`
}

// A dataView describes the contents of a server, or of one shard.
type dataView struct {
	Pairs      [][2]string `json:"lockers,omitempty"` // the first keys, each with its value
	NumOmitted int         `json:"more,omitempty"`    // number of keys that are not in Pairs

	// LastWrites is the table for detecting duplicates. It has the last write of each session,
	// with the least recently used session first.
	LastWrites []requestView `json:"done,omitempty"`
}

// A requestTracker reconstructs the clients' requests and sessions from events and messages.
type requestTracker struct {
	writeMethod   string                  // name of the RPC that carries writes
	valueOf       func(result any) string // extracts the value from the result of a get
	latest        map[string]*requestView // the latest request of each client
	sessionOwners map[int64]string        // the client to which each session ID belongs
}

// trackRequests returns a tracker that is subscribed to the events of world.
func trackRequests(world *play.Playground, writeMethod string,
	valueOf func(result any) string) *requestTracker {
	tracker := &requestTracker{
		writeMethod:   writeMethod,
		valueOf:       valueOf,
		latest:        map[string]*requestView{},
		sessionOwners: map[int64]string{},
	}
	world.OnAnyEvent(tracker.recordEvent)
	world.OnSent(tracker.recordMessage)
	return tracker
}

// recordEvent notes the start and the end of a request.
func (t *requestTracker) recordEvent(event sim.Event) {
	switch event.Kind {
	case trace.KindInvoke:
		// The two stores' suites use different types for an operation, with the same field names,
		// so read the fields by reflection.
		t.latest[event.Node] = &requestView{
			Op:    fmt.Sprint(play.Peek[any](event.State, "Kind")),
			Key:   play.Peek[string](event.State, "Key"),
			Value: play.Peek[string](event.State, "Value"),
		}
	case trace.KindReturn:
		request := t.latest[event.Node]
		request.IsDone = true
		if request.Op == "get" {
			request.Value = abbreviateValue(t.valueOf(event.State))
		}
	}
}

// recordMessage counts each attempt to send a write, and notes the write's session and number.
func (t *requestTracker) recordMessage(message *labrpc.Event) {
	request := t.latest[message.From]
	isWrite := message.Method == t.writeMethod && !message.Reply
	isNetworkDuplicate := message.Copy != 0
	if request == nil || !isWrite || isNetworkDuplicate {
		return
	}
	id := play.Peek[rsm.Request](message.Body(), "Request")
	t.sessionOwners[id.Session] = message.From
	request.Seq = id.Seq
	request.NumSends++
}

// describeData summarizes the key/value pairs and the sessions of a state machine.
func (t *requestTracker) describeData(pairs iter.Seq[store.Pair],
	sessions *rsm.Sessions[store.Result]) dataView {
	const maxPairs = 12
	var view dataView
	for pair := range pairs {
		if len(view.Pairs) < maxPairs {
			view.Pairs = append(view.Pairs, [2]string{pair.Key, abbreviateValue(pair.Value)})
		} else {
			view.NumOmitted++
		}
	}
	for session := range sessions.Since(0) { // all sessions
		if session.Seq > 0 { // skip sessions without a write
			write := requestView{Client: t.sessionOwners[session.ID], Seq: session.Seq}
			view.LastWrites = append(view.LastWrites, write)
		}
	}
	return view
}

// abbreviateValue shortens a long value. It keeps the end, where the effect of an append shows.
func abbreviateValue(value string) string {
	const maxBytes = 48
	if len(value) <= maxBytes {
		return value
	}
	return "…" + strings.ToValidUTF8(value[len(value)-maxBytes:], "")
}
