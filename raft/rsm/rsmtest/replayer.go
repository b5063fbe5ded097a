package rsmtest

import (
	"cmp"
	"encoding/json"
	"maps"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"sync"
	"time"

	"6.824/labrpc"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
)

// A Replayer records the requests that groups get from outside: from clients, controllers and
// other groups. It sends a random subset of them again. Sending all would hide bugs, since a newer
// request often repairs what an older one has broken.
//
// Unlike with [Earlier], each copy is an operation of the run, which shrinking can remove.
type Replayer struct {
	w      *sim.World
	groups []*Replicas

	mu       sync.Mutex
	requests map[string][]request     // by method, in the order in which they were first sent
	known    map[content]bool         // so that retries are recorded once
	replies  map[string]reflect.Type  // by method
	busy     map[string]time.Duration // by client: when its open operation began
}

// A request is a message to a group.
type request struct {
	labrpc.Event
	group *Replicas
	sent  time.Duration
}

// content tells requests apart.
type content struct {
	from, group, method string
	sum                 uint64
}

// replayed is the argument of the operation "replay". It names a request by the time at which it
// was sent, which stays about the same when shrinking removes other requests.
type replayed struct {
	Method string `json:"method"`
	Group  string `json:"to"`
	Sent   string `json:"sent"`
}

// NewReplayer records requests from now on.
func NewReplayer(w *sim.World, groups ...*Replicas) *Replayer {
	p := &Replayer{w: w, groups: groups, requests: map[string][]request{},
		known: map[content]bool{}, replies: map[string]reflect.Type{},
		busy: map[string]time.Duration{}}
	w.OnMessage(p.record)
	w.OnEvent(p.follow)
	return p
}

func (p *Replayer) record(e *labrpc.Event) {
	if e.Kind != labrpc.Sent && e.Kind != labrpc.Returned {
		return
	}
	g := groupOf(p.groups, e.To)
	if g == nil || slices.Contains(g.Servers, e.From) || strings.HasSuffix(e.From, earlier) {
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if e.Reply {
		if p.replies[e.Method] == nil {
			p.replies[e.Method] = reflect.TypeOf(e.Body()) // nil if the reply is empty
		}
	} else if c := (content{e.From, g.Name, e.Method, e.Sum}); !p.known[c] {
		p.known[c] = true
		p.requests[e.Method] = append(p.requests[e.Method], request{*e, g, p.w.Now()})
	}
}

// follow notes which clients have an open operation.
func (p *Replayer) follow(e sim.Event) {
	if e.Kind != trace.KindInvoke && e.Kind != trace.KindReturn {
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.busy[e.Node] = e.At
	if e.Kind == trace.KindReturn {
		delete(p.busy, e.Node)
	}
}

// old returns the requests of a method that may be sent again. Those of an open operation may not:
// if the copy of a conditional put overtook it, its client would be misled through no fault of the
// store.
func (p *Replayer) old(method string) []request {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.replies[method] == nil {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(p.requests[method]), func(q request) bool {
		since, busy := p.busy[q.From]
		return busy && q.sent >= since
	})
}

// Replay sends a few old requests to all servers of their groups, in a random order, and ignores
// the answers. It draws them by method, so that rare methods have their share. The counter "old
// requests" has the number of copies.
func (p *Replayer) Replay(a *sim.Actor, r *rand.Rand) {
	p.mu.Lock()
	methods := slices.Sorted(maps.Keys(p.requests))
	p.mu.Unlock()
	var chosen []request
	for i, k := range r.Perm(len(methods)) {
		old := p.old(methods[k])
		if r.IntN(2) == 0 { // the latest ones
			old = old[max(0, len(old)-20):]
		}
		if i == 0 || r.IntN(3) > 0 {
			for _, i := range r.Perm(len(old))[:min(len(old), 1+r.IntN(8))] {
				chosen = append(chosen, old[i])
			}
		}
	}
	for _, i := range r.Perm(len(chosen)) {
		q := chosen[i]
		a.Sleep(time.Duration(1+r.IntN(5)) * time.Millisecond)
		a.Asks("replay", q.From+earlier, replayed{q.Method, q.group.Name, q.sent.String()})()
		p.send(q)
	}
}

func (p *Replayer) send(q request) {
	p.mu.Lock()
	reply := p.replies[q.Method].Elem()
	p.mu.Unlock()
	args := q.Body()
	if args == nil {
		return
	}
	for _, server := range q.group.Servers {
		p.w.Dial(q.From+earlier, server).Go(q.Method, args, reflect.New(reply).Interface(),
			func(error) {})
		p.w.Count(CountOldRequests)
	}
}

// Player adds the operation "replay" to the function of a [sim.Player]. It sends the request that
// is closest in time to the one that the operation names.
func (p *Replayer) Player(play func(*sim.Actor, sim.Operation)) func(*sim.Actor, sim.Operation) {
	return func(a *sim.Actor, op sim.Operation) {
		var want replayed
		if op.Op != "replay" || json.Unmarshal(op.Arg, &want) != nil {
			play(a, op)
			return
		}
		sent, err := time.ParseDuration(want.Sent)
		if err != nil {
			play(a, op) // which says what is valid
			return
		}
		old := slices.DeleteFunc(p.old(want.Method), func(q request) bool {
			return q.From+earlier != op.Node || q.group.Name != want.Group
		})
		if len(old) > 0 {
			p.send(slices.MinFunc(old, func(x, y request) int {
				return cmp.Compare((x.sent - sent).Abs(), (y.sent - sent).Abs())
			}))
		}
	}
}
