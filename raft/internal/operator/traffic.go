package operator

import (
	"slices"
	"time"

	"6.824/labrpc"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
	"6.824/raft/consensus"
)

var noServerSpins = checks.Add(sim.Check{
	Name: "no server spins",
	Kind: contract.Safety,
})

// maxFutileCalls is how often a server may call another within a second without any effect. The
// clients of a swarm cause less than half as many calls.
const maxFutileCalls = 350

// linkTraffic counts the calls from one server to another that have had no effect.
type linkTraffic struct {
	began     time.Duration // when the count began
	lastIndex int           // the end of the receiver's log at that time
	calls     int

	furthest snapshotPosition // the furthest chunk of a snapshot that has been sent
}

// A snapshotPosition identifies a chunk of a snapshot that a leader sends.
type snapshotPosition struct{ term, lastIncludedIndex, offset int }

// countCall counts a call to a server whose log ends at lastIndex. The count begins anew when that
// log has changed, and after a second.
func (l *linkTraffic) countCall(now time.Duration, lastIndex int) {
	if lastIndex != l.lastIndex || now > l.began+time.Second {
		l.began = now
		l.lastIndex = lastIndex
		l.calls = 0
	}
	l.calls++
}

// noteChunk excuses one call if a chunk takes the transfer of a snapshot further than before. A
// snapshot in small chunks takes many calls, and the log changes only with the last one.
func (l *linkTraffic) noteChunk(chunk snapshotPosition) {
	isSameSnapshot := chunk.term == l.furthest.term &&
		chunk.lastIncludedIndex == l.furthest.lastIncludedIndex
	if !isSameSnapshot {
		l.furthest = chunk
	} else if chunk.offset > l.furthest.offset {
		l.furthest = chunk
		l.calls--
	}
}

// watchTraffic checks that no server calls another once per round trip without any effect.
func (c *cluster) watchTraffic() {
	type link struct{ from, to string }
	links := map[link]*linkTraffic{}
	for _, from := range c.Servers {
		for _, to := range c.Servers {
			links[link{from, to}] = &linkTraffic{}
		}
	}

	c.w.OnMessage(func(e *labrpc.Event) {
		traffic := links[link{e.From, e.To}]
		if traffic == nil || e.Kind != labrpc.Sent || e.Method != "Raft.InstallSnapshot" {
			return
		}
		if args, ok := e.Body().(*consensus.InstallSnapshotArgs); ok {
			traffic.noteChunk(snapshotPosition{args.Term, args.LastIncludedIndex, args.Offset})
		}
	})
	c.w.OnEvent(func(e sim.Event) {
		traffic := links[link{e.Node, e.To}]
		if traffic == nil || e.Kind != trace.KindSent {
			return
		}
		receiver := c.servers[slices.Index(c.Servers, e.To)]
		traffic.countCall(e.At, receiver.status.LastIndex)
		if traffic.calls > maxFutileCalls {
			c.w.FailCheck(noServerSpins,
				"%s has called %s %d times in %v, and that log still ends at index %d.",
				e.Node, e.To, traffic.calls, e.At-traffic.began, traffic.lastIndex)
		}
	})
}
