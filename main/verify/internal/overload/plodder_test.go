//go:build !race

package overload

import (
	"context"
	"encoding/json"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc"
	"6.824/raft"
	"6.824/raft/rsm"
	"6.824/raft/rsm/clerk"
	"6.824/raft/rsm/service"
)

// A plodder is a state machine that takes its time. It counts the writes, and keeps no values.
type plodder struct {
	N     int
	usual time.Duration // for an operation
}

// The operations that don't take the usual time. One heavy and nine light ones do on average.
const free, light, heavy = "free", "light", "heavy"

func (p *plodder) work(op string) {
	switch op {
	case free:
	case light:
		time.Sleep(p.usual / 10)
	case heavy:
		time.Sleep(p.usual * 91 / 10)
	default:
		time.Sleep(p.usual)
	}
}

func (p *plodder) Apply(op string) int {
	p.work(op)
	p.N++
	return p.N
}

func (p *plodder) Read(op string) int {
	p.work(op)
	return p.N
}

func (p *plodder) Restore(snapshot []byte) error { return json.Unmarshal(snapshot, p) }
func (p *plodder) Capture() func() ([]byte, error) {
	now := *p
	return func() ([]byte, error) { return json.Marshal(now) }
}

// Plodder is a replica. Its name is that of the RPC service.
type Plodder struct{ *service.Server[string, int] }

var plodders = []string{"plodder/0", "plodder/1", "plodder/2"}

func dialPlodders(net *labrpc.Network, from string) (ends []*labrpc.ClientEnd) {
	for _, to := range plodders {
		ends = append(ends, net.Dial(from, to))
	}
	return ends
}

// startPlodders starts the replicas, which draw the same random numbers in every run.
func startPlodders(t *testing.T, net *labrpc.Network, b bottleneck, forwardReads bool) (
	disks []*disk,
) {
	var peers []*raft.Raft
	for me, name := range plodders {
		seeded := func() *rand.Rand { return rand.New(rand.NewPCG(uint64(me), 0)) }
		disks = append(disks, &disk{byteTime: b.byteTime})
		server := &Plodder{service.Start(&plodder{usual: b.apply}, rsm.Config{
			Servers: dialPlodders(net, name), Me: me, MaxRaftState: miB,
			Persister: raft.NewPersister(disks[me]),
			Rand:      seeded(), Raft: raft.Config{Rand: seeded(), ForwardReads: forwardReads},
		})}
		t.Cleanup(server.Kill)
		serve(net, name, server, server.Raft())
		peers = append(peers, server.Raft())
	}
	electSecond(t, peers)
	return disks
}

// electSecond makes server 1 lead, so that a run does not depend on who wins the first election.
// Clients try server 0 first, so they have to search for the leader.
func electSecond(t *testing.T, peers []*raft.Raft) {
	time.Sleep(5 * time.Second)
	winner := slices.IndexFunc(peers, func(rf *raft.Raft) bool {
		_, isLeader := rf.GetState()
		return isLeader
	})
	require.GreaterOrEqual(t, winner, 0, "no leader was elected")
	// Two transfers make the last step the same, whichever server was elected.
	for next := range 2 {
		if winner != next {
			require.NoError(t, peers[winner].TransferLeadership(t.Context(), next))
			winner = next
			time.Sleep(time.Second)
		}
	}
}

// A caller is a client of the plodders.
type caller struct {
	*clerk.Client[string, int]
	ctx context.Context
}

func newCaller(t *testing.T, net *labrpc.Network, name string) caller {
	return caller{clerk.NewClient[string, int]("Plodder", dialPlodders(net, name)), t.Context()}
}

func (c caller) write(op string, timeout time.Duration) bool { return c.do(false, op, timeout) }

// do reports whether a read or a write was answered in time. A timeout of 0 is none.
func (c caller) do(read bool, op string, timeout time.Duration) bool {
	ctx := c.ctx
	if timeout > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, timeout)
		defer cancel()
	}
	send := c.Write
	if read {
		send = c.Read
	}
	_, err := send(ctx, op)
	return err == nil
}
