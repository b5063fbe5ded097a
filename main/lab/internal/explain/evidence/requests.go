package evidence

import (
	"maps"
	"reflect"
	"regexp"
	"slices"
	"sort"
	"strings"

	"6.824/labrpc/labtest/trace"
	"6.824/raft/rafttest/names"
)

var (
	renumbered    = sign("retry-renumbered")
	idShared      = sign("client-id-shared")
	answersDiffer = sign("repeat-answered-differently")
	lossTaken     = sign("returned-without-a-reply")
	refusalTaken  = sign("returned-after-a-refusal")
)

// The fields of the requests and replies of a service.
var (
	clientName = names.Of(`(client|clerk|ck|cli)(id)?|cid`)
	numberName = names.Of(`(seq|sequence|serial)(num|number|no|id)?|number|` +
		`(req|request|op|cmd|command|msg)(id|num|no|seq)`)
	kindName        = names.Of(`op|kind|type|optype`)
	keyName         = names.Of(`key`)
	valueName       = names.Of(`value`)
	errName         = names.Of(`err|error`)
	wrongLeaderName = names.Of(`wrongleader`)
)

// reads reports whether a request changes nothing.
func (c *call) reads() bool {
	what := strings.ToLower(c.method + " " + c.args.text(kindName))
	return strings.Contains(what, "get") || strings.Contains(what, "query")
}

// Values of a reply's field Err.
var (
	answerErrs = []string{"OK", "ErrNoKey", "ErrVersion"}
	refusalErr = regexp.MustCompile(`(?i)leader|wrong|time.?out|not.?ready`)
)

// refused reports whether the reply says that the client must try again, or elsewhere.
func (c *call) refused() bool {
	return c.reply.get(names.Success) == false || c.reply.get(wrongLeaderName) == true ||
		refusalErr.MatchString(c.reply.text(errName))
}

// served reports whether the reply has the service's answer. A reply that can't be read is neither
// served nor refused.
func (c *call) served() bool {
	return c.reply != nil && !c.refused() &&
		(slices.Contains(answerErrs, c.reply.text(errName)) || c.silent() && !c.doubted)
}

// silent reports whether the reply names no error, which most services mean as a success.
func (c *call) silent() bool {
	err := c.reply.text(errName)
	return c.reply != nil && !c.refused() && (err == "" || err == "0")
}

// doubtSilence marks the methods for which a reply without an error does not mean success. It
// recognizes them by a clerk that has repeated its request after such a reply, so the service must
// signal refusals in some other way.
func (r *run) doubtSilence() {
	doubted := map[string]bool{}
	for _, n := range r.nodes {
		for i := 1; i < len(n.out) && n.isClient() && !n.isReplayer(); i++ {
			c, next := n.out[i-1], n.out[i]
			if c.silent() && c.returned != never && c.returned < next.sent && !c.repeated &&
				next.to != c.to && next.to.group() == c.to.group() && n.oneOperation(c, next) &&
				reflect.DeepEqual(c.args, next.args) {
				doubted[c.method] = true
			}
		}
	}
	for _, c := range r.calls {
		c.doubted = doubted[c.method]
	}
}

// oneOperation reports whether a client has begun no operation between two of its requests.
func (n *node) oneOperation(a, b *call) bool {
	return sort.SearchInts(n.invokes, a.sent) == sort.SearchInts(n.invokes, b.sent)
}

// payload returns a request without its number.
func (c *call) payload() object {
	o := maps.Clone(c.args)
	maps.DeleteFunc(o, func(name string, _ any) bool { return numberName.Matches(name) })
	return o
}

// requests examines the calls of clients.
func (r *run) requests() {
	var calls []*call
	for _, n := range r.nodes {
		if !n.isClient() || len(n.out) == 0 || strings.HasPrefix(n.out[0].method, "Raft.") ||
			n.out[0].args == nil {
			continue
		}
		if calls = append(calls, n.out...); !n.isReplayer() {
			r.retries(n)
		}
	}
	slices.SortStableFunc(calls, func(a, b *call) int { return a.sent - b.sent })
	r.identities(calls)
	r.answers(calls)
	for _, op := range r.operations() {
		r.returns(op)
	}
}

