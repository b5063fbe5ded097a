package replicated_test

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"6.824/labrpc"
	"6.824/raft/replicated"
)

// awaitError writes until the error of a timeout has all the texts.
func awaitError(t *testing.T, client *replicated.Client[string, int], texts ...string) {
	t.Helper()
	require.EventuallyWithT(t, func(attempt *assert.CollectT) {
		ctx, cancel := context.WithTimeout(t.Context(), 200*time.Millisecond)
		defer cancel()
		_, err := client.Write(ctx, "x")
		require.ErrorIs(attempt, err, context.DeadlineExceeded)
		require.NotErrorIs(attempt, err, replicated.ErrMaybe)
		for _, text := range texts {
			require.ErrorContains(attempt, err, text)
		}
	}, patience, time.Millisecond)
}

func TestTimeoutSaysWhatEachAddressHasDone(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 3)
	c.start(1)
	awaitError(t, dial(t, c.Service), c.Addrs[0]+": no reply: dial tcp", "refused",
		c.Addrs[1]+": runs, but knows no leader", c.Addrs[2]+": no reply: dial tcp")
}

func TestWrongNameOrTypesFailAtOnceEvenIfAServerIsDown(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 3)
	c.start(0, 1)
	stopThird := c.start(2)
	c.write("abc", 3)
	misnamed := c.Service
	misnamed.Name = "tall"
	mistyped := replicated.Service[struct{ N int }, int]{Name: c.Name, Addrs: c.Addrs}
	otherResult := replicated.Service[string, []string]{Name: c.Name, Addrs: c.Addrs}
	ctx := c.context()
	_, err := dial(t, otherResult).Read(ctx, "")
	require.ErrorIs(t, err, labrpc.ErrBadType)
	for range 2 {
		_, err := dial(t, misnamed).Write(ctx, "x")
		require.ErrorIs(t, err, replicated.ErrWrongCluster)
		require.ErrorContains(t, err, `"tall"; the server has ["tally"]`)
		require.NotErrorIs(t, err, replicated.ErrMaybe)
		_, err = dial(t, mistyped).Write(ctx, struct{ N int }{1})
		require.ErrorIs(t, err, labrpc.ErrBadType)
		require.ErrorContains(t, err, "the message into a *service.WriteArgs[string]")
		require.NoError(t, ctx.Err())
		stopThird()
	}
	c.write("d", 4)
	c.awaitLog(`no such service: \"tall\"`)
}

func TestReadThatPanicsFailsAtOnce(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 3)
	c.start(0, 1, 2)
	ctx := c.context()
	_, err := dial(t, c.Service).Read(ctx, "panic")
	require.ErrorContains(t, err, "an impossible read")
	require.NotContains(t, err.Error(), "goroutine")
	require.NoError(t, ctx.Err())
	c.awaitLog("(*tally).Read")
	c.write("abc", 3)
}

func TestClientNoticesThatItsServiceWasCreatedAnew(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 2)
	stop := c.start(0, 1)
	reversed := c.Service
	reversed.Addrs = slices.Clone(c.Addrs)
	slices.Reverse(reversed.Addrs)
	client := dial(t, reversed)
	_, err := client.Write(c.context(), "abc")
	require.NoError(t, err)
	stop()

	c.dir = t.TempDir()
	c.start(0, 1)
	c.write("d", 1)
	_, err = client.Read(c.context(), "")
	require.ErrorIs(t, err, replicated.ErrWrongCluster)
}
