package replicated_test

import (
	"context"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestFolderOfAMisspeltFirstStartOpens(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 2)
	c.Name = "taly"
	stop := c.start(0)
	c.awaitLog("started")
	stop()
	c.Name = "tally"
	c.start(0, 1)
	c.write("abc", 3)
}

// A copy of only the log and the snapshots lacks the mark.
func TestFolderWithoutItsMarkStillBelongsToItsService(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 1)
	stop := c.start(0)
	c.write("abc", 3)
	stop()
	require.NoError(t, os.Remove(filepath.Join(c.folder(0), "SERVICE-tally")))

	other := c.Service
	other.Name = "other"
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Second)
	defer cancel()
	require.ErrorContains(t, other.Serve(ctx, &tally{}, 0, c.folder(0)), `"tally", not "other"`)
	c.start(0)
	c.write("d", 4)
}
