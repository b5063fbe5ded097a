package adapt

import (
	"sync"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/raft"
)

func TestMessages(t *testing.T) {
	type msg2022 struct {
		CommandValid  bool
		Command       any
		CommandIndex  int
		CommandTerm   int // the course has none
		SnapshotValid bool
		Snapshot      []byte
		SnapshotTerm  int
		SnapshotIndex int
	}
	convert, err := Messages[msg2022]()
	require.NoError(t, err)
	require.Equal(t, raft.ApplyMsg{CommandValid: true, Command: 7, CommandIndex: 3},
		convert(msg2022{CommandValid: true, Command: 7, CommandIndex: 3, CommandTerm: 2}))
	require.Equal(t,
		raft.ApplyMsg{SnapshotValid: true, Snapshot: []byte("s"), SnapshotTerm: 1,
			SnapshotIndex: 9},
		convert(msg2022{SnapshotValid: true, Snapshot: []byte("s"), SnapshotTerm: 1,
			SnapshotIndex: 9}))

	type msg2017 struct {
		Index       int
		Command     any
		UseSnapshot bool
		Snapshot    []byte
	}
	old, err := Messages[msg2017]()
	require.NoError(t, err)
	require.Equal(t, raft.ApplyMsg{CommandValid: true, Command: 7, CommandIndex: 3},
		old(msg2017{Index: 3, Command: 7}))

	type poor struct{ Command string }
	_, err = Messages[poor]()
	require.EqualError(t, err,
		"adapt.poor has no field Command any, as the course's ApplyMsg has")
}

type persister2018 struct {
	mu              sync.Mutex
	state, snapshot []byte
}

func (p *persister2018) ReadRaftState() []byte {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.state
}

func (p *persister2018) ReadSnapshot() []byte {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.snapshot
}

func (p *persister2018) SaveStateAndSnapshot(state, snapshot []byte) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.state, p.snapshot = state, snapshot
}

func TestCheckPersister(t *testing.T) {
	require.NoError(t, CheckPersister[raft.Persister]())
	require.NoError(t, CheckPersister[persister2018]())
	require.EqualError(t, CheckPersister[int](),
		"*int lacks ReadRaftState or ReadSnapshot of the course's Persister")
}
