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

// This file has what the pictures of both stores show. The page's types are in labs/lockers.js.

// A slip is a client's request.
type slip struct {
	Client string `json:"client,omitempty"`
	No     int64  `json:"no,omitempty"` // a write's number in its session
	Op     string `json:"op,omitempty"`
	Key    string `json:"key,omitempty"`
	Value  string `json:"value,omitempty"` // that it writes, or has read
	Sent   int    `json:"sent,omitempty"`  // how often the client has sent the write
	Done   bool   `json:"done,omitempty"`
}

// slips follows the clients' requests.
type slips struct {
	latest map[string]*slip // by client
	owners map[int64]string // the clients, by session
}

// followSlips takes writes from the messages of a method. read returns the value in an answer.
func followSlips(g *play.Playground, write string, read func(answer any) string) *slips {
	s := &slips{latest: map[string]*slip{}, owners: map[int64]string{}}
	g.OnAll(func(e sim.Event) {
		switch q := s.latest[e.Node]; e.Kind {
		case trace.KindInvoke:
			s.latest[e.Node] = &slip{Op: fmt.Sprint(play.Peek[any](e.State, "Kind")),
				Key: play.Peek[string](e.State, "Key"), Value: play.Peek[string](e.State, "Value")}
		case trace.KindReturn:
			q.Done = true
			if q.Op == "get" {
				q.Value = shorten(read(e.State))
			}
		}
	})
	g.OnSent(func(m *labrpc.Event) {
		if q := s.latest[m.From]; q != nil && m.Method == write && !m.Reply && m.Copy == 0 {
			r := play.Peek[rsm.Request](m.Body(), "Request")
			s.owners[r.Session], q.No = m.From, r.Seq
			q.Sent++
		}
	})
	return s
}

// contents are the keys and sessions of a server, or of one of its shards.
type contents struct {
	Lockers [][2]string `json:"lockers,omitempty"` // keys with their values
	More    int         `json:"more,omitempty"`    // how many lockers are left out
	// Done has each session's last write, the least recently used first.
	Done []slip `json:"done,omitempty"`
}

func (s *slips) contents(pairs iter.Seq[store.Pair],
	sessions *rsm.Sessions[store.Result]) (c contents) {
	const most = 12
	for p := range pairs {
		if len(c.Lockers) < most {
			c.Lockers = append(c.Lockers, [2]string{p.Key, shorten(p.Value)})
		} else {
			c.More++
		}
	}
	for session := range sessions.Since(0) {
		if session.Seq > 0 {
			c.Done = append(c.Done, slip{Client: s.owners[session.ID], No: session.Seq})
		}
	}
	return c
}

// shorten keeps the end of a long value, which is where appends show.
func shorten(value string) string {
	const most = 48 // bytes
	if len(value) <= most {
		return value
	}
	return "…" + strings.ToValidUTF8(value[len(value)-most:], "")
}
