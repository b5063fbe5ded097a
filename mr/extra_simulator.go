package mr

// A simulation pauses a worker by blocking it in its Gate. So the worker calls one of these
// methods before each step that others can observe. On a real machine, they return at once.

func (w *worker) waitIfPaused() { w.Gate("worker") }

func (w *worker) waitIfHeartbeatPaused() { w.Gate("beat") }
