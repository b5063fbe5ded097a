package runner

// An ordinary scenario hides nearly all data races from the detector, which makes its seeds several
// times as costly. So with [Options.SpareDetector], only its first seed runs under the detector.
// If that seed fails, the others keep the detector, so that a job's failures are of one build.

// fewSpared is the number of seeds that are not worth a second build.
const fewSpared = 20

// planSparing chooses the jobs whose later seeds run without the detector.
func (r *run) planSparing() {
	var chosen []*work
	spared := 0
	for _, w := range r.all {
		job := w.tally.Job
		if job.Binary.WithoutRace != nil && !job.Scenario.Races && job.Seeds > 1 && w.handed == 0 {
			chosen = append(chosen, w)
			spared += job.Seeds - 1
		}
	}
	for _, w := range chosen {
		w.firstAlone = spared > fewSpared
	}
}

// afterFirstSeed lets the other seeds of a job start. If the second build fails, they run under the
// detector. No batch of the job is running.
func (r *run) afterFirstSeed(w *work) {
	r.mu.Lock()
	binary := w.tally.Job.Binary
	passed := w.tally.Failed == 0 && !w.tally.Stopped
	r.mu.Unlock()
	if passed {
		if plain, err := binary.WithoutDetector(); err == nil {
			binary = plain
		}
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	w.tally.Job.Binary = binary
	w.firstAlone = false
}
