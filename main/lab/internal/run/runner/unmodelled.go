package runner

// An UnmodelledError says that code has done something that the simulator does not model. Then no
// seed of that code is a verdict on it, whether it has passed or failed.
type UnmodelledError struct {
	Binary string // its path
	What   string
}

func (e *UnmodelledError) Error() string { return e.What }

// Voids reports whether a tally is about that code.
func (e *UnmodelledError) Voids(t *Tally) bool { return t.Job.Binary.Path == e.Binary }

// voided reports whether a job's seeds no longer count. what is [contract.Result.Unmodelled] of
// its latest seed. The first such seed stops all jobs of its binary, and the others go on.
func (r *run) voided(w *work, what string) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	if what != "" && r.unmodelled == nil {
		r.unmodelled = &UnmodelledError{w.tally.Job.Binary.Path, what}
		for _, other := range r.all {
			if r.unmodelled.Voids(other.tally) {
				other.stop()
			}
		}
	}
	return r.unmodelled != nil && r.unmodelled.Voids(w.tally)
}
