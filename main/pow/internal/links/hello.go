package links

import (
	"context"
	"errors"
	"fmt"
	"time"

	"6.824/labrpc"
	"6.824/pow"
)

// link is a connection to another node, or the attempt at one.
type link struct {
	Status
	end      *labrpc.ClientEnd
	cancel   context.CancelFunc
	reported bool // that it is down

	answered      bool      // the other end has agreed to the last Hello
	instance      string    // of the other end, if answered
	oneSided      time.Time // since when it answers without a link back; zero: it has one
	clashReported bool      // that a second node has the other end's name
}

const (
	helloEvery = 500 * time.Millisecond
	helloTime  = 20 * time.Second // until a Hello counts as lost
)

// HelloArgs asks a node to be, or to remain, the sender's peer.
type HelloArgs struct {
	From string
	Addr string // where to dial back; empty: the sender dials back, or only asks for the name
}

// HelloReply is the answer.
type HelloReply struct {
	Name    string
	Refusal string // empty: it agrees
}

// Greeter is the service that takes Hello.
type Greeter struct{ links *Links }

// Hello dials back to the sender, unless a link leads there already.
func (g Greeter) Hello(args *HelloArgs, reply *HelloReply) {
	reply.Name = g.links.cfg.Name
	if err := g.links.accept(Target{args.From, args.Addr}); err != nil {
		reply.Refusal = err.Error()
	}
}

func (ls *Links) accept(from Target) error {
	ls.mu.Lock()
	defer ls.mu.Unlock()
	switch {
	case from.Name == ls.cfg.Name:
		return errors.New("both ends have the same name: unless the node dials itself, " +
			renameAdvice)
	case ls.find(Target{Name: from.Name}) != nil:
		return nil
	case from.Addr == "" || ls.isCut(from.Name):
		return errors.New("it has ended the link")
	case ls.inboundCount() >= maxInbound:
		return fmt.Errorf("it has %d inbound links already", maxInbound)
	}
	if err := errors.Join(CheckName(from.Name), CheckAddr(from.Addr)); err != nil {
		return err
	}
	if err := ls.cfg.Security.Check(from.Addr); err != nil {
		return err
	}
	ls.open(from, true)
	return nil
}

// keep says Hello until the link is dropped.
func (ls *Links) keep(ctx context.Context, l *link) {
	for {
		start := time.Now()
		name, err := ls.hello(ctx, l)
		ping := time.Since(start)
		var verdict VerifyReply
		if err == nil {
			verdict, err = ls.verify(ctx, l)
		}
		ls.mu.Lock()
		if ctx.Err() == nil {
			l.Ping = ping
			ls.update(l, name, verdict, err)
		}
		pause := l.pause()
		ls.mu.Unlock()
		select {
		case <-ctx.Done():
			return
		case <-time.After(pause):
		}
	}
}

// pause returns the time until the next Hello. It is short while the other end dials back.
func (l *link) pause() time.Duration {
	if l.oneSided.IsZero() {
		return helloEvery
	}
	return min(helloEvery, 10*time.Millisecond+time.Since(l.oneSided))
}

// call calls the other end. After an error, reply must not be read.
func (l *link) call(ctx context.Context, method string, args, reply any) error {
	done := make(chan error, 1)
	l.end.Go(method, args, reply, func(err error) { done <- err })
	select {
	case <-ctx.Done():
		return ctx.Err()
	case <-time.After(helloTime):
		return fmt.Errorf("no answer within %v", helloTime)
	case err := <-done:
		return err
	}
}

// hello returns the name of the node that has agreed.
func (ls *Links) hello(ctx context.Context, l *link) (name string, err error) {
	args, reply := &HelloArgs{From: ls.cfg.Name}, &HelloReply{}
	asksName := l.Name == "" // it asks for no link yet, so a refusal is expected
	if !l.Inbound && !asksName {
		args.Addr = ls.cfg.Advertise
	}
	switch err := l.call(ctx, "Greeter.Hello", args, reply); {
	case err != nil:
		return "", err
	case reply.Refusal != "" && (!asksName || reply.Name == ls.cfg.Name):
		return "", fmt.Errorf("refused: %.200s", reply.Refusal)
	}
	return reply.Name, CheckName(reply.Name)
}

// update acts on the result of a Hello. The caller holds ls.mu.
func (ls *Links) update(l *link, name string, verdict VerifyReply, err error) {
	l.answered, l.instance = err == nil, verdict.Instance
	switch {
	case err != nil:
		l.oneSided = time.Time{}
		if ls.down(l, err); l.Inbound { // the other node says Hello again if it wants a link
			ls.drop(l)
		}
	case l.Name == "":
		ls.redial(l, name)
	case verdict.Unlinked != "":
		ls.unlinked(l, verdict.Unlinked)
	case l.Since.IsZero():
		if ls.cfg.Node.AddPeer(pow.Peer{Name: l.Name, End: l.end}) == nil {
			l.Since, l.oneSided, l.reported = time.Now(), time.Time{}, false
			ls.cfg.Logger.Info("connected", "peer", l.Name, "addr", l.Addr, "inbound", l.Inbound)
		}
	}
}

// redial replaces a link to an address with one to the name that has answered there, which the
// handshake verifies. The caller holds ls.mu.
func (ls *Links) redial(l *link, name string) {
	first := ls.find(Target{Name: name})
	if first != nil && first.answered && first.instance != l.instance {
		ls.unlinked(l, clash(first))
	} else if named := ls.replace(Target{name, l.Addr}); named != nil {
		named.answered, named.instance = true, l.instance
	}
}

// down takes the link's peer from the node, and logs the first of a row of failures. The caller
// holds ls.mu.
func (ls *Links) down(l *link, err error) {
	if !l.Since.IsZero() {
		l.Since = time.Time{}
		_ = ls.cfg.Node.RemovePeer(l.Name) // fails only if the node is dead
		ls.cfg.Logger.Info("disconnected", "peer", l.Name)
	}
	if err != nil && !l.reported {
		l.reported = true
		ls.cfg.Logger.Warn("no link", "peer", l.Target.String(), "err", err)
	}
}
