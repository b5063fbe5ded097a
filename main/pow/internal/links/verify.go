package links

import (
	"context"
	"fmt"
	"time"
)

// A node keeps one link for each name. A second node of that name could call it, but would never
// be called. So each Hello is followed by Verify, in which both ends say which process they are.

// settleTime is how long a link may be one-sided without a warning. It is so for a moment after it
// opens, and after a restart of either end.
const settleTime = 3 * time.Second

const renameAdvice = `stop one, and change "name" in its node.json`

// VerifyArgs asks a node whether its link to the sender's name leads to the sender.
type VerifyArgs struct {
	From     string
	Instance string
	Overdue  bool // the answer has been no for settleTime
}

// VerifyReply is the answer.
type VerifyReply struct {
	Instance string
	Unlinked string // why the answer is no; empty: it is yes
}

// Verify answers, and warns of a second node of one name.
func (g Greeter) Verify(args *VerifyArgs, reply *VerifyReply) {
	ls := g.links
	ls.mu.Lock()
	defer ls.mu.Unlock()
	reply.Instance = ls.instance
	switch l := ls.find(Target{Name: args.From}); {
	case l == nil || l.Inbound && !l.answered:
		reply.Unlinked = "it does not reach this node at the address of -advertise or -listen"
	case !l.answered:
		reply.Unlinked = fmt.Sprintf("it dials %s at %s without success: if this node has moved, "+
			"run addnode there; if two nodes have that name, %s", l.Name, l.Addr, renameAdvice)
	case l.instance != args.Instance:
		reply.Unlinked = clash(l)
		if args.Overdue && !l.clashReported {
			l.clashReported = true
			ls.cfg.Logger.Warn("refused a second node of the same name", "first",
				l.Target.String(), "advice", renameAdvice)
		}
	}
}

// clash explains why no other link may lead to a node of the name that l has.
func clash(l *link) string {
	return fmt.Sprintf("two nodes have the name %s, and the one at %s was first: %s", l.Name,
		l.Addr, renameAdvice)
}

// verify calls Verify.
func (ls *Links) verify(ctx context.Context, l *link) (VerifyReply, error) {
	ls.mu.Lock()
	args := &VerifyArgs{From: ls.cfg.Name, Instance: ls.instance, Overdue: l.overdue()}
	ls.mu.Unlock()
	reply := &VerifyReply{}
	if err := l.call(ctx, "Greeter.Verify", args, reply); err != nil {
		return VerifyReply{}, err
	}
	return *reply, nil
}

func (l *link) overdue() bool {
	return !l.oneSided.IsZero() && time.Since(l.oneSided) > settleTime
}

// unlinked acts on an answer that leaves a link one-sided. The caller holds ls.mu.
func (ls *Links) unlinked(l *link, reason string) {
	var err error
	if l.overdue() {
		err = fmt.Errorf("%.500s", reason)
	} else if l.oneSided.IsZero() {
		l.oneSided, l.reported = time.Now(), false
	}
	ls.down(l, err)
}
