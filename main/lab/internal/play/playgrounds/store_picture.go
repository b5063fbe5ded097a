//go:build !part || part_stores

package playgrounds

import (
	"encoding/binary"
	"iter"
	"reflect"

	"6.824/kvraft"
	"6.824/kvraft/store"
	"6.824/labgob"
	"6.824/labrpc"
	"6.824/labrpc/labtest/sim"
	"6.824/main/lab/internal/play"
	"6.824/raft"
	"6.824/raft/consensus"
	"6.824/raft/rsm"
)

// A storePicture collects the data from which the page's labs/store.js draws the key/value store.
//
// Servers report only the terms of their log entries. The storePicture extracts the commands from
// AppendEntries messages, and matches them to the entries by index and term.
type storePicture struct {
	requests   *requestTracker
	statuses   raftStatuses
	servers    map[string]*kvraft.KVServer // the latest incarnation of each server
	logTerms   map[string]map[int]int      // logTerms[server][index] is the term of that entry
	entries    map[entryID]entryView       // every entry that a leader has sent
	firstIndex map[rsm.Request]int         // the lowest log index at which each write has appeared
}

// A storeView is the JSON sent to the page.
type storeView struct {
	Servers  map[string]serverView   `json:"desks"` // keyed by server name
	Requests map[string]*requestView `json:"slips"` // the latest request of each client
}

// An entryID identifies a Raft log entry.
type entryID struct{ index, term int }

// An entryView describes a log entry. Its Op is "put", "append", "open" for a new session, "noop",
// or "" if the entry has not appeared in any message yet.
type entryView struct {
	requestView
	Index       int  `json:"index"`
	IsCommitted bool `json:"committed,omitempty"`
	IsDuplicate bool `json:"again,omitempty"` // the same request is also at a lower index
}

// A serverView describes the state machine and the log of one server.
type serverView struct {
	dataView
	SnapshotIndex int         `json:"snapshot"`
	Log           []entryView `json:"log"` // the last few entries after the snapshot
}

// newStorePicture returns a picture that is subscribed to the events of world.
func newStorePicture(world *play.Playground, statuses raftStatuses) *storePicture {
	picture := &storePicture{
		requests:   trackRequests(world, "KVServer.Write", storeValue),
		statuses:   statuses,
		servers:    map[string]*kvraft.KVServer{},
		logTerms:   map[string]map[int]int{},
		entries:    map[entryID]entryView{},
		firstIndex: map[rsm.Request]int{},
	}
	world.OnAnyEvent(picture.recordTerms)
	world.OnSent(picture.recordEntries)
	return picture
}

// recordTerms updates p.logTerms when a server reports a change to its log.
func (p *storePicture) recordTerms(event sim.Event) {
	transition, ok := event.State.(raft.Transition)
	if !ok {
		return
	}
	if p.logTerms[event.Node] == nil {
		p.logTerms[event.Node] = map[int]int{}
	}
	for i, entry := range transition.Log {
		p.logTerms[event.Node][transition.From+i] = entry.Term
	}
}

// recordEntries adds the entries of an AppendEntries request to p.entries.
func (p *storePicture) recordEntries(message *labrpc.Event) {
	if message.Method != "Raft.AppendEntries" || message.Reply {
		return
	}
	args := message.Body().(*consensus.AppendEntriesArgs)
	for i, entry := range args.Entries.All() {
		id := entryID{index: args.PrevLogIndex + 1 + i, term: entry.Term}
		if entry.NoOp {
			p.entries[id] = entryView{requestView: requestView{Op: "noop"}}
		} else {
			p.recordCommand(id, entry.Data)
		}
	}
}

var writeOpNames = map[store.Kind]string{store.Put: "put", store.Append: "append"}

// recordCommand decodes the command of one log entry, and adds the entry to p.entries.
func (p *storePicture) recordCommand(id entryID, data []byte) {
	request, op := decodeCommand(data)
	if request.Session == 0 { // the command opens a session
		p.entries[id] = entryView{requestView: requestView{Op: "open"}}
		return
	}

	firstIndex, isKnown := p.firstIndex[request]
	isDuplicate := isKnown && firstIndex < id.index
	if !isDuplicate {
		p.firstIndex[request] = id.index
	}
	write := requestView{
		Client: p.requests.sessionOwners[request.Session],
		Seq:    request.Seq,
		Op:     writeOpNames[op.Kind],
		Key:    op.Key,
		Value:  op.Value,
	}
	p.entries[id] = entryView{requestView: write, IsDuplicate: isDuplicate}
}

// opCodec decodes a store.Op. The store itself encodes this type, so CodecFor cannot fail.
var opCodec, _ = labgob.CodecFor(reflect.TypeFor[store.Op]())

// decodeCommand decodes the data of a log entry; raft/rsm/command.go defines the layout.
// Only a write has a session and an operation.
func decodeCommand(data []byte) (rsm.Request, store.Op) {
	const numTagBytes = 2 // Raft and package rsm each prepend one byte that identifies the format
	data = data[numTagBytes:]
	readVarint := func() int64 {
		value, size := binary.Varint(data)
		data = data[size:]
		return value
	}

	var request rsm.Request
	readVarint() // skip the header's two version numbers
	readVarint()
	request.Session = readVarint()
	request.Seq = readVarint()
	readVarint() // skip the ID of the session to close

	var op store.Op
	if request.Session > 0 {
		_ = opCodec.Decode(data, &op) // on failure, the page shows a question mark
	}
	return request, op
}

// view returns the current [storeView].
func (p *storePicture) view() any {
	servers := map[string]serverView{}
	for name := range p.servers {
		servers[name] = p.describeServer(name)
	}
	return storeView{Servers: servers, Requests: p.requests.latest}
}

// describeServer reads the named server's state machine by reflection, and adds the last entries
// of its log.
func (p *storePicture) describeServer(name string) serverView {
	const maxEntries = 6
	type stateMachine interface {
		From(key string) iter.Seq[store.Pair]
	}
	server := p.servers[name].Server
	pairs := play.Peek[stateMachine](server, "machine").From("") // all pairs, in key order
	sessions := play.Peek[*rsm.Sessions[store.Result]](server, "rsm", "sessions")

	status := p.statuses[name]
	view := serverView{
		dataView:      p.requests.describeData(pairs, sessions),
		SnapshotIndex: status.SnapshotIndex,
		Log:           []entryView{}, // encoded as [] rather than null
	}
	first := max(status.SnapshotIndex, status.LastIndex-maxEntries) + 1
	for index := first; index <= status.LastIndex; index++ {
		entry := p.entries[entryID{index: index, term: p.logTerms[name][index]}]
		entry.Index = index
		entry.IsCommitted = index <= status.CommitIndex
		view.Log = append(view.Log, entry)
	}
	return view
}
