package evidence

import (
	"maps"
	"slices"
	"sort"
	"strings"
	"time"

	"6.824/labrpc/labtest/trace"
)

// A run is a trace, indexed by calls and nodes. This package identifies an event by its index in
// Events.
type run struct {
	*trace.Trace
	calls   []*call // in the order in which they were sent
	nodes   []*node // in the order in which they appear
	byName  map[string]*node
	sampled int // from this event on, the trace lacks some changes of fields
	found   []Finding
}

// overdue is how long a server has to finish a step before the end of the run, if a finding is to
// say that it never did.
const overdue = time.Second

// never is the index of an event that did not happen.
const never = -1

// A call is one copy of a request, with its reply.
type call struct {
	method                             string
	from, to                           *node
	args, reply                        object
	sent, delivered, replied, returned int
	repeated                           bool // the network has duplicated it, or its reply
	doubted                            bool // see doubtSilence
}

// A node is a server or a client.
type node struct {
	name            string
	in, out         []*call // in the order in which they were delivered, and sent
	starts, crashes []int
	invokes         []int // of a client
	states          []state
	delays          [][2]time.Duration // when it was paused, or one of its goroutines stalled
	raft            *raft              // nil if it has none
}

// A state has all fields of a server after an event.
type state struct {
	event  int
	fields object // by names such as Raft.votedFor
}

func newRun(t *trace.Trace) *run {
	r := &run{Trace: t, byName: map[string]*node{}, sampled: len(t.Events)}
	calls := map[callID]*call{}
	for i := range t.Events {
		if e := &t.Events[i]; e.To != "" {
			r.message(i, calls)
		} else if e.Node != "" {
			r.local(i)
		} else if e.Text == trace.Sampled {
			r.sampled = i
		}
	}
	r.doubtSilence()
	return r
}

type callID struct {
	from, to string
	n        uint64
	copy     int
}

// message adds an event of the network.
func (r *run) message(i int, calls map[callID]*call) {
	e := &r.Events[i]
	id := callID{e.Node, e.To, e.N, e.Copy}
	c, first := calls[id], calls[callID{e.Node, e.To, e.N, 0}]
	switch {
	case e.Kind == trace.KindSent:
		c = &call{method: e.Method, from: r.node(e.Node), to: r.node(e.To), sent: i,
			args: decode(r.Contents[e.Seq]), delivered: never, replied: never, returned: never}
		calls[id], r.calls, c.from.out = c, append(r.calls, c), append(c.from.out, c)
	case first == nil:
	case e.Kind == trace.KindDuplicated:
		first.repeated = true
	case e.Kind == trace.KindDelivered:
		if c == nil {
			c = &call{method: e.Method, from: first.from, to: first.to, args: first.args,
				sent: first.sent, replied: never, returned: never, repeated: true}
			calls[id], c.from.out = c, append(c.from.out, c)
		}
		c.delivered, c.to.in = i, append(c.to.in, c)
	case e.Kind == trace.KindReplied && c != nil:
		c.replied, c.reply = i, decode(r.Contents[e.Seq])
	case e.Kind == trace.KindReturned && c != nil && c.replied != never:
		c.returned = i
	case e.Kind == trace.KindReturned:
		first.returned = i
	}
}

// local adds an event at a node.
func (r *run) local(i int) {
	e := &r.Events[i]
	name, _, _ := strings.Cut(e.Node, " ")
	switch n := r.node(name); {
	case e.Kind == trace.KindStart, e.Kind == trace.KindRestart:
		n.starts = append(n.starts, i)
	case e.Kind == trace.KindCrash:
		n.crashes = append(n.crashes, i)
	case e.Kind == trace.KindInvoke:
		n.invokes = append(n.invokes, i)
	case e.Kind == trace.KindPause:
		n.delays = append(n.delays, [2]time.Duration{e.At, r.at(r.end())})
	case e.Kind == trace.Shown && e.Text == trace.Stalled:
		n.delays = append(n.delays, [2]time.Duration{e.At, e.At + time.Duration(e.N)})
	case e.Kind == trace.Shown && e.Text == trace.Fields && i < r.sampled:
		fields := object{}
		if len(n.states) > 0 {
			fields = maps.Clone(n.states[len(n.states)-1].fields)
		}
		maps.Copy(fields, decode(e.State))
		n.states = append(n.states, state{i, fields})
	}
}

func (r *run) node(name string) *node {
	if r.byName[name] == nil {
		r.byName[name] = &node{name: name}
		r.nodes = append(r.nodes, r.byName[name])
	}
	return r.byName[name]
}

func (r *run) at(event int) time.Duration { return r.Events[event].At }
func (r *run) end() int                   { return len(r.Events) - 1 }

// between returns the time from one event to another, rounded for a reader.
func (r *run) between(a, b int) time.Duration {
	return (r.at(b) - r.at(a)).Round(time.Millisecond)
}

// settled returns the last event of an event's instant.
func (r *run) settled(event int) int {
	for event < r.end() && r.at(event+1) == r.at(event) {
		event++
	}
	return event
}

// undisturbed reports whether a node ran without a crash, pause or stall between two events. Only
// then can we assume that it had processed the messages that it had received.
func (r *run) undisturbed(n *node, a, b int) bool {
	return n.life(a) == n.life(b) && !slices.ContainsFunc(n.delays,
		func(d [2]time.Duration) bool { return d[0] <= r.at(b) && d[1] >= r.at(a) })
}

// life returns a number that changes whenever the node starts or crashes.
func (n *node) life(event int) int {
	return sort.SearchInts(n.starts, event+1) + sort.SearchInts(n.crashes, event+1)
}

func (n *node) String() string { return n.name }
func (n *node) isClient() bool { return strings.HasPrefix(n.name, "client") }

// isReplayer reports whether the node is the scenario, sending requests in another node's name.
func (n *node) isReplayer() bool { return strings.Contains(n.name, " ") }

// group returns the prefix that the names of a node and its replicas share, such as "raft/".
func (n *node) group() string { return n.name[:strings.LastIndexByte(n.name, '/')+1] }
