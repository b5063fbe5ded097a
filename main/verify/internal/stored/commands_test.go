package stored

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labgob"
	"6.824/labrpc"
	"6.824/raft"
)

// A transfer is a command of a user's own type. The services never store one, since they encode
// their commands themselves.
type transfer struct {
	From, To string
	Amounts  []int
	Notes    map[string]string
	Shards   [2]int
	Reason   any
}

func init() { labgob.Register(transfer{}) }

var commands = []any{7, "值", []byte{0xff, 0}, 1.5, transfer{},
	transfer{"a", "b", []int{-1, 0}, map[string]string{"k": ""}, [2]int{0, 3}, transfer{To: "c"}}}

// startAlone starts the only peer of a Raft, and waits until it leads.
func (c *cluster) startAlone(applyCh chan raft.ApplyMsg) *raft.Raft {
	rf := raft.Make([]*labrpc.ClientEnd{nil}, 0, c.disk("raft"), applyCh)
	time.Sleep(time.Second)
	require.NoError(c.t, rf.Err())
	return rf
}

// TestWriteCommands writes a folder for testdata/commands.
func TestWriteCommands(t *testing.T) {
	if *writeTo == "" {
		t.Skip("needs -write")
	}
	withCluster(t, *writeTo, func(t *testing.T, c *cluster) {
		rf := c.startAlone(make(chan raft.ApplyMsg, len(commands)))
		defer rf.Kill()
		for _, command := range commands {
			_, _, isLeader := rf.Start(command)
			require.True(t, isLeader)
		}
		c.save()
	})
}

// Release 08ad94e6 is the first that stores the names of a command's fields.
func TestCommandsOfRaftOpen(t *testing.T) {
	for _, release := range []string{"08ad94e6", "fe66a795", "5710c6de"} {
		t.Run(release, func(t *testing.T) { openCommands(t, "testdata/commands/"+release) })
	}
}

func openCommands(t *testing.T, dir string) {
	withCluster(t, dir, func(t *testing.T, c *cluster) {
		applyCh := make(chan raft.ApplyMsg, 2*len(commands))
		rf := c.startAlone(applyCh)
		defer rf.Kill()
		rf.Start("new") // It commits the entries of the earlier term too.
		time.Sleep(time.Second)
		var applied []any
		for len(applyCh) > 0 {
			if msg := <-applyCh; msg.Command != nil {
				applied = append(applied, msg.Command)
			}
		}
		require.Equal(t, append(slices.Clone(commands), "new"), applied)
	})
}
