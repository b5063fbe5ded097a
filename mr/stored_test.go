package mr

import (
	"os"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"6.824/mr/tasks"
)

// Release 5710c6de is the first whose journals have the fingerprints of what a map task has read,
// and number a skipped record within its piece. Its job has skipped the only record of in-1.
func TestJobOfReleaseWithSkippedRecordResumes(t *testing.T) {
	for name, lost := range map[string]bool{"whole": false, "a map task's output is lost": true} {
		t.Run(name, func(t *testing.T) {
			s := releasedSite(t, "5710c6de")
			s.cfg.Files = nil
			s.cfg.Splits = []Split{{{File: "in-0"}, {File: "in-1"}}, {{File: "in-2"}}}
			s.cfg.Tasks.Skip = true
			if lost {
				require.NoError(t, os.Remove("mr-old-m0-1.4"))
			}
			first, err := NewCoordinator(s.cfg) // rewrites the journal
			require.NoError(t, err)
			require.Equal(t, 1, first.Stats().Done[tasks.Reduce])
			require.NoError(t, first.Close())

			var mapped atomic.Bool
			app := counting
			app.Map = func(task *Task, file, contents string) {
				assert.Equal(t, "in-0", file, "the file that is mapped again")
				mapped.Store(true)
				counting.Map(task, file, contents)
			}
			c, _ := s.run(app)
			require.NoError(t, c.Err())
			require.Equal(t, lost, mapped.Load(), "whether a map task ran again")
			require.EqualValues(t, 1, c.Result().Counters["records skipped"])
			s.files = []string{"in-0", "in-2"}
			s.checkOutput(counting)
		})
	}
}
