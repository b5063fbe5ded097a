package jobcheck

import (
	"sync"
	"time"

	"6.824/labrpc/labtest/sim"
)

// TimeJob makes a job that begins now the one operation in the figures of a run with added faults.
// The first call of jobIsOver ends that operation, and the added faults with it.
func TimeJob(w *sim.World, repeatedMaps, repeatedReduces func() (int, bool)) (jobIsOver func()) {
	w.DeclareFigure("repeated map tasks", repeatedMaps)
	w.DeclareFigure("repeated calls of Reduce", repeatedReduces)
	w.ExpectWork(time.Second)
	answered := w.TimeOperation("jobs done", w.Now())
	return sync.OnceFunc(func() {
		answered()
		w.EndOfWork()
	})
}