// identities looks for two clients with one id.
func (r *run) identities(calls []*call) {
	owners := map[string]*node{}
	for _, c := range calls {
		id := c.args.text(clientName)
		if id == "" || id+c.args.text(numberName) == "00" || c.reads() || c.from.isReplayer() {
			continue // it has no id, or asks for one
		}
		if owner := owners[c.to.group()+id]; owner != nil && owner != c.from {
			r.note(idShared, c.sent, "%s and %s both had the id %s", owner, c.from, id)
		}
		owners[c.to.group()+id] = c.from
	}
}

// answers examines the replies that clients accept as the service's answers.
func (r *run) answers(calls []*call) {
	answered := map[string]*call{} // the first call of each request
	for _, c := range calls {
		request := c.method + asText(c.args)
		if c.args.text(numberName) == "" || c.delivered == never {
			continue
		}
		if first := answered[request]; c.served() && first == nil {
			answered[request] = c
		} else if c.served() && c.returned != never && !c.from.isReplayer() {
			r.repeat(first, c)
		}
	}
}

// repeat compares two answers to one request. A read may be executed again, so its answers may
// differ unless the second is empty.
func (r *run) repeat(first, c *call) {
	was, now := first.reply.text(valueName), c.reply.text(valueName)
	if was != now && (c.reads() && now == "" || !c.reads() && !r.hasReplicas(c.to)) {
		r.note(answersDiffer, c.replied, "%s answered a repeated request of %s with %.40q, after "+
			"%.40q the first time", c.to, c.from, now, was)
	}
}

func (r *run) hasReplicas(n *node) bool { return r.byName[n.group()+"1"] != nil }

func (r *run) atOnce(c *call) bool { return r.at(c.replied) == r.at(c.delivered) }

// retries examines how a client repeats writes.
func (r *run) retries(n *node) {
	var last *call
	for _, c := range n.out {
		if c.reads() || c.repeated {
			continue
		}
		if last != nil && (last.returned == never || last.refused()) && c.method == last.method &&
			n.oneOperation(last, c) &&
			c.args.text(numberName) != last.args.text(numberName) &&
			reflect.DeepEqual(c.payload(), last.payload()) {
			r.note(renumbered, c.sent, "%s sent a write as request %s, and again as request %s", n,
				last.args.text(numberName), c.args.text(numberName))
		}
		last = c
	}
}

// An operation is a clerk's Get, Put or Append, with the RPCs that the clerk sent for it.
type operation struct {
	client   *node
	output   object
	returned int
	calls    []*call
}

// operations returns the operations that have returned.
func (r *run) operations() (all []operation) {
	open, next := map[string][]*call{}, 0
	for i, e := range r.Events {
		switch {
		case next < len(r.calls) && r.calls[next].sent == i:
			if c := r.calls[next]; c.from.isClient() && c.args.get(keyName) != nil {
				open[e.Node] = append(open[e.Node], c)
			}
			next++
		case e.Kind == trace.KindInvoke:
			delete(open, e.Node)
		case e.Kind == trace.KindReturn && len(open[e.Node]) > 0 && len(decode(e.State)) > 0:
			all = append(all, operation{r.byName[e.Node], decode(e.State), i, open[e.Node]})
		}
	}
	return all
}

// returns examines whether a clerk had an answer when it returned.
func (r *run) returns(op operation) {
	answered := func(c *call) bool { return c.returned != never && (!c.refused() || c.repeated) }
	switch last := op.calls[len(op.calls)-1]; {
	case op.output.text(errName) == "ErrMaybe" || last.repeated:
	case last.returned != never && last.served():
		r.reports(op, last)
	case slices.ContainsFunc(op.calls, func(c *call) bool {
		return answered(c) && c.args.text(keyName) == last.args.text(keyName)
	}):
	case last.returned == never:
		r.note(lossTaken, op.returned,
			"an operation of %s returned, though its request to %s got no reply",
			op.client, last.to)
	default:
		r.note(refusalTaken, op.returned, "an operation of %s returned, though %s had refused it",
			op.client, last.to)
	}
}
