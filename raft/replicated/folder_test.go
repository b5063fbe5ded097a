package replicated_test

import (
	"testing"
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
