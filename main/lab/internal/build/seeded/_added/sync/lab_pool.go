package sync

import "runtime"

// A labPool is what a Pool holds for one run: it begins empty, and the collector leaves it alone.
type labPool struct {
	run   uint64
	items poolLocal
}

// labPin is pin for a goroutine in a run.
func (p *Pool) labPin() (*poolLocal, int) {
	pid := runtime_procPin()
	if run := runtime.LabRun(); p.lab == nil || p.lab.run != run {
		p.lab = &labPool{run: run}
	}
	return &p.lab.items, pid
}
