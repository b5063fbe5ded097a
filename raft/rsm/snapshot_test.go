package rsm

import (
	"bytes"
	"context"
	"io"
	"log/slog"
	"reflect"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labgob"
	"6.824/labrpc"
	"6.824/raft"
)

// encodeSnapshot returns the snapshot that a server writes in pieces.
func encodeSnapshot[Result any](
	h header, all *Sessions[Result], encode func() ([]byte, error),
) ([]byte, error) {
	machine, err := encode()
	if err != nil {
		return nil, err
	}
	before, after, err := envelope(h, machineType{}, all, len(machine))
	return slices.Concat(before, machine, after), err
}

func TestEnvelopeIsTheEncodingOfASnapshot(t *testing.T) {
	codec, err := labgob.CodecFor(reflect.TypeFor[snapshot[string]]())
	require.NoError(t, err)
	h, all := header{envelopeVersion, 1}, NewSessions[string](Unlimited)
	for sessions := range 3 {
		for _, size := range []int{0, 1, 127, 128, 70_000} {
			machine := bytes.Repeat([]byte{7}, size)
			got, err := encodeSnapshot(h, all, func() ([]byte, error) { return machine, nil })
			require.NoError(t, err)
			want, err := codec.AppendNamed(h.append(nil),
				snapshot[string]{slices.Collect(all.Since(0)), 0, nil, nil, machine})
			require.NoError(t, err)
			require.True(t, bytes.Equal(want, got), "%d sessions, %d bytes", sessions, size)

			snap, err := decodeSnapshot[string, string](h.envelope, got[len(h.append(nil)):])
			require.NoError(t, err)
			require.True(t, bytes.Equal(machine, snap.Machine))
			if size == 70_000 {
				require.Same(t, &got[len(got)-2], &snap.Machine[size-1], "the state was copied")
			}
		}
		all.Admit(Opening{Nonce: int64(sessions + 1)})
	}
}

// With LogRatio, the bytes of all snapshots grow as the state does, and not with its square. It
// holds after a restart, and does not keep the snapshot of a state that has shrunk.
func TestSnapshotsFollowTheirSize(t *testing.T) {
	const operations, size = 200, 1000
	written := map[float64]int{}
	for _, ratio := range []float64{0, 1} {
		config := func(c *Config) { c.MaxRaftState, c.LogRatio = 2*size, ratio }
		inBubble(t, 1, config, func(c *cluster) {
			session, seq, index := c.open(c.leader()), int64(0), 0
			submit := func(op string) {
				seq++
				_, err := c.servers[0].Submit(context.Background(), Request{session, seq}, op)
				require.NoError(t, err)
				time.Sleep(time.Millisecond)
				if now := c.servers[0].Raft().Status().SnapshotIndex; now != index {
					index = now
					written[ratio] += c.persisters[0].SnapshotSize()
				}
			}
			for i := range operations {
				submit(strings.Repeat("x", size))
				if i%20 == 19 {
					c.servers[0].Kill()
					c.start(0)
					c.leader()
				}
			}
			require.Greater(t, c.persisters[0].SnapshotSize(), operations*size/3)
			submit("forget")
			require.Less(t, c.persisters[0].SnapshotSize(), size)
		})
	}
	require.Greater(t, written[0], 20*operations*size)
	require.Less(t, written[1], 3*operations*size)
}

// fickle is a Streamer that writes more each time.
type fickle struct{ journal }

func (*fickle) Stream() func(io.Writer) error {
	text := ""
	return func(w io.Writer) error { text += "x"; _, err := io.WriteString(w, text); return err }
}

func TestStreamThatChangesIsNotSaved(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var log bytes.Buffer
		disk := raft.MakePersister()
		s := Start[string, int](&fickle{}, Config{Servers: make([]*labrpc.ClientEnd, 1),
			Persister: disk, MaxRaftState: 1, Logger: slog.New(slog.NewTextHandler(&log, nil))})
		defer s.Kill()
		time.Sleep(time.Second)
		_, err := s.Open(context.Background(), 0)
		require.NoError(t, err)
		synctest.Wait()
		require.Zero(t, disk.SnapshotSize())
		require.Contains(t, log.String(), "the machine wrote 2 bytes, and 1 the first time")
	})
}

// shrinking is a Streamer that writes less the second time.
type shrinking struct{ journal }

func (*shrinking) Stream() func(io.Writer) error {
	text := "xxx"
	return func(w io.Writer) error {
		text = text[1:]
		_, err := io.WriteString(w, text)
		return err
	}
}

func TestStreamThatShrinksIsNotSaved(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		disk := raft.MakePersister()
		_, err := alone(t, &shrinking{}, disk, 1).Open(t.Context(), 0)
		require.NoError(t, err)
		synctest.Wait()
		require.Zero(t, disk.SnapshotSize())
	})
}
