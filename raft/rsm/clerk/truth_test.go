package clerk_test

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc"
	"6.824/raft/rsm"
	"6.824/raft/rsm/clerk"
	"6.824/raft/rsm/service"
)

// A fate is what happens to one call of a write.
type fate string

const (
	notSent      fate = "not sent"
	busy         fate = "busy"
	wrongCluster fate = "wrong cluster"
	expired      fate = "expired"
	tooLarge     fate = "too large"
	deposed      fate = "executed after its leader was deposed"
	late         fate = "executed after the deadline"
)

var fates = []fate{notSent, busy, wrongCluster, expired, tooLarge, deposed, late}

// A script has the fates of a write's calls. The last is repeated.
type script struct {
	mu       sync.Mutex
	fates    []fate
	executed bool
}

// scriptedOp takes the next fate from its script whenever it is encoded for a call.
type scriptedOp struct {
	script *script
	fate   fate
}

func (o scriptedOp) MarshalBinary() ([]byte, error) {
	o.script.mu.Lock()
	defer o.script.mu.Unlock()
	next := o.script.fates[0]
	if len(o.script.fates) > 1 {
		o.script.fates = o.script.fates[1:]
	}
	if next == notSent {
		return nil, errors.New("can't be encoded this time")
	}
	return []byte(next), nil
}

func (o *scriptedOp) UnmarshalBinary(b []byte) error {
	o.fate = fate(b)
	return nil
}

// Scripted is a server that gives each call its fate.
type Scripted struct{ script *script }

func (s *Scripted) Open(_ *service.OpenArgs, reply *service.OpenReply) { reply.Session = 1 }

func (s *Scripted) Write(args *service.WriteArgs[scriptedOp], reply *service.ResultReply[int]) {
	if args.Op.fate == late {
		time.Sleep(time.Minute)
	}
	s.script.mu.Lock()
	defer s.script.mu.Unlock()
	reply.Leader = -1
	switch args.Op.fate {
	case busy:
		reply.Refusal = service.Busy
	case wrongCluster:
		reply.Refusal = service.WrongCluster
	case expired:
		reply.Refusal = service.Expired
	case tooLarge:
		if !s.script.executed { // otherwise the session has the result
			reply.Refusal = service.TooLarge
		}
	case deposed, late:
		reply.Refusal, s.script.executed = service.WrongLeader, true
	}
}

// write returns the error of a write that follows the script, once all its calls have ended.
func (s *script) write() error {
	net := labrpc.NewNetwork(labrpc.Options{Settle: synctest.Wait})
	defer net.Cleanup()
	defer time.Sleep(2 * time.Minute)
	net.SetDefault(labrpc.Conditions{Delay: labrpc.Constant(100 * time.Millisecond)})
	var ends []*labrpc.ClientEnd
	for i := range 3 {
		server := labrpc.MakeServer()
		server.AddService(labrpc.MakeService(&Scripted{s}))
		net.AddServer(i, server)
		ends = append(ends, net.Dial("client", i))
	}
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
	defer cancel()
	_, err := clerk.NewClient[scriptedOp, int]("Scripted", ends).Write(ctx, scriptedOp{script: s})
	return err
}

func TestEveryErrorOfAnExecutedWriteIsErrMaybe(t *testing.T) {
	defer slog.SetDefault(slog.Default())
	slog.SetDefault(slog.New(slog.DiscardHandler)) // the network logs each call that is not sent
	checked, n := 0, len(fates)
	for i := range n * n * n {
		s := &script{fates: []fate{fates[i%n], fates[i/n%n], fates[i/n/n]}}
		calls := fmt.Sprintf("%q", s.fates)
		var err error
		synctest.Test(t, func(*testing.T) { err = s.write() })
		if err == nil || !s.executed {
			continue
		}
		checked++
		require.ErrorIs(t, err, clerk.ErrMaybe, calls)
		require.NotErrorIs(t, err, clerk.ErrRefused, calls)
		require.False(t, rsm.Refused(err), "%s: %v", calls, err)
	}
	require.Greater(t, checked, 100)
}
