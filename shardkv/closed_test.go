package shardkv_test

import (
	"log"
	"log/slog"
	"strings"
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

// useClerk has a function for each of the course's clerks. It makes one, and calls it twice.
var useClerk = map[string]func(ends []*labrpc.ClientEnd){
	"kvraft": func(ends []*labrpc.ClientEnd) {
		ck := kvraft.MakeClerk(ends)
		ck.Get("a")
		ck.Put("b", "1")
	},
	"shardctrler": func(ends []*labrpc.ClientEnd) {
		ck := shardctrler.MakeClerk(ends)
		ck.Query(-1)
		ck.Move(0, 1)
	},
	"shardkv": func(ends []*labrpc.ClientEnd) {
		ck := shardkv.MakeClerk(ends, nil)
		ck.Append("a", "1")
		ck.Get("b")
	},
}

// captureLog collects what is logged until the test ends.
func captureLog(t *testing.T) *strings.Builder {
	var logged strings.Builder
	logger, writer, flags := slog.Default(), log.Writer(), log.Flags()
	t.Cleanup(func() {
		slog.SetDefault(logger)
		log.SetOutput(writer)
		log.SetFlags(flags)
	})
	slog.SetDefault(slog.New(slog.NewTextHandler(&logged, nil)))
	return &logged
}

func TestClerkLogsOnceThatItsResultsAreVoid(t *testing.T) {
	for name, use := range useClerk {
		t.Run(name, func(t *testing.T) {
			logged := captureLog(t)
			synctest.Test(t, func(*testing.T) {
				net := labrpc.MakeNetwork()
				time.AfterFunc(time.Second, net.Cleanup)
				use([]*labrpc.ClientEnd{net.Dial("client", "nobody")})
			})
			require.Equal(t, 1, strings.Count(logged.String(), "is void"), logged)
		})
	}
}

func TestClerkLogsNothingWhenASimulatedRunEnds(t *testing.T) {
	logged := captureLog(t)
	outcome := sim.Run(t, sim.Config{}, func(w *sim.World) {
		for name, use := range useClerk {
			go use([]*labrpc.ClientEnd{w.Dial(name, "nobody")})
		}
		w.Sleep(time.Second)
	})
	require.Nil(t, outcome.Violation, "all clerks have returned")
	require.Empty(t, logged.String())
}
