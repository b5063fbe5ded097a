package shardkv_test

import (
	"log"
	"log/slog"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/kvraft"
	"6.824/labrpc"
	"6.824/labrpc/labtest/sim"
	"6.824/shardctrler"
	"6.824/shardkv"
)

// clerkCalls has a read and a write of each of the course's clerks.
var clerkCalls = map[string]func(ends []*labrpc.ClientEnd){
	"kvraft Get":        func(ends []*labrpc.ClientEnd) { kvraft.MakeClerk(ends).Get("a") },
	"kvraft Put":        func(ends []*labrpc.ClientEnd) { kvraft.MakeClerk(ends).Put("a", "1") },
	"shardctrler Query": func(ends []*labrpc.ClientEnd) { shardctrler.MakeClerk(ends).Query(-1) },
	"shardctrler Move":  func(ends []*labrpc.ClientEnd) { shardctrler.MakeClerk(ends).Move(0, 1) },
	"shardkv Get":       func(ends []*labrpc.ClientEnd) { shardkv.MakeClerk(ends, nil).Get("a") },
	"shardkv Append": func(ends []*labrpc.ClientEnd) {
		shardkv.MakeClerk(ends, nil).Append("a", "1")
	},
}

// logLines is a log's destination.
type logLines chan string

func (l logLines) Write(line []byte) (int, error) {
	l <- string(line)
	return len(line), nil
}

// captureLog collects what is logged until the test ends.
func captureLog(t *testing.T) logLines {
	lines := make(logLines, 100)
	logger, writer, flags := slog.Default(), log.Writer(), log.Flags()
	t.Cleanup(func() {
		slog.SetDefault(logger)
		log.SetOutput(writer)
		log.SetFlags(flags)
	})
	slog.SetDefault(slog.New(slog.NewTextHandler(lines, nil)))
	return lines
}

// Not even deferred functions may run: they would tell others that the call is done.
func TestClerkBlocksOnAClosedNetwork(t *testing.T) {
	logged, ended := captureLog(t), make(chan string, len(clerkCalls))
	net := labrpc.MakeNetwork()
	for name, call := range clerkCalls {
		ends := []*labrpc.ClientEnd{net.Dial(name, "nobody")}
		go func() {
			defer func() { ended <- name }()
			call(ends)
		}()
	}
	net.Cleanup()
	for range clerkCalls {
		select {
		case line := <-logged:
			require.Contains(t, line, "never returns")
		case name := <-ended:
			t.Fatalf("%s has ended", name)
		}
	}
	time.Sleep(10 * time.Millisecond)
	require.Empty(t, ended)
}

func TestClerkLetsABubbleEnd(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		net := labrpc.MakeNetwork()
		for name, call := range clerkCalls {
			go func() {
				call([]*labrpc.ClientEnd{net.Dial(name, "nobody")})
				t.Errorf("%s has returned", name)
			}()
		}
		time.Sleep(time.Second)
		net.Cleanup()
		time.Sleep(time.Minute)
	})
}

// Proxy is a server whose handler uses a clerk.
type Proxy struct{ ck *shardctrler.Clerk }

func (p *Proxy) Query(num *int, reply *shardctrler.Config) { *reply = p.ck.Query(*num) }

func TestCrashDuringAClerksCallIsNoMistakeOfAHandler(t *testing.T) {
	outcome := sim.Run(t, sim.Config{}, func(w *sim.World) {
		m := w.AddMachine("proxy", func(p *sim.Process) func() {
			p.Serve(&Proxy{shardctrler.MakeClerk([]*labrpc.ClientEnd{p.Dial("nobody")})})
			return nil
		})
		m.Start()
		go w.Dial("client", "proxy").Call("Proxy.Query", -1, new(shardctrler.Config))
		w.Sleep(time.Second)
		m.Reboot()
		w.Sleep(time.Minute)
		w.FailCheck(sim.CheckAssertion, "so that the report lists the mistakes")
	})
	require.Contains(t, outcome.Violation.Failure.What.String(), "so that the report")
	require.Empty(t, outcome.Violation.Failure.Errors)
}

func TestClerkLetsASimulatedRunEndClean(t *testing.T) {
	logged := captureLog(t)
	outcome := sim.Run(t, sim.Config{}, func(w *sim.World) {
		for name, call := range clerkCalls {
			go func() {
				call([]*labrpc.ClientEnd{w.Dial(name, "nobody")})
				t.Errorf("%s has returned", name)
			}()
		}
		w.Sleep(time.Second)
	})
	require.Nil(t, outcome.Violation)
	require.Empty(t, logged)
}
