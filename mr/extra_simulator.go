package mr

import "6.824/mr/store"

// installGate lets a simulation pause the worker, by blocking it in [WorkerConfig].Gate. The store
// needs no gate, since a simulated one pauses its callers by itself.
func (w *worker) installGate() {
	if w.Gate == nil {
		return
	}
	open := w.Input
	w.Input = func(name string) (store.Source, error) {
		w.Gate("worker")
		return open(name)
	}
	w.Coordinator = gatedCaller{w.Coordinator, w.Gate}
}

// gatedCaller passes a gate before each call.
type gatedCaller struct {
	Caller
	gate func(who string)
}

func (c gatedCaller) Do(method string, args, reply any) error {
	if beat, ok := args.(*HeartbeatArgs); ok && isPeriodic(beat) {
		c.gate("beat")
	} else {
		c.gate("worker")
	}
	return c.Caller.Do(method, args, reply)
}
