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

// storePicture collects what labs/store.js draws.
type storePicture struct {
	*slips
	rafts   rafts
	servers map[string]*kvraft.KVServer // the latest of each machine
	terms   map[string]map[int]int      // of the entries, by machine and index
	// commands are the entries that a leader has sent, by index and term.
	commands map[[2]int]line
	logged   map[rsm.Request]int // the least index at which a request was sent
}

// A line is a log entry. Besides the clients' operations, Op may be "open" for a new session,
// "noop", or "" if no message has shown the entry yet.
type line struct {
	slip
	Index     int  `json:"index"`
	Committed bool `json:"committed,omitempty"`
	Again     bool `json:"again,omitempty"` // its request was logged before
}

// A desk is the state of a server.
type desk struct {
	contents
	Snapshot int    `json:"snapshot"` // the last index that it covers
	Log      []line `json:"log"`      // the last entries after that
}

func newStorePicture(g *play.Playground, states rafts, read func(any) string) *storePicture {
	p := &storePicture{slips: followSlips(g, "KVServer.Write", read), rafts: states,
		servers: map[string]*kvraft.KVServer{}, terms: map[string]map[int]int{},
		commands: map[[2]int]line{}, logged: map[rsm.Request]int{}}
	g.OnAll(func(e sim.Event) {
		if t, ok := e.State.(raft.Transition); ok {
			if p.terms[e.Node] == nil {
				p.terms[e.Node] = map[int]int{}
			}
			for k, entry := range t.Log {
				p.terms[e.Node][t.From+k] = entry.Term
			}
		}
	})
	g.OnSent(func(m *labrpc.Event) {
		if m.Method != "Raft.AppendEntries" || m.Reply {
			return
		}
		args := m.Body().(*consensus.AppendEntriesArgs)
		for k, entry := range args.Entries {
			p.learn(args.PrevLogIndex+1+k, entry.Term, entry.NoOp, entry.Data)
		}
	})
	return p
}

// learn puts a log entry into words.
func (p *storePicture) learn(index, term int, noOp bool, data []byte) {
	l := line{Index: index}
	if noOp {
		l.Op = "noop"
	} else if r, op := decodeCommand(data); r.Session == 0 {
		l.Op = "open"
	} else {
		names := map[store.Kind]string{store.Put: "put", store.Append: "append"}
		l.slip = slip{Client: p.owners[r.Session], No: r.Seq, Op: names[op.Kind], Key: op.Key,
			Value: op.Value}
		if first, ok := p.logged[r]; ok && first < index {
			l.Again = true
		} else {
			p.logged[r] = index
		}
	}
	p.commands[[2]int{index, term}] = l
}

var opCodec, _ = labgob.CodecFor(reflect.TypeFor[store.Op]())

// decodeCommand reads the data of a log entry, whose layout is in raft/rsm/command.go. Only a
// write has a session and an operation.
func decodeCommand(data []byte) (r rsm.Request, op store.Op) {
	// Raft's mark for raw bytes and rsm's for a header precede the header's two versions, the
	// session, the request's number, and the session to close.
	const marks = 2
	var numbers [5]int64
	data = data[marks:]
	for i := range numbers {
		n, size := binary.Varint(data)
		numbers[i], data = n, data[size:]
	}
	r = (rsm.Request{Session: numbers[2], Seq: numbers[3]})
	if r.Session > 0 {
		_ = opCodec.Decode(data, &op) // or else the page shows a question mark
	}
	return r, op
}

func (p *storePicture) extra() any {
	const mostLines = 6
	desks := map[string]desk{}
	for name, kv := range p.servers {
		pairs := play.Peek[interface {
			From(key string) iter.Seq[store.Pair]
		}](kv.Server, "machine")
		sessions := play.Peek[*rsm.Sessions[store.Result]](kv.Server, "rsm", "sessions")
		s := p.rafts[name]
		d := desk{p.contents(pairs.From(""), sessions), s.SnapshotIndex, []line{}}
		for i := max(s.SnapshotIndex, s.LastIndex-mostLines) + 1; i <= s.LastIndex; i++ {
			l := p.commands[[2]int{i, p.terms[name][i]}]
			l.Index = i
			l.Committed = i <= s.CommitIndex
			d.Log = append(d.Log, l)
		}
		desks[name] = d
	}
	return map[string]any{"desks": desks, "slips": p.latest}
}
