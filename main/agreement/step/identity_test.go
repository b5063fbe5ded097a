package step

import (
	"log/slog"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labgob/format"
	"6.824/labgob/wal"
	"6.824/labrpc/loop"
)

type Note struct{ N int }

// scribe replaces its log with each note, and answers it.
type scribe struct{ members Membership }

func (s scribe) Membership() Membership { return s.members }
func (scribe) Deadline() time.Duration  { return loop.Never }
func (scribe) Note(*Note)               {}

func (scribe) Step(_ time.Duration, e Event, out *Output[int]) {
	if m, ok := e.Message.(*Note); ok {
		out.Rewrite(m.N)
		out.Send(2, m)
	}
}

func startScribe(t *testing.T, d Disk, i Identity) (*Node[int], chan any, error) {
	sent := make(chan any, 10)
	n, err := Start(Config{ID: i.ID, Cluster: i.Cluster, Host: loop.Real, Disk: d,
		Logger: slog.New(slog.DiscardHandler), Send: func(_ ID, m any) { sent <- m }},
		func([]int) Core[int] { return scribe{i.Membership} })
	if err == nil {
		t.Cleanup(n.Close)
	}
	return n, sent, err
}

var three = Membership{Replicas: 3, Protocol: "scribe"}

// lookalikes returns identities that differ from i in one field each.
func lookalikes(i Identity) []Identity {
	all := []Identity{i, i, i, i}
	all[0].Cluster += "2"
	all[1].ID++
	all[2].Replicas++
	all[3].Protocol += "2"
	return all
}

func TestDiskKnowsItsOwner(t *testing.T) {
	d, owner := newDisk(), Identity{ID: 1, Membership: three}
	n, sent, err := startScribe(t, d.Open(), owner)
	require.NoError(t, err)
	n.Submit(&Note{1})
	<-sent
	for _, other := range lookalikes(owner) {
		_, _, err = startScribe(t, d.Open(), other)
		require.ErrorIs(t, err, ErrIdentity, "%v", other)
	}
	require.ErrorContains(t, Format(d.Open(), "a", 1, 3), "it has a log")
	_, _, err = startScribe(t, d.Open(), owner)
	require.NoError(t, err)
}

func TestImpossibleMemberships(t *testing.T) {
	for _, i := range []Identity{{ID: 3, Membership: three}, {ID: -1, Membership: three},
		{Membership: Membership{Replicas: MaxReplicas + 1, Protocol: "scribe"}},
		{Membership: Membership{Protocol: "scribe"}},
		{ID: 2, Membership: Membership{Replicas: 3}}} {
		_, _, err := startScribe(t, nil, i)
		require.Error(t, err, "%v", i)
	}
}

func TestNewerLogIsRefused(t *testing.T) {
	log, err := wal.End(append(wal.Begin(nil), headerMark+`{"Version":4}`...), 0)
	require.NoError(t, err)
	v := newDisk().Open()
	require.NoError(t, v.Append(file, log))
	_, _, err = startScribe(t, v, Identity{})
	require.ErrorIs(t, err, format.ErrNewer)
}

func TestLogOfVersion2GetsTheNamesOfItsFields(t *testing.T) {
	type before struct{ N int }
	type after struct{ Fee, N int }
	v := newDisk().Open()
	for _, body := range []string{headerMark + `{"Version":2}`, "\x01\x0a\x00"} {
		record, err := wal.End(append(wal.Begin(nil), body...), 0)
		require.NoError(t, err)
		require.NoError(t, v.Append(file, record))
	}
	j, _, err := openJournal[before](v)
	require.NoError(t, err)
	require.NoError(t, j.write([]before{{6}}, false))
	_, got, err := openJournal[after](v)
	require.NoError(t, err)
	require.Equal(t, []after{{N: 5}, {N: 6}}, got)
}

func TestNamedCluster(t *testing.T) {
	for _, byzantine := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			d, self := newDisk(), Identity{"a", 1, Membership{3, "scribe", byzantine}}
			_, _, err := startScribe(t, d.Open(), self)
			require.ErrorIs(t, err, ErrLostState)
			require.NoError(t, Format(d.Open(), "a", 1, 3))
			n, sent, err := startScribe(t, d.Open(), self)
			require.NoError(t, err)
			n.Submit(&Note{1})
			body := (<-sent).(*Envelope).Body

			for _, other := range lookalikes(self) {
				n.Open(&Envelope{To: other, Type: "Note", Body: body}, scribe{})
			}
			n.Open(&Envelope{To: self, Type: "Deadline"}, scribe{})
			n.Open(&Envelope{To: self, Type: "Note"}, scribe{})
			n.Receive(0, &Note{2})
			synctest.Wait()
			require.Empty(t, sent)
			n.Open(&Envelope{To: self, Type: "Note", Body: body}, scribe{})
			<-sent

			n, sent, err = startScribe(t, d.Open(), self)
			require.NoError(t, err)
			n.Open(&Envelope{To: self, Seen: 2, Type: "Note", Body: body}, scribe{})
			require.EqualValues(t, 3, (<-sent).(*Envelope).Written, "replaced records count")
			n.Open(&Envelope{To: self, Seen: 4, Type: "Note", Body: body}, scribe{})
			synctest.Wait()
			if byzantine {
				require.NoError(t, n.Err(), "a liar has stopped it")
				return
			}
			require.ErrorIs(t, n.Err(), ErrLostState)
			require.False(t, n.Wait(nil))
			require.Empty(t, sent)
		})
	}
}

func TestHungDiskBoundsMailbox(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := newDisk()
		n, sent, err := startScribe(t, d.Open(), Identity{})
		require.NoError(t, err)
		d.Hang(true)
		n.Receive(1, &Note{1})
		synctest.Wait()
		for range maxQueued + 5 {
			n.Receive(1, "ignored")
		}
		require.EqualValues(t, 5, n.refused.Load())
		require.Empty(t, sent)
		d.Hang(false)
		time.Sleep(time.Second)
		n.Receive(1, &Note{2})
		synctest.Wait()
		require.Len(t, sent, 2)
	})
}

// plainDisk states no sizes, and has no empty files.
type plainDisk struct{ Disk }

func (d plainDisk) Read(file string) ([]byte, bool) {
	b, _ := d.Disk.Read(file)
	return b, len(b) > 0
}

func TestFormatWithoutEmptyFiles(t *testing.T) {
	d := plainDisk{newDisk().Open()}
	require.NoError(t, Format(d, "a", 0, 3))
	require.ErrorContains(t, Format(d, "b", 0, 3), "it has a log")
}
