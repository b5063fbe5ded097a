package journal

import (
	"encoding/binary"
	"hash/crc32"
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labgob/format"
	"6.824/labgob/wal"
	"6.824/raft/consensus"
)

// noSnapshot is the beginning of a base without a snapshot.
const noSnapshot = "\x00\x00\x00" + "\x00\x00\x00\x00"

// Each version's bodies are read as their grammar says. A body that lacks its last byte is
// malformed, and so is one with half an entry more.
func TestEachKindOfBodyIsRead(t *testing.T) {
	hard, entries := &consensus.HardState{Term: 3, VotedFor: 1}, consensus.EntriesOf(
		consensus.Entry{Term: 2, Data: []byte("x"), NoOp: true})
	const vote, entry = "\x03\x02", "\x02\x03x"
	base := func(version int, members, identity []byte) record {
		return record{kindBase, version, Base{members: members}, hard, identity, 1, entries}
	}
	for _, tc := range []struct {
		version int
		body    string
		want    record
	}{
		{1, "B\x01" + noSnapshot + vote + "\x01" + entry, base(1, nil, nil)},
		{1, "B\x01" + noSnapshot + "\x00\x00\x00",
			record{kind: kindBase, version: 1, hard: &consensus.HardState{VotedFor: -1},
				first: 1}},
		{1, "A" + vote, record{kind: kindAppend, hard: hard}},
		{1, "A\x03\x00", record{kind: kindAppend,
			hard: &consensus.HardState{Term: 3, VotedFor: -1}}},
		{1, "A\x00\x01", record{kind: kindAppend, hard: &consensus.HardState{}}},
		{1, "A\x00\x00\x05\x01" + entry, record{kind: kindAppend, first: 5, entries: entries}},
		{2, "B\x02" + noSnapshot + vote + entry, base(2, nil, nil)},
		{3, "B\x03" + noSnapshot + "\x00" + vote + entry, base(3, nil, nil)},
		{3, "B\x03" + noSnapshot + "\x01m" + vote + entry, base(3, []byte("m"), nil)},
		{4, "B\x04" + noSnapshot + "\x01m\x01i" + vote + entry, base(4, []byte("m"), []byte("i"))},
		{4, "H" + vote, record{kind: kindHard, hard: hard}},
		{4, "A\x01" + entry, record{kind: kindAppend, first: 1, entries: entries}},
		{4, "L\x01iA", record{kind: kindAppend, identity: []byte("i")}},
	} {
		read := readBody
		if tc.version == 1 {
			read = readBodyV1
		}
		got, err := read([]byte(tc.body))
		require.NoError(t, err, "%q", tc.body)
		require.Equal(t, tc.want, got, "%q", tc.body)
		for _, bad := range []string{tc.body[:len(tc.body)-1], tc.body + "\x01\x02"} {
			_, err := read([]byte(bad))
			require.Error(t, err, "%q", bad)
		}
	}
}

func TestImpossibleBodiesAreRefused(t *testing.T) {
	for _, body := range []string{"", "@\x01\x01", "Z\x01\x01", "A\x00\x01\x00", "M\x01iA",
		"B\x01" + noSnapshot + "\x01\x01"} {
		_, err := readBody([]byte(body))
		require.Error(t, err, "%q", body)
	}
	for _, body := range []string{"H\x01\x01", "A\x01\x01\x00\x00", "A\x01\x01\x01\x00\x01\x00",
		"A\x01\x01\x01\x02\x01\x00"} {
		_, err := readBodyV1([]byte(body))
		require.Error(t, err, "%q", body)
	}
}

// The first bytes of a state decide its layout, however few there are.
func TestLayoutIsRecognized(t *testing.T) {
	store, _, _ := aState(t)
	states := map[wal.Framing][][]byte{wal.Binary: {store.State()}}
	for version, framing := range map[string]wal.Framing{
		"v1": wal.Raft1, "v2": wal.Raft2, "v3": wal.Raft2,
	} {
		state, err := os.ReadFile("../../testdata/stored/" + version + ".state")
		require.NoError(t, err)
		states[framing] = append(states[framing], state)
	}
	lookalike := append(binary.LittleEndian.AppendUint32([]byte("size"),
		crc32.Checksum([]byte("size"), castagnoli)), "B\x01..B\x04"...)
	states[wal.Binary] = append(states[wal.Binary], lookalike, []byte("........A\x01..A\x02"),
		[]byte("........C\x01..C\x03"), []byte("........B\x00..B\x01"),
		[]byte("........B\x02..B\x04"))
	for want, list := range states {
		for _, state := range list {
			for size := range 15 {
				got, _ := layoutOf(state[:size:size])
				decided := size == 14 || want == wal.Raft1 && size >= 10
				require.True(t, decided && got == want || !decided && got == wal.Binary,
					"%q: %v", state[:size], got)
			}
		}
	}
}

func stateOf(t *testing.T, bodies ...string) (state []byte) {
	for _, body := range bodies {
		var err error
		state, err = wal.End(append(wal.Begin(state), body...), len(state))
		require.NoError(t, err)
	}
	return state
}

// The base has a snapshot up to index 2 of term 2, entry 3 of term 3, and the current term 4.
func TestRecordMustContinueTheState(t *testing.T) {
	const base = "B\x04\x02\x02\x00\x00\x00\x00\x00\x00\x00" + "\x04\x00" + "\x03\x00"
	for first := 1; first <= 5; first++ {
		for _, terms := range []string{"\x01", "\x02", "\x03", "\x04", "\x05", "\x04\x00\x03"} {
			state := stateOf(t, base, "A"+string(rune(first))+terms+"\x00")
			got, err := recoverState(state, nil)
			sound := (first == 3 || first == 4) && len(terms) == 1 &&
				int(terms[0]) >= first-1 && terms[0] <= 4
			require.Equal(t, sound, err == nil, "%q at %d: %v", terms, first, err)
			require.True(t, !sound || len(got.Entries) == first-2 && got.Version == formatVersion)
		}
	}
	for _, bad := range []string{"L\x01iA", "H\x03\x00", base, "?"} {
		_, err := recoverState(stateOf(t, base, bad), nil)
		require.ErrorAs(t, err, new(*CorruptError), "%q", bad)
	}
	_, err := recoverState(stateOf(t, strings.Replace(base, "B\x04", "B\x05", 1)), nil)
	require.ErrorIs(t, err, format.ErrNewer)
	require.NotErrorAs(t, err, new(*CorruptError))
	got, err := recoverState(stateOf(t, "B\x04"+noSnapshot+"\x00\x00\x00\x00"), []byte{})
	require.NoError(t, err)
	require.Nil(t, got.Snapshot, "there is none")
}
