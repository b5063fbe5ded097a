package kvtest

import (
	"context"
	"encoding/json"
	"time"

	"6.824/labrpc/labtest/sim"
)

// asked is the argument of an operation, as a case file stores it.
type asked struct {
	Key     string `json:"key"`
	Value   string `json:"value,omitempty"`
	Version int64  `json:"version,omitempty"`
	Within  string `json:"within,omitempty"` // when a client with the richer API gives up
}

// A replayedClient repeats what a client did in a recorded run.
type replayedClient struct {
	id     int
	clerk  *clerk // nil until the first operation, which shows the API that the client had
	gaveUp bool   // the client's last operation stays open, so it must not begin another
}

// player returns the function that replays the operations of a recorded run: see [sim.Player].
func (c *Cluster) player() func(*sim.Actor, sim.Operation) {
	const usage = `get, put or append, with {"key":…,"value":…}; for the richer API also putif ` +
		`or delete, with {"key":…,"version":…,"within":"2s"}`
	newClient := func(id int) *replayedClient { return &replayedClient{id: id} }
	c.DescribeOperations(describeConditionalWrite)
	return sim.PlayClients(c.World, usage, newClient, c.play)
}

// describeConditionalWrite shows the operations whose names in a case are not those of their
// methods: see [sim.World.DescribeOperations].
func describeConditionalWrite(o sim.Operation) string {
	var a asked
	err := json.Unmarshal(o.Arg, &a)
	if err != nil || (o.Op != "putif" && o.Op != "delete") {
		return ""
	}
	return Op{Kind: o.Op, Key: a.Key, Value: a.Value, Version: a.Version}.DescribeCall()
}

// play executes an operation, and reports whether it is a valid one.
func (c *Cluster) play(_ *sim.Actor, p *replayedClient, kind string, a asked) (valid bool) {
	switch {
	case p.gaveUp:
		return true
	case a.Key == "":
		return false
	case p.clerk == nil && a.Within != "" && c.im.Client != nil:
		p.clerk = c.richClerk(p.id)
	case p.clerk == nil:
		p.clerk = c.courseClerk(p.id)
	}
	switch k := p.clerk; {
	case k.rich != nil:
		ctx := context.Background()
		if d, err := time.ParseDuration(a.Within); err == nil {
			var cancel context.CancelFunc
			ctx, cancel = context.WithTimeout(ctx, d)
			defer cancel()
		}
		_, answered := k.do(ctx, Op{Kind: kind, Key: a.Key, Value: a.Value, Version: a.Version})
		if !answered {
			p.gaveUp = true
			k.hangup()
		}
	case kind == "get":
		k.Get(a.Key)
	case kind == "put":
		k.Put(a.Key, a.Value)
	case kind == "append":
		k.Append(a.Key, a.Value)
	default:
		return false
	}
	return true
}
