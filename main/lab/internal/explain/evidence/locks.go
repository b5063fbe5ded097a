package evidence

import (
	"slices"
	"strings"

	"6.824/labrpc/labtest/trace"
)

var (
	holderOverruled = sign("put-over-another-holder")
	ownLockAwaited  = sign("waits-for-its-own-value")
	nameShared      = sign("two-clients-one-name")
	neverTaken      = sign("acquired-without-a-put")
	neverFreed      = sign("released-without-a-put")
)

// lockUsers tracks the clients of locks, by the requests that the store has served.
type lockUsers struct {
	*run
	acquiring map[*node]bool
	key       map[*node]string // of its latest request
	holders   map[string]*node // by key
	names     map[string]*node
	looks     map[*node]int // how often it has read a lock that it holds
}

// locks compares what Acquire and Release claim with the puts that the store has accepted.
func (r *run) locks(served []*call) {
	u := lockUsers{r, map[*node]bool{}, map[*node]string{}, map[string]*node{}, map[string]*node{},
		map[*node]int{}}
	for i, e := range r.Events {
		n := r.byName[e.Node]
		switch holds := n != nil && u.holders[u.key[n]] == n; {
		case len(served) > 0 && served[0].replied == i:
			u.request(served[0])
			served = served[1:]
		case e.Kind == trace.KindInvoke:
			u.acquiring[n], u.looks[n] = strings.Contains(string(e.State), "acquire"), 0
		case e.Kind == trace.KindReturn && u.acquiring[n] && !holds && n.putNothing(i):
			r.note(neverTaken, i,
				"Acquire of %s returned, though the store had accepted no put of that call", n)
		case e.Kind == trace.KindReturn && !u.acquiring[n] && holds && n.putNothing(i):
			r.note(neverFreed, i,
				"Release of %s returned, though the store had accepted no put of that call", n)
		}
	}
}

// putNothing reports whether the store has accepted no put of a client's current operation before
// an event. It double-checks lockUsers, which does not recognize every way to take a lock.
func (n *node) putNothing(event int) bool {
	return !slices.ContainsFunc(n.out, func(c *call) bool {
		err := c.reply.text(errName)
		return c.sent < event && n.oneOperation(c, &call{sent: event}) && !c.reads() &&
			c.delivered != never && err != "ErrVersion" && err != "ErrNoKey"
	})
}

// manyLooks is how often a client must read a lock that it holds, in one Acquire, for a finding.
const manyLooks = 50

func (u lockUsers) request(c *call) {
	n, key, value := c.from, c.args.text(keyName), c.args.text(valueName)
	u.key[n] = key
	switch holder, done := u.holders[key], c.reply.text(errName) == "OK"; {
	case c.reads() && holder == n && u.acquiring[n]:
		if u.looks[n]++; u.looks[n] == manyLooks {
			u.note(ownLockAwaited, c.replied,
				"%s kept reading the lock, which had the value that it had put itself", n)
		}
	case c.reads():
	case u.acquiring[n] && value != "":
		if other := u.names[value]; other != nil && other != n {
			u.note(nameShared, c.replied,
				"%s and %s both put %.40q to take the lock", other, n, value)
		}
		if u.names[value] = n; done {
			u.holders[key] = n
		}
	case done:
		if holder != nil && holder != n {
			u.note(holderOverruled, c.replied, "%s freed the lock that %s had taken", n, holder)
		}
		delete(u.holders, key)
	}
}
