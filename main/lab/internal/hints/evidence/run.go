package evidence

import (
	"maps"
	"slices"
	"strings"
	"time"

	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/trace"
)

// A run is a trace, indexed by its servers. This package identifies an event by its index in
// Events.
type run struct {
	*trace.Trace
	nodes   []*raft // in the order in which they appear
	sampled int     // from this event on, the trace lacks some changes of fields
	found   []Finding
}

// overdue is how long a server has to finish a step before the end of the run, if a finding is to
// say that it never did.
const overdue = time.Second

// never is the index of an event that did not happen.
const never = -1

// rafts reads the events of Raft's suite, and returns the servers that work as in the course. A
// Raft with leases, pipelining or membership changes, such as ours, follows other rules.
func (r *run) rafts() (all []*raft) {
	first := slices.IndexFunc(r.Events,
		func(e trace.Event) bool { return e.Kind == trace.KindSent })
	// The trace of a very long run lacks the contents of its early messages.
	if r.Header.Suite != "raft" || first < 0 || r.Contents[r.Events[first].Seq] == nil {
		return nil
	}
	r.sampled = len(r.Events)
	calls := map[callID]*rpc{}
	guessed := false
	for i, e := range r.Events {
		guessed = guessed || strings.HasPrefix(e.Text, trace.Guessed)
		if e.To != "" {
			r.message(i, calls)
		} else if e.Node != "" {
			r.local(i)
		} else if e.Text == trace.Sampled {
			r.sampled = i
		}
	}
	servers := slices.DeleteFunc(slices.Clone(r.nodes),
		func(s *raft) bool { return s.starts == nil || fault.IsClient(s.name) })
	for _, s := range servers {
		s.size = len(servers)
		slices.SortStableFunc(s.asked, func(a, b *rpc) int { return a.sent - b.sent })
		if guessed || (len(s.views) > 0 && known(s.views[0].term)) {
			all = append(all, s)
		}
	}
	calibrate(all)
	return all
}

type callID struct {
	from, to string
	n        uint64
	copy     int
}

// message adds an event of the network.
func (r *run) message(i int, calls map[callID]*rpc) {
	e := &r.Events[i]
	id := callID{e.Node, e.To, e.N, e.Copy}
	c := calls[id]
	first := calls[callID{e.Node, e.To, e.N, 0}]
	switch {
	case e.Kind == trace.KindSent:
		calls[id] = r.request(i)
	case first == nil:
	case e.Kind == trace.KindDuplicated:
		first.repeated = true
	case e.Kind == trace.KindDelivered:
		if c == nil {
			c = r.request(first.sent)
			calls[id], c.repeated = c, true
		}
		c.delivered, c.to.heard = i, append(c.to.heard, c)
		c.to.arrivals = append(c.to.arrivals, arrival{i, c})
	case e.Kind == trace.KindReplied && c != nil:
		c.answer(i, decode(r.Contents[e.Seq]))
	case e.Kind == trace.KindReturned:
		if c == nil || c.replied == never { // the network has duplicated the reply
			c = first
		}
		c.returned, c.from.arrivals = i, append(c.from.arrivals, arrival{i, c})
	}
}

// local adds an event at a node.
func (r *run) local(i int) {
	e := &r.Events[i]
	name, _, _ := strings.Cut(e.Node, " ")
	switch s := r.node(name); {
	case e.Kind == trace.KindStart, e.Kind == trace.KindRestart:
		s.starts = append(s.starts, i)
	case e.Kind == trace.KindCrash:
		s.crashes = append(s.crashes, i)
	case e.Kind == trace.KindPause:
		s.delays = append(s.delays, [2]time.Duration{e.At, r.at(r.end())})
	case e.Kind == trace.Shown && e.Text == trace.Stalled:
		s.delays = append(s.delays, [2]time.Duration{e.At, e.At + time.Duration(e.N)})
	case e.Kind == trace.Shown && e.Text == trace.Fields && i < r.sampled:
		maps.Copy(s.fields, decode(e.State))
		s.views = append(s.views, viewOf(i, s.fields))
	}
}

func (r *run) node(name string) *raft {
	if i := slices.IndexFunc(r.nodes, func(s *raft) bool { return s.name == name }); i >= 0 {
		return r.nodes[i]
	}
	r.nodes = append(r.nodes, &raft{run: r, name: name, fields: object{}})
	return r.nodes[len(r.nodes)-1]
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
