package stored

import (
	"errors"
	"strconv"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc"
	"6.824/raft/rsm"
)

// A receipt can't be encoded if it has an error.
type receipt struct {
	Total int
	Err   error
}

// account is a machine that adds amounts to its total. It refuses an amount that is negative.
type account struct{ total int }

func (a *account) Apply(amount int) receipt {
	if amount < 0 {
		return receipt{Err: errors.New("negative amount")}
	}
	a.total += amount
	return receipt{Total: a.total}
}

func (a *account) Capture() func() ([]byte, error) {
	state := strconv.Itoa(a.total)
	return func() ([]byte, error) { return []byte(state), nil }
}

func (a *account) Restore(b []byte) (err error) {
	a.total, err = strconv.Atoi(string(b))
	return err
}

// startAccount starts the only server of an account, and waits until it leads. The server takes a
// snapshot after each entry.
func (c *cluster) startAccount() *rsm.Server[int, receipt] {
	s := rsm.Start(&account{}, rsm.Config{Servers: []*labrpc.ClientEnd{nil},
		Persister: c.disk("account"), MaxRaftState: 1})
	c.servers["account"] = s
	time.Sleep(time.Second)
	require.NoError(c.t, s.Raft().Err())
	return s
}

// TestWriteUnsaved writes a folder for testdata/unsaved, and logs the IDs of its two sessions.
func TestWriteUnsaved(t *testing.T) {
	if *writeTo == "" {
		t.Skip("needs -write")
	}
	withCluster(t, *writeTo, func(t *testing.T, c *cluster) {
		s := c.startAccount()
		for _, amount := range []int{7, -1} {
			session, err := s.Open(t.Context(), 0)
			require.NoError(t, err)
			_, err = s.Submit(t.Context(), rsm.Request{Session: session, Seq: 1}, amount)
			require.NoError(t, err)
			t.Logf("session %d has sent %d", session, amount)
		}
		c.save()
	})
}

// Release fe66a795 is the first whose snapshots leave out results, in an envelope of v5.
func TestSnapshotWithUnsavedResultOpens(t *testing.T) {
	const saved, unsaved = 4358717, 17792483 // the sessions that have sent 7 and -1
	withCluster(t, "testdata/unsaved/fe66a795", func(t *testing.T, c *cluster) {
		s, ctx := c.startAccount(), t.Context()
		result, err := s.Submit(ctx, rsm.Request{Session: saved, Seq: 1}, 7)
		require.NoError(t, err)
		require.Equal(t, receipt{Total: 7}, result)

		_, err = s.Submit(ctx, rsm.Request{Session: unsaved, Seq: 1}, -1)
		require.ErrorIs(t, err, rsm.ErrStale)

		result, err = s.Submit(ctx, rsm.Request{Session: unsaved, Seq: 2}, 3)
		require.NoError(t, err)
		require.Equal(t, receipt{Total: 10}, result)
	})
}
