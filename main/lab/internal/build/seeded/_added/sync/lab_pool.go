package sync

import "runtime"

// A labPool holds the items of a Pool during one seeded test run. It starts empty and is never
// cleared by the garbage collector, so the results of Get are reproducible.
type labPool struct {
	run   uint64 // the ID of the run that owns the items
	items poolLocal
}

// labPin replaces [Pool.pin] during a test run. It pins the goroutine to its P, and returns the
// run's storage and the P's ID. It discards the items of any earlier run.
func (p *Pool) labPin() (*poolLocal, int) {
	pid := runtime_procPin()
	if run := runtime.LabRun(); p.lab == nil || p.lab.run != run {
		p.lab = &labPool{run: run}
	}
	return &p.lab.items, pid
}
