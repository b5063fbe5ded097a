package first

import (
	"io"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/mr"
	"6.824/mr/mrtest"
	"6.824/mr/store"
	"6.824/mr/tasks"
)

func TestPieces(t *testing.T) {
	dir, err := store.NewDir(t.TempDir())
	require.NoError(t, err)
	file, err := dir.Synced().Create("input")
	require.NoError(t, err)
	_, err = io.WriteString(file, "one\ntwo\n")
	require.NoError(t, err)
	require.NoError(t, file.Close())

	_, err = mr.Cut([]string{"input"}, 0, dir.Open)
	require.Error(t, err)
	_, err = mr.Cut([]string{"missing"}, 4, nil)
	require.ErrorContains(t, err, "missing")
	pieces, err := mr.Cut([]string{"input"}, 4, dir.Open)
	require.NoError(t, err)
	require.Equal(t, []mr.Piece{{File: "input", To: 4}, {File: "input", From: 4, To: 8}}, pieces)

	var machine host
	c, err := mr.NewCoordinator(mr.Config{
		Pieces: pieces, Reduces: 1, Store: dir, ID: "job", Gate: machine.Gate,
	})
	require.NoError(t, err)
	defer c.Kill()
	var task mr.AskReply
	c.Ask(&mr.AskArgs{Version: mr.Version, Worker: "w", N: 1}, &task)
	require.Equal(t, pieces[0].String(), task.Input.String())
	beat := func() (reply mr.BeatReply) {
		order := task.Order
		c.Beat(&mr.BeatArgs{Worker: "w", Job: "job", ID: order.ID, Attempt: order.Attempt}, &reply)
		return reply
	}
	require.Equal(t, mr.BeatReply{Known: true}, beat())
	c.Gone("w")
	require.Equal(t, mr.BeatReply{Known: true, Void: true}, beat())
	require.Positive(t, machine.gates.Load())
}

func TestTaskTable(t *testing.T) {
	table := tasks.New(tasks.Config{Maps: 1, Reduces: 1, Incarnation: 1})
	o := table.Ask(0, "a", "", 1)
	require.True(t, table.Beat(0, "a", o.ID, o.Attempt, 0))
	require.True(t, table.Accepts(o.ID, o.Attempt))
	table.Gone("a")
	require.False(t, table.Accepts(o.ID, o.Attempt))

	o = table.Ask(0, "b", "", 1)
	require.True(t, table.Finish(0, o.ID, o.Attempt, nil))
	require.True(t, table.Accepts(o.ID, o.Attempt))
	table.Undo(o.ID, o.Attempt)
	require.False(t, table.Accepts(o.ID, o.Attempt))
	require.Len(t, table.Journal(), 2)
	require.Empty(t, table.Journal())
}

func TestMapReduceAbilities(t *testing.T) {
	plain := skipped(mrtest.Suite(mrtest.Implementation{}))
	for _, im := range []mrtest.Implementation{
		{Beats: true}, {Journals: true}, {Rebuilds: true}, {Backups: true}, {Skips: true},
		{Locates: true},
	} {
		require.Less(t, skipped(mrtest.Suite(im)), plain, "%+v", im)
	}
}
