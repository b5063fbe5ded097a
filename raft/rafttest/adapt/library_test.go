package adapt

import (
	"bytes"
	"encoding/binary"
	"hash/crc32"
	"log/slog"
	"maps"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labgob/wal"
	"6.824/labgob/wal/waltest"
	"6.824/raft"
)

// slowpoke is a raft.Storage in memory whose last write can be cut short.
type slowpoke struct {
	raft.Storage    // panics
	state, snapshot []byte
}

func (s *slowpoke) Append(b []byte) error { s.state = append(s.state, b...); return nil }
func (s *slowpoke) Sync() error           { return nil }
func (s *slowpoke) State() []byte         { return bytes.Clone(s.state) }
func (s *slowpoke) Snapshot() []byte      { return s.snapshot }
func (s *slowpoke) StateSize() int        { return len(s.state) }
func (s *slowpoke) SnapshotSize() int     { return len(s.snapshot) }
func (s *slowpoke) Replace(state, snapshot []byte) error {
	s.state = bytes.Clone(state)
	if snapshot != nil {
		s.snapshot = snapshot
	}
	return nil
}

// A crash in the middle of a write undoes all of it, wherever it was cut, and nothing before it.
// What is written after the restart is found by the next one.
func TestStoreAfterTornWrite(t *testing.T) {
	disk := &slowpoke{}
	s, err := OpenStore(disk)
	require.NoError(t, err)
	require.NoError(t, s.Write(map[string][]byte{"term": {1}, "vote": {2}}))
	whole := len(disk.state)
	require.NoError(t, s.Write(map[string][]byte{"term": {3}, "vote": nil}))
	for cut := whole; cut < len(disk.state); cut++ {
		torn := &slowpoke{state: bytes.Clone(disk.state[:cut])}
		s, err := OpenStore(torn)
		require.NoError(t, err)
		require.Equal(t, map[string][]byte{"term": {1}, "vote": {2}}, maps.Collect(s.All()))
		require.NoError(t, s.Write(map[string][]byte{"term": {4}}))
		s, err = OpenStore(torn)
		require.NoError(t, err)
		require.Equal(t, map[string][]byte{"term": {4}, "vote": {2}}, maps.Collect(s.All()))
	}
}

func TestStoreTellsTornFromDamaged(t *testing.T) {
	defer slog.SetLogLoggerLevel(slog.SetLogLoggerLevel(slog.LevelError))
	disk := &slowpoke{}
	s, err := OpenStore(disk)
	require.NoError(t, err)
	for _, key := range []string{"term", "vote", "log"} {
		require.NoError(t, s.Write(map[string][]byte{key: {0}}))
	}
	waltest.Check(t, wal.Scanner{}, disk.state, func(log []byte) (int, error) {
		s, err := OpenStore(&slowpoke{state: log})
		if err != nil {
			return 0, err
		}
		return len(s.values), nil
	})
	_, err = OpenStore(unreadable{disk})
	require.ErrorIs(t, err, wal.ErrRead)
}

type unreadable struct{ raft.Storage }

func (unreadable) State() []byte { return nil }

func TestStoreOfReleaseOpens(t *testing.T) {
	body, err := changes.Append(nil, map[string][]byte{"term": {1}})
	require.NoError(t, err)
	old := binary.LittleEndian.AppendUint32(nil, uint32(len(body)))
	old = append(binary.LittleEndian.AppendUint32(old, crc32.ChecksumIEEE(body)), body...)
	torn := &slowpoke{state: bytes.Clone(old[:len(old)-1])}
	empty, err := OpenStore(torn)
	require.NoError(t, err)
	require.Empty(t, empty.values)

	disk := &slowpoke{state: old}
	s, err := OpenStore(disk)
	require.NoError(t, err)
	require.NoError(t, s.Write(map[string][]byte{"vote": {2}}))
	s, err = OpenStore(disk)
	require.NoError(t, err)
	require.Equal(t, map[string][]byte{"term": {1}, "vote": {2}}, maps.Collect(s.All()))
}

func TestStoreForgetsWhatIsObsolete(t *testing.T) {
	disk := &slowpoke{}
	s, err := OpenStore(disk)
	require.NoError(t, err)
	for i := range 1000 {
		require.NoError(t, s.Write(map[string][]byte{"term": {byte(i), 1}}))
	}
	require.Less(t, len(disk.state), 1000)
	require.NoError(t, s.WriteSnapshot(map[string][]byte{"term": nil}, []byte("all")))
	require.Empty(t, maps.Collect(s.All()))
	require.Equal(t, []byte("all"), disk.snapshot)
}

func TestNumbers(t *testing.T) {
	var n Numbers
	n.Append(1, false)
	n.Append(2, true)
	n.Append(3, true)
	n.Append(4, false)
	n.Append(5, true)
	require.Equal(t, []int{0, 0, 1, 2, 2, 3, 3},
		[]int{n.UpTo(0), n.UpTo(1), n.UpTo(2), n.UpTo(3), n.UpTo(4), n.UpTo(5), n.UpTo(6)})
	n.Append(3, false) // another leader's, in place of the rest
	n.Append(4, true)
	require.Equal(t, 2, n.UpTo(4))

	index, ok := n.Index(2)
	require.True(t, ok)
	require.EqualValues(t, 4, index)
	n.Compact(2, 1)
	_, ok = n.Index(1)
	require.False(t, ok, "it is in the snapshot")
	require.Equal(t, 2, n.UpTo(4))
}

func TestCommands(t *testing.T) {
	for _, command := range []any{0, "", 7, "x", []byte("y")} {
		b, err := Encode(command)
		require.NoError(t, err)
		require.NotEmpty(t, b)
		got, err := Decode(b)
		require.NoError(t, err)
		require.Equal(t, command, got)
	}
	_, err := Encode(make(chan int))
	require.Error(t, err)
}

// syncRecorder remembers the state at its last Sync.
type syncRecorder struct {
	*slowpoke
	synced []byte
}

func (s *syncRecorder) Sync() error { s.synced = s.State(); return nil }

func TestRecoveredStoreSurvivesPowerFailure(t *testing.T) {
	unsynced, err := record(map[string][]byte{"vote": {2}})
	require.NoError(t, err)
	disk := &syncRecorder{slowpoke: &slowpoke{state: unsynced}}
	_, err = OpenStore(disk)
	require.NoError(t, err)
	require.Equal(t, unsynced, disk.synced)
}
