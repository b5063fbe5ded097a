package consensus

import (
	"testing"

	"github.com/stretchr/testify/require"
)

// The encoding is a part of the format on the disk.
func TestEncodingOfEntries(t *testing.T) {
	list := []Entry{
		{Term: 2, Data: []byte("x"), NoOp: true}, {Term: 300},
		{Term: 1 << 14, Data: make([]byte, 64)},
	}
	entries := EntriesOf(list...)
	want := "\x02\x03x" + "\xac\x02\x00" + "\x80\x80\x01\x80\x01" + string(list[2].Data)
	require.Equal(t, Entries{3, []byte(want)}, entries)
	require.Equal(t, list, entries.List())
	require.Equal(t, list[0].Size()+list[1].Size()+list[2].Size(), entries.Size())
}

// Entries come from the network and from the disk. Whatever they are, a follower appends either all
// that they say or nothing.
func FuzzEntries(f *testing.F) {
	two := EntriesOf(Entry{Term: 1, Data: []byte("abc")}, Entry{Term: 1, NoOp: true}).Encoded
	for size := range len(two) + 1 {
		for count := -1; count <= 3; count++ {
			f.Add(count, two[:size])
		}
	}
	f.Add(1<<30, []byte("\x01\xff\xff\xff\xff\xff\xff\xff\xff\xff\x01"))
	f.Fuzz(func(t *testing.T, count int, encoded []byte) {
		sent := Entries{count, encoded}
		require.LessOrEqual(t, len(sent.List()), len(encoded))
		n := newFollower(t, Config{})
		n.Step(0, Receive{Msg: &AppendEntriesArgs{Term: 1, Entries: sent}})
		if n.Take(false).Replies[0].Msg.(*AppendEntriesReply).Success {
			require.Equal(t, count, n.log.lastIndex())
			require.Equal(t, string(encoded), string(n.log.slice(1, count).Encoded))
			require.Equal(t, sent.List(), EntriesOf(n.log.list()...).List())
		} else {
			require.Zero(t, n.log.lastIndex())
		}
	})
}
