package rafttest

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
	"6.824/raft"
	"6.824/raft/rafttest/adapt"
)

// An idle Raft accepts every command at an index that says which incarnation it is.
type idle struct{ incarnation int }

func (r *idle) Start(any) (int, int, bool) { return r.incarnation, 1, true }
func (r *idle) GetState() (int, bool)      { return 1, false }
func (r *idle) Kill()                      {}
func (r *idle) Snapshot(int, []byte)       {}

func TestIncarnationThatDiesInMakeGetsNoCommands(t *testing.T) {
	o := sim.Run(t, sim.Config{Seed: 1, Limit: time.Minute, Patience: time.Minute, MayLeak: true},
		func(w *sim.World) {
			c := newCluster(w, &labtest.Suite{}, func(p Peer) Raft {
				if p.Process.Incarnation() == 2 {
					time.Sleep(time.Second)
				}
				return &idle{p.Process.Incarnation()}
			}, 1, setup{})
			const ms = time.Millisecond
			w.Inject(fault.Schedule{{At: ms, For: ms, Kind: "crash", Nodes: c.Servers},
				{At: 3 * ms, For: ms, Kind: "crash", Nodes: c.Servers}})
			c.Sleep(2 * time.Second)
			incarnation, _, _ := c.Start(0, "command")
			assert.Equal(t, 3, incarnation)
		})
	require.Nil(t, o.Violation)
}

func TestGapAfterARestartNamesItsCause(t *testing.T) {
	suite := labtest.NewSuite("raft", nil, labtest.Can(adapt.AcceptsRepeats))
	for snapshots, want := range map[bool]string{
		false: "the applied index survived a restart",
		true:  "it had a snapshot up to index",
	} {
		config := sim.Config{Seed: 1, Limit: time.Minute, Patience: time.Minute, MayLeak: true}
		o := sim.Run(t, config, func(w *sim.World) {
			c := newCluster(w, suite, func(Peer) Raft { return &idle{} }, 1,
				setup{Snapshots: snapshots})
			apply := func(index int) {
				c.services[0].take(
					raft.ApplyMsg{CommandValid: true, CommandIndex: index, Command: index})
			}
			last := 2*SnapshotInterval - c.services[0].phase // where a snapshot is due
			for i := range last {
				apply(i + 1)
			}
			c.Reboot(0)
			apply(last + 1)
		})
		require.NotNil(t, o.Violation)
		require.Contains(t, o.Violation.Failure.What.String(), want)
	}
}

// A flipped bit excuses a damaged snapshot on that server's backup, and on no other.
func TestDamagedSnapshotOnABackup(t *testing.T) {
	restore := func(server int) *sim.Outcome {
		config := sim.Config{Seed: 1, Limit: time.Minute, Patience: time.Minute, MayLeak: true}
		return sim.Run(t, config, func(w *sim.World) {
			c := newCluster(w, &labtest.Suite{}, func(p Peer) Raft {
				p.Persister.Save([]byte{byte(p.Process.Incarnation())}, []byte("damaged"))
				return &idle{}
			}, 2, setup{})
			w.Inject(fault.Schedule{
				{At: 1 * time.Second, Kind: fault.KindRot, Nodes: c.Names(0), For: time.Second},
				{At: 3 * time.Second, Kind: fault.KindBackup, Nodes: c.Names(server)},
				{At: 4 * time.Second, Kind: fault.KindOldDisk, Nodes: c.Names(server)},
			})
			c.Sleep(5 * time.Second)
			assert.Equal(t, fault.KindOldDisk, c.nodes[server].Mistake())
		})
	}
	require.Nil(t, restore(0).Violation)

	violation := restore(1).Violation
	require.NotNil(t, violation)
	require.Contains(t, violation.Failure.What.String(), "raft/1 restarts with a saved snapshot")
}
